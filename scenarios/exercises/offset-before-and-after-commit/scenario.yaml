title: The committed offset before and after a commit
topics:
  in: {}
steps:
  - C.offset_commit: {group: g, offsets: {in-0: 10}}
  - P.init_producer_id: relay
  - P.txn_offset_commit: {group: g, offsets: {in-0: 20}}
  - C.offset_fetch: {partitions: in-0, require_stable: false}
    expect: [NONE, UNSTABLE_OFFSET_COMMIT]
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: [NONE, UNSTABLE_OFFSET_COMMIT]
  - P.end_txn: commit
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: [NONE, UNSTABLE_OFFSET_COMMIT]
  - P.txn_offset_commit: {group: g, offsets: {in-0: 30}}
  - P.end_txn: abort
  - C.offset_fetch: {partitions: in-0, require_stable: true}
    expect: [NONE, UNSTABLE_OFFSET_COMMIT]
