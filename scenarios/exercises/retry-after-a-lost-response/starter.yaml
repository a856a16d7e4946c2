answers:
  retry:
  gap:
  log:
