answers:
  before:
  before_stable:
  after_commit:
  after_abort:
