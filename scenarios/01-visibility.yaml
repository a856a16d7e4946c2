title: The visibility experiment
predict_title: The visibility experiment
question: What does a reader see of a transaction that is open, committed or aborted?
look:
  - A record is in the log as soon as it is produced. A separate marker later commits or aborts it.
  - The high watermark moves with every record. The last stable offset stops at the first record of an open transaction.
  - An aborted record stays in the log. A read_committed client drops it, using a list in the Fetch response.
  - "Step 9 commits in phases: PrepareCommit, a marker in each partition, the staged offset, and CompleteCommit."
topics:
  in: {}
  state: {cleanup.policy: compact}
always: [aborted_records_stay_hidden, last_stable_offset_never_moves_back, one_epoch_one_writer]
steps:
  - P.init_producer_id: {transactional_id: x-0, transaction_timeout: 60s}
  - P.produce: {to: state-0, key: k1, value: s1}
    premise: P writes k1=s1 in a transaction.
  - R.watermarks: state-0
    expect: {high_watermark: 1, last_stable_offset: 0}
  - R.read: {from: state-0, isolation: read_uncommitted}
    expect: {records: [k1=s1]}
    predict:
      question: The transaction is still open. What does a read_uncommitted reader receive?
      choices: [No records, k1=s1, An error]
      answer: k1=s1
  - R.read: {from: state-0, isolation: read_committed}
    expect: {records: []}
    predict:
      question: What does a read_committed reader receive?
      choices: [No records, k1=s1, An error]
      answer: No records
    note: read_committed stops at the last stable offset, which is still 0.

  - P.txn_offset_commit: {group: g, offsets: {in-0: 10}}
    premise: P adds the input offset 10 to the same transaction.
  - C.offset_fetch: {group: g, partitions: in-0, require_stable: false}
    expect: {offsets: {in-0: -1}}
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: UNSTABLE_OFFSET_COMMIT
    predict:
      question: What does the group return to a consumer that requires a stable offset?
      choices: [Offset 10, No offset, An error that tells it to retry]
      answer: An error that tells it to retry
    note: The offset is only staged. The consumer has to retry until the transaction ends.

  - P.end_txn: commit
    predict:
      question: What is written first when P commits?
      choices: [A COMMIT marker in state-0, PrepareCommit in the coordinator's log, CompleteCommit in the coordinator's log]
      answer: PrepareCommit in the coordinator's log
    note: The coordinator responds once PrepareCommit is in its log. The markers then make the record and the offset visible.
  - R.watermarks: state-0
    expect: {high_watermark: 2, last_stable_offset: 2}
    note: The marker takes an offset too, so both are 2.
  - R.read: {from: state-0, isolation: read_committed}
    expect: {records: [k1=s1]}
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: {offsets: {in-0: 10}}

  - P.produce: {to: state-0, key: k1, value: s2}
    premise: P writes k1=s2 in a second transaction.
  - P.txn_offset_commit: {group: g, offsets: {in-0: 20}}
  - P.end_txn: abort
    predict:
      question: Offset 20 is staged. What is the committed offset after the abort?
      choices: ["10", "20", There is none]
      answer: "10"
  - R.fetch: {from: state-0, isolation: read_committed}
    expect: {records: [k1=s1, k1=s2], aborted: 1, high_watermark: 4, last_stable_offset: 4}
    predict:
      question: P aborted k1=s2. Which records does the broker send for a read_committed Fetch?
      choices: [Only k1=s1, k1=s1 and k1=s2, No records]
      answer: k1=s1 and k1=s2
    note: The broker sends the aborted record, and a list of aborted transactions. The client does the filtering.
  - R.read: {from: state-0, isolation: read_committed}
    expect: {records: [k1=s1], state: {k1: s1}}
  - R.read: {from: state-0, isolation: read_uncommitted}
    expect: {records: [k1=s1, k1=s2]}
    predict:
      question: What does a read_uncommitted application receive after the abort?
      choices: [Only k1=s1, Only k1=s2, k1=s1 and k1=s2]
      answer: k1=s1 and k1=s2
    note: An abort hides records from read_committed readers only.
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: {offsets: {in-0: 10}}
