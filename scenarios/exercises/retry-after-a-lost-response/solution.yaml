answers:
  retry: 0
  gap: OUT_OF_ORDER_SEQUENCE_NUMBER
  log: [rent=500, rent=500]
