title: Retry without duplicates
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics:
  payments: {}
always: [batches_are_in_sequence]
steps:
  - duplicate: {api: Produce}

  - P.init_producer_id: null
  - P.produce: {to: payments-0, key: rent, value: 500}
  - P.produce: {to: payments-0, key: food, value: 20}

  - note: P has finished.
  - R.read: payments-0
    require: {records: [rent=500, food=20]}
