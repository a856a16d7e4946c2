// The relay's lines and settings in Java and Python, with line breaks that fit the board. What each
// does in the simulator is in grade/relay/process.cc.
/** @import { CodeRow, Language, RelayLine, RelayProgram } from "./types" */

/** @type {Record<string, RelayLine>} */
export const relayLines = {
  init: { Java: "producer.initTransactions();", Python: "producer.init_transactions()" },
  assign: {
    Java: 'consumer.assign(partitionsOf("in"));',
    Python: 'consumer.assign(partitions_of("in"))',
  },
  subscribe: { Java: 'consumer.subscribe(List.of("in"));', Python: 'consumer.subscribe(["in"])' },
  poll: {
    Java: `\
var records = consumer.poll(TIMEOUT);
if (records.isEmpty()) continue;`,
    Python: `\
records = consumer.consume(100, TIMEOUT)
if not records: continue`,
  },
  restore_to_stable: {
    slot: "restore",
    Java: `\
if (isNewOwner) total = restore(
    READ_COMMITTED, endOffset(READ_COMMITTED));`,
    Python: `\
if is_new_owner: total = restore(
    READ_COMMITTED, end_offset(READ_COMMITTED))`,
    needs: ["restore"],
  },
  restore_to_end: {
    slot: "restore",
    Java: `\
if (isNewOwner) total = restore(
    READ_COMMITTED, endOffset(READ_UNCOMMITTED));`,
    Python: `\
if is_new_owner: total = restore(
    READ_COMMITTED, end_offset(READ_UNCOMMITTED))`,
    needs: ["restore"],
  },
  restore_uncommitted: {
    slot: "restore",
    Java: `\
if (isNewOwner) total = restore(
    READ_UNCOMMITTED, endOffset(READ_UNCOMMITTED));`,
    Python: `\
if is_new_owner: total = restore(
    READ_UNCOMMITTED, end_offset(READ_UNCOMMITTED))`,
    needs: ["restore"],
  },
  restore_until_quiet: {
    slot: "restore",
    Java: `\
if (isNewOwner) total =
    restoreUntilEmptyPoll(READ_COMMITTED);`,
    Python: `\
if is_new_owner:
    total = restore_until_empty_poll(READ_COMMITTED)`,
    needs: ["restoreUntilEmptyPoll"],
  },
  begin: { Java: "producer.beginTransaction();", Python: "producer.begin_transaction()" },
  send: {
    slot: "send",
    Java: `\
for (var r : records)
  producer.send(copy("out", r)).get();`,
    Python: `\
for r in records:
    producer.produce("out", r.value(), r.key())
producer.flush()`,
  },
  send_or_skip: {
    slot: "send",
    Java: `\
for (var r : records)
  try { producer.send(copy("out", r)).get(); }
  catch (Exception e) { e.printStackTrace(); }`,
    Python: `\
for r in records:
    producer.produce("out", r.value(), r.key())
    try: producer.flush()
    except KafkaException as e: print(e)`,
  },
  save: {
    Java: `\
for (var r : records) total += amount(r);
producer.send(snapshot("state", total)).get();`,
    Python: `\
total += sum(int(r.value()) for r in records)
producer.produce("state", str(total), "total")
producer.flush()`,
    needs: ["snapshots"],
  },
  send_offsets: {
    Java: `\
producer.sendOffsetsToTransaction(
    next(records), group);`,
    Python: `\
producer.send_offsets_to_transaction(
    next_offsets(records), group)`,
  },
  send_last_offsets: {
    Java: `\
producer.sendOffsetsToTransaction(
    last(records), group);`,
    Python: `\
producer.send_offsets_to_transaction(
    last_offsets(records), group)`,
    needs: ["last"],
  },
  send_offsets_as_member: {
    Java: `\
producer.sendOffsetsToTransaction(
    next(records), consumer.groupMetadata());`,
    Python: `\
producer.send_offsets_to_transaction(
    next_offsets(records),
    consumer.consumer_group_metadata())`,
  },
  check_offset: {
    Java: `\
if (isAlreadyCommitted(records))
  throw new IllegalStateException("too late");`,
    Python: `\
if is_already_committed(records):
    raise RuntimeError("too late")`,
    needs: ["isAlreadyCommitted"],
  },
  check_assignment: {
    Java: `\
if (consumer.assignment().isEmpty())
  throw new IllegalStateException("not the owner");`,
    Python: `\
if not consumer.assignment():
    raise RuntimeError("not the owner")`,
  },
  commit: {
    slot: "commit",
    Java: "producer.commitTransaction();",
    Python: "producer.commit_transaction()",
  },
  commit_or_redo: {
    slot: "commit",
    Java: `\
try { producer.commitTransaction(); }
catch (TimeoutException e) {
  newProducer(); seekToStartOf(records);
}`,
    Python: `\
try: producer.commit_transaction(5)
except KafkaException:  # timed out
    new_producer(); seek_to_start_of(records)`,
    needs: ["newProducer", "seekToStartOf"],
  },
  commit_or_resume: {
    slot: "commit",
    Java: `\
try { producer.commitTransaction(); }
catch (TimeoutException e) {
  newProducer(); seekToCommitted();
}`,
    Python: `\
try: producer.commit_transaction(5)
except KafkaException:  # timed out
    new_producer(); seek_to_committed()`,
    needs: ["newProducer", "seekToCommitted"],
  },
  commit_or_skip: {
    slot: "commit",
    Java: `\
try { producer.commitTransaction(); }
catch (TimeoutException e) {
  newProducer();
}`,
    Python: `\
try: producer.commit_transaction(5)
except KafkaException:  # timed out
    new_producer()`,
    needs: ["newProducer"],
  },
  commit_or_retry: {
    slot: "commit",
    Java: `\
try { producer.commitTransaction(); }
catch (TimeoutException e) {
  producer.commitTransaction();
}`,
    Python: `\
try: producer.commit_transaction(5)
except KafkaException:  # timed out
    producer.commit_transaction(5)`,
  },
  commit_or_reopen: {
    slot: "commit",
    Java: `\
try { producer.commitTransaction(); }
catch (ProducerFencedException e) {
  newProducer(); seekToStartOf(records);
}`,
    Python: `\
try: producer.commit_transaction(5)
except KafkaException:  # fenced
    new_producer(); seek_to_start_of(records)`,
    needs: ["newProducer", "seekToStartOf"],
  },
  commit_offsets: { Java: "consumer.commitSync();", Python: "consumer.commit(asynchronous=False)" },
};

/** Any other value is a string. @type {Record<string, Record<Language, string>>} */
const settingValues = {
  false: { Java: "false", Python: "False" },
  true: { Java: "true", Python: "True" },
  none: { Java: "null", Python: "None" },
  random: { Java: '"relay-" + UUID.randomUUID()', Python: 'f"relay-{uuid.uuid4()}"' },
  hostname: { Java: '"relay-" + getLocalHost().getHostName()', Python: '"relay-" + gethostname()' },
  fixed: { Java: '"relay"', Python: '"relay"' },
};

/** @param {string} value @param {Language} language */
export const settingCode = (value, language) => settingValues[value]?.[language] ?? `"${value}"`;

/** In the order of the listing: each setting's client, and its key if that is not its name. @type {Record<string, string[]>} */
const settingPlaces = {
  acks: ["producer"],
  retries: ["producer"],
  "enable.idempotence": ["producer"],
  "producer.isolation.level": ["producer", "isolation.level"],
  "transactional.id": ["producer"],
  "transaction.timeout.ms": ["producer"],
  "isolation.level": ["consumer"],
  "session.timeout.ms": ["consumer"],
  "auto.offset.reset": ["consumer"],
};

/** The code before and after a setting's value. @param {string} name @param {Language} language */
export function settingFrame(name, language) {
  const [client, key = name] = settingPlaces[name];
  return language === "Java"
    ? [`${client}Config.put("${key}", `, ");"]
    : [`${client}_config["${key}"] = `, ""];
}

/** The names in `settings` that have a row. @param {Record<string, unknown>} settings */
export const shownSettings = (settings) =>
  Object.keys(settingPlaces).filter((it) => it in settings);

/** @param {RelayProgram} program */
export const keepsState = ({ lines }) => lines.includes("save");

/** Defines `group`, if a line uses it. @param {string[]} lines @param {Language} language @returns {CodeRow[]} */
function groupRow(lines, language) {
  const code = {
    Java: "var group = consumer.groupMetadata();",
    Python: "group = consumer.consumer_group_metadata()",
  }[language];
  const isUsed = lines.includes("send_offsets") || lines.includes("send_last_offsets");
  return isUsed ? [{ line: "", depth: 0, code }] : [];
}

/** @param {RelayProgram} program @param {Language} language @param {string[]} palette @returns {CodeRow[]} */
export function codeRows(program, language, palette = []) {
  const { settings, lines } = program;
  const isJava = language === "Java";
  /** @param {string} line @param {number} depth */
  const row = (line, depth) => ({ line, depth, code: relayLines[line][language] });
  const start = lines.indexOf("poll");
  const partitions = row(settings.partitions ?? "assign", 0);
  if (partitions.line === "subscribe" && keepsState(program))
    partitions.code = isJava
      ? 'consumer.subscribe(List.of("in"), SET_IS_NEW_OWNER);'
      : 'consumer.subscribe(["in"], set_is_new_owner)';
  return [
    ...lines.slice(0, start).map((it) => row(it, 0)),
    ...groupRow([...lines, ...palette], language),
    partitions,
    { line: "", depth: 0, code: isJava ? "while (true) {" : "while True:" },
    ...lines.slice(start).map((it) => row(it, 1)),
    ...(isJava ? [{ line: "", depth: 0, code: "}" }] : []),
  ];
}
