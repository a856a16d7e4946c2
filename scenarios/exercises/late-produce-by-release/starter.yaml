answers:
  on_3_5:
  on_3_9:
  on_4_4:
  last_stable_offset:
