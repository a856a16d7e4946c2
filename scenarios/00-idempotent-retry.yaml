title: A retry after a lost response
predict_title: A retry after a lost response
question: The broker appends a record, but its response is lost. What does the producer's retry do?
look:
  - "plain: the retry looks like a new record, so the log has the payment twice."
  - "idempotent: the retry has the same producer id and sequence. The broker returns the first offset and appends nothing."
  - "restarted: the new process has a new producer id, so the broker cannot recognise the retry."
topics:
  payments: {}
variants:
  - {name: plain, premise: P has no producer id.}
  - {name: idempotent, premise: P has a producer id and numbers its records.}
  - {name: restarted, premise: P is idempotent but restarts before it retries.}
steps:
  - P.init_producer_id: {transactional_id: null}
    premise: P asks for a producer id.
    only: [idempotent, restarted]
  - P.produce: {to: payments-0, key: order-1, value: paid}
    premise: The connection closes before the response arrives.
    lose_reply: true
    retry: false
    expect: UNKNOWN_OUTCOME
  - P.crash:
    only: restarted
  - P.init_producer_id: {transactional_id: null}
    only: restarted
  - P.produce: {to: payments-0, key: order-1, value: paid}
    premise: P cannot know whether the record was written, and sends it again.
    only: [plain, restarted]
    expect: {offset: 1}
    predict:
      question: What does the broker do with the retry?
      choices: [Appends it, Acknowledges it without appending, Returns an error]
      answer: Appends it
  - P.produce: {to: payments-0, key: order-1, value: paid, base_sequence: 0}
    premise: P sends the batch again, with its original sequence number.
    only: idempotent
    expect: {offset: 0}
    predict:
      question: What does the broker do with the retry?
      choices: [Appends it, Acknowledges it without appending, Returns an error]
      answer: Acknowledges it without appending
  - R.read: payments-0
    expect:
      idempotent: {records: [order-1=paid]}
      otherwise: {records: [order-1=paid, order-1=paid]}
    harm:
      plain: The payment is delivered twice.
      restarted: The payment is delivered twice.
