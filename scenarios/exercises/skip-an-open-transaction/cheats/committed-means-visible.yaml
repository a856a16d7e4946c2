answers:
  high_watermark: 3
  last_stable_offset: 0
  while_open: [b=2]
  skipper: [b=2]
  afterwards: [a=1, b=2]
