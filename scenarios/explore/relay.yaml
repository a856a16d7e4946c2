# yaml-language-server: $schema=../scenario.schema.json
title: Two workers relay one record, with and without the generation fence
question: Each worker has its own transactional id. Can the record be output twice?
look:
  - TxnOffsetCommit version 2 carries no generation, so a worker that was removed from the group still commits.
  - With the generation, the coordinator rejects that commit and the worker aborts its output.
  - A design that aborts everything never duplicates a record. Only the progress property rejects it.
settings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1}
topics: {in: {}, out: {}}
variants: [{name: fenced}, {name: unfenced}, {name: aborting}]
always: [each_input_is_output_once, all_or_nothing]
finally: [every_input_is_output, everything_is_decided]
explore:
  breaks: {unfenced: each_input_is_output_once, aborting: every_input_is_output}
expect: {aborting: {broken: every_input_is_output}}
steps:
  - S.produce: {to: in-0, key: order, value: paid}
  - note: The workers start.
  - repeat: 2
    steps:
      - W$i.init_producer_id: worker-$i
      - W$i.join: {group: g, topics: in, rebalance_timeout: 10s}
      - W$i.relay: &relay {from: in-0, to: out-0}
        only: fenced
      - W$i.relay: {<<: *relay, version: 2}
        only: unfenced
      - W$i.relay: {<<: *relay, result: abort}
        only: aborting
