answers:
  before: 10
  before_stable: UNSTABLE_OFFSET_COMMIT
  after_commit: 20
  after_abort: 20
