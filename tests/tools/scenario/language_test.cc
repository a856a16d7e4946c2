// Blocks, merge keys, feature levels, and the verbs of relays and operators.
#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::scenario;

TEST_CASE("A map's own keys win over merged ones, and earlier merges over later",
          "[tools][language]") {
  CHECK(is_green("as_version: 4.1.0\n", R"(
  - N.produce: &p {to: a-0, key: k, value: v}
  - N.produce: &q {value: w, <<: *p}
  - clock.advance: 1.5s
  - N.produce: {<<: [{key: "<<"}, *q, *p]}
  - R.read: a-0
    expect: {records: [k=v, k=w, <<=w], state: {k: w, "<<": w}}
)"));
  CHECK(contains(errors_of("- P.produce: {<<: 3}"), "merges a map"));
  CHECK(contains(errors_of("- &a {<<: *a}"), "too large or too deep"));
}

TEST_CASE("A tab is named with its line, wherever it is in the indentation", "[tools][language]") {
  for (const std::string indent : {"\t", "  \t", "\t  "})
    CHECK(contains(
        errors_of("  - R.read: a-0\n" + indent + "expect: NONE\n"),
        "f:6:" + std::to_string(indent.find('\t') + 1) + ": this line is indented with a tab"));
}

TEST_CASE("Wrong indentation is named with the line to follow", "[tools][language]") {
  CHECK(contains(errors_of("  - R.read: a-0\n- R.read: a-0\n"),
                 "f:6:1: wrong indentation: indent this line by 2 spaces instead of 0"));
  CHECK(
      contains(errors_of("  - R.read: a-0\n   expect: NONE\n"), "line up with the key in line 5"));
  CHECK_FALSE(contains(
      errors_of("  - note: |\n      - a: b\n       c: d\n  - R.red: {from:\n a-0}"), "indent"));
}

TEST_CASE("acks can be all, and a binary record can be expected as written", "[tools][language]") {
  CHECK(is_green("", R"(
  - P.produce: {to: a-0, key: "\0\0", value: "\x01", acks: all}
  - R.read: a-0
    expect: {records: ["\0\0=\x01"], state: {"\0\0": "\x01"}}
  - R.read: a-0
    expect: {records: [0x0000=0x01]}
)"));
}

TEST_CASE("Blocks nest, count and belong to variants", "[tools][language]") {
  CHECK(is_green("variants: [{name: replicas}, {name: value}]\n", R"(
  - only: replicas
    repeat: 2
    steps:
      - P$i.produce: {to: a-0, key: k$i, value: $j$id}
        repeat: 2
        counter: j
  - P.produce: {to: a-0, key: $i, value: v}
  - R.read: a-0
    require:
      replicas: {records: [k0=0$id, k0=1$id, k1=0$id, k1=1$id, $i=v]}
      value: {records: [$i=v]}
)"));
}

TEST_CASE("Wrong blocks and relays are reported", "[tools][language]") {
  CHECK(contains(errors_of("- {repeat: 0, note: n}"), "from 1 to 100000"));
  CHECK(contains(errors_of("- {repeat: 99999, steps: [{repeat: 99999, steps: []}]}"),
                 "list of steps"));
  CHECK(contains(errors_of("- {only: x, steps: [{note: n, only: y}]}"), "never runs"));
  CHECK(contains(errors_of("- {steps: [{note: n}], expect: NONE}"), "a block has no 'expect'"));
  CHECK(std::ranges::count(errors_of("- {R.read: c-0, repeat: 50}"), '\n') == 1);
  CHECK(contains(errors_of("- {R.read: a-0, expect: NONE, require: NONE}"), "not both"));
  CHECK(contains(errors_of("- W.transform: a-0"), "has consumed nothing"));
  CHECK(contains(errors_of("- note: n", "always: each_input_is_output_once\n"), "write relay:"));
  CHECK(contains(errors_of("- note: n", "always: some_transaction_commits\n"), "'finally'"));
  CHECK(contains(errors_of("- note: n", "relay: {from: a, to: c}\n"), "'c' is not declared"));
  CHECK(contains(errors_of("- note: n", "features: {transaction.version: 9}\n"), "not '9'"));
  CHECK(contains(errors_of("- {note: n, predict: {question: q, choices: [a, b], answer: {x: a}}}"),
                 "no answer for variant 'y'"));
}

TEST_CASE("Nested repeats end at the size limit", "[tools][language]") {
  CHECK(contains(errors_of("- {repeat: 99999, steps: [{repeat: 99999, heal: , note: " +
                           std::string(100000, 'x') + "}]}"),
                 "the scenario is too large"));
}

TEST_CASE("end_txn shows the epoch of its response", "[tools][language]") {
  const std::string steps = R"(
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: k, value: v}
  - N.end_txn: {result: abort, transactional_id: t, producer_id: 0, producer_epoch: 0}
    expect: {new: {producer_epoch: 1}, old: {producer_epoch: 0}}
)";
  CHECK(is_green("variants: [{name: new}, {name: old, features: {transaction.version: 1}}]\n",
                 steps));
}

TEST_CASE("join_group can stop at MEMBER_ID_REQUIRED", "[tools][language]") {
  CHECK(is_green("", R"(
  - {C.join_group: {group: g, topics: in}, retry: false, expect: MEMBER_ID_REQUIRED}
  - {C.join_group: {}, retry: false, expect: {generation: 1}}
  - {D.join_group: {group: h, topics: in}, expect: MEMBER_ID_REQUIRED}
  - {E.join_group: {group: i, topics: in}, expect: {generation: 1}}
)"));
}

TEST_CASE("A relay continues at the committed offset, and rests without input",
          "[tools][language]") {
  CHECK(
      is_green("always: each_input_is_output_once\nfinally: every_input_is_output\n"
               "variants: [{name: new}, {name: old, as_version: '3.5'}]\n",
               R"(
  - S.produce: {to: in-0, records: [k=1, k=1, j]}
  - W.init_producer_id: t
  - W.relay: {from: in-0, to: a-0, group: g, result: abort}
  - W.relay: {from: in-0, to: a-0, max_records: 2, append: x}
    repeat: 3
  - {R.read: a-0, expect: {records: [k=1x, k=1x, j=null]}}
  - {W.offset_fetch: {partitions: in-0}, expect: {offsets: {in-0: 3}}}
)"));
}

TEST_CASE("An operator lists, changes and deletes", "[tools][language]") {
  CHECK(is_green("brokers: 3\nvariants: [{name: new}, {name: old, as_version: '3.5'}]\n", R"(
  - P.init_producer_id: t
  - Q.init_producer_id: u
  - P.produce: {to: a-0, key: k, value: v}
  - {O.list_transactions: {}, expect: {transactions: {t: Ongoing, u: Empty}}}
  - {O.list_transactions: Ongoing, expect: {transactions: {t: Ongoing}}}
  - O.alter_configs: {topic: b, set: {retention.ms: 1.5h}}
  - {O.describe_configs: {topic: b, key: retention.ms}, expect: {value: 5400000}}
  - O.alter_configs: {topic: b, set: {retention.ms: null}}
  - {O.describe_configs: {topic: b, key: retention.ms}, expect: {value: 604800000}}
  - {O.alter_configs: {topic: b, set: {retention.ms: soon}}, expect: INVALID_CONFIG}
  - O.alter_configs: {set: {message.max.bytes: 5000}}
  - {O.describe_configs: {broker: 2, key: message.max.bytes}, expect: {value: 5000}}
  - O.create_partitions: {topic: b, partitions: 2}
  - S.produce: {to: b-1, key: k, value: v}
  - {O.elect_leaders: b-0, expect: ELECTION_NOT_NEEDED}
  - C.offset_commit: {group: g, offsets: {in-0: 1}}
  - O.delete_groups: g
  - {O.delete_groups: g, expect: GROUP_ID_NOT_FOUND}
  - O.delete_topics: a
  - {O.delete_topics: {topics: a, version: 4}, expect: UNKNOWN_TOPIC_OR_PARTITION}
  - P.end_txn: commit
)"));
}

TEST_CASE("An operator moves replicas and changes feature levels", "[tools][language]") {
  CHECK(is_green("brokers: 2\n", R"(
  - O.update_features: {feature: transaction.version, level: 1}
    expect: INVALID_UPDATE_VERSION
  - O.update_features: {feature: transaction.version, level: 1, downgrade: true}
  - {O.api_versions: {}, expect: {transaction_version: 1}}
  - partition: {between: broker-1, and: broker-2}
  - O.alter_partition_reassignments: {partition: a-0, replicas: 2}
  - {O.list_partition_reassignments: a-0, expect: {adding: [2], removing: [1]}}
  - O.alter_partition_reassignments: a-0
  - {O.list_partition_reassignments: a-0, expect: {replicas: []}}
)"));
}

TEST_CASE("A member of the consumer protocol sends its own heartbeats", "[tools][language]") {
  CHECK(is_green("", R"(
  - A.join: {group: g, topics: in, protocol: consumer}
  - repeat: 3
    steps: [clock.advance: 30s, A.heartbeat: {}]
  - A.heartbeat: {}
    hold: late
  - release: late
  - A.offset_commit: {offsets: {in-0: 1}}
  - A.heartbeat: {generation: 50}
    expect: FENCED_MEMBER_EPOCH
)"));
}

TEST_CASE("A join that is always refused ends, and one that expects it stops at once",
          "[tools][language]") {
  const std::string refuse = "  - error: {api: ConsumerGroupHeartbeat, error: FENCED_MEMBER_EPOCH";
  const std::string join = "}\n  - A.join: {group: g, topics: in, protocol: consumer}\n";
  CHECK(is_green("", refuse + ", count: 30" + join));
  CHECK_FALSE(is_green("", refuse + ", count: 100" + join));
  CHECK(is_green("", refuse + join + "    expect: FENCED_MEMBER_EPOCH\n"));
  CHECK(is_green("", R"(
  - error: {api: SyncGroup, error: REBALANCE_IN_PROGRESS}
  - A.join: {group: g, topics: in}
    expect: REBALANCE_IN_PROGRESS
)"));
}

TEST_CASE("A search by time stops at the last stable offset", "[tools][language]") {
  CHECK(is_green("", R"(
  - Q.produce: {to: a-0, key: old, value: v, age: 2h}
  - P.init_producer_id: t
  - P.produce: {to: a-0, key: open, value: v}
  - R.list_offsets: {of: a-0, at: 1h}
    expect: {offset: 1}
  - R.list_offsets: {of: a-0, at: 1h, isolation: read_committed}
    expect: {offset: -1}
)"));
  CHECK(contains(errors_of("- R.list_offsets: {of: a-0, at: erliest}"), "earliest"));
}

TEST_CASE("A follower that missed a DeleteRecords into a batch catches up", "[tools][language]") {
  CHECK(run(parsed(R"(
title: t
brokers: 3
topics: {a: {replication_factor: 3}}
steps:
  - stop: 3
  - P.produce: {to: a-0, records: [k0=v, k1=v, k2=v]}
  - O.delete_records: {of: a-0, before: 2}
  - restart: 3
  - clock.advance: 2s
  - elect: {partition: a-0, broker: 3}
  - R.list_offsets: {of: a-0, at: earliest}
    expect: {offset: 2}
  - R.read: a-0
    expect: {records: [k2=v]}
)"))
            .ok);
}
