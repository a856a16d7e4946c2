answers:
  high_watermark:
  last_stable_offset:
  while_open:
  skipper:
  afterwards:
