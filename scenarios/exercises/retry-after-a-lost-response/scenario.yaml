title: A retry after a lost response
topics:
  payments: {}
steps:
  - P.init_producer_id: null
  - P.produce: {to: payments-0, key: rent, value: 500, base_sequence: 0}
    lose_reply: true
    retry: false
    expect: UNKNOWN_OUTCOME
  - P.produce: {to: payments-0, key: rent, value: 500, base_sequence: 0}
  - P.produce: {to: payments-0, key: food, value: 20, base_sequence: 2}
    expect: [NONE, OUT_OF_ORDER_SEQUENCE_NUMBER]
  - P.crash:
  - P.init_producer_id: null
  - P.produce: {to: payments-0, key: rent, value: 500, base_sequence: 0}
  - R.read: payments-0
