title: The coordinator crashes in the middle of a commit
predict_title: The coordinator crashes in the middle of a commit
question: The broker crashes while it handles a commit. Is the transaction committed?
look:
  - After step 6, the coordinator's log ends with Ongoing in before_decision, and with PrepareCommit in the other variants.
  - A missing response says nothing about the outcome. before_decision ends in an abort by timeout, and after_decision in a commit.
  - "before_markers: the commit is acknowledged before any marker exists. The restarted coordinator finds PrepareCommit in its log and sends the markers."
topics:
  a: {}
variants:
  - name: before_decision
    premise: The broker crashes just before it logs PrepareCommit.
  - name: after_decision
    premise: The broker crashes just after it logs PrepareCommit, before it responds.
  - name: before_markers
    premise: The broker crashes just before it sends the markers.
always: [last_stable_offset_waits_for_open_transactions, decisions_are_final]
steps:
  - P.init_producer_id: {transactional_id: t, transaction_timeout: 60s}
  - P.produce: {to: a-0, key: k, value: v}
  - crash_at: {point: before_prepare_commit, of: t}
    only: before_decision
  - crash_at: {point: after_prepare_commit, of: t}
    only: after_decision
  - crash_at: {point: before_markers, of: t}
    only: before_markers
  - P.end_txn: commit
    retry: false
    expect: {before_markers: NONE, otherwise: UNKNOWN_OUTCOME}
    predict:
      question: What does P learn about its commit?
      choices: [It succeeded, It failed, "Nothing, because no response arrives"]
      answer:
        before_markers: It succeeded
        otherwise: Nothing, because no response arrives
    note: The last entry of the coordinator's log decides what happens after the restart.
  - restart: 1
  - clock.advance: 10s
    premise: The broker rejoins when its previous session expires, and reads its logs.
    predict:
      question: What does the restarted coordinator do with the transaction?
      choices: [It leaves it open, It aborts it at once, It sends COMMIT markers]
      answer:
        before_decision: It leaves it open
        otherwise: It sends COMMIT markers
  - A.describe_transactions: t
    expect:
      before_decision: {state: Ongoing}
      otherwise: {state: CompleteCommit}
  - clock.advance: 71s
    premise: The transaction timeout of 60 seconds passes. P does not retry.
    predict:
      question: What can a read_committed reader receive afterwards?
      choices: [No records, k=v]
      answer:
        before_decision: No records
        otherwise: k=v
  - R.read: {from: a-0, isolation: read_committed}
    expect:
      before_decision: {records: []}
      otherwise: {records: [k=v]}
