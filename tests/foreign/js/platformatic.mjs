// @platformatic/kafka 1.35.0: sends generation and member in TxnOffsetCommit, AddPartitionsToTxn of version 3-5.
import { createRequire } from 'node:module'
const require = createRequire(import.meta.url)
const { fresh, sleep, same, check, eventually, fails, main } = require('./cases.cjs')
const { Producer, Consumer, Admin, stringSerializers, stringDeserializers, MessagesStreamModes, FetchIsolationLevels } = await import('@platformatic/kafka')

const bootstrap = process.argv[2]
const base = { clientId: 'interop', bootstrapBrokers: [bootstrap], timeout: 8000, connectTimeout: 5000, retries: 5, retryDelay: 200 }
const admin = new Admin(base)
const RC = FetchIsolationLevels.READ_COMMITTED
const RU = FetchIsolationLevels.READ_UNCOMMITTED
const many = (prefix, n) => Array.from({ length: n }, (_, i) => prefix + i)

async function topic (partitions = 1) {
  const t = fresh('pl')
  await admin.createTopics({ topics: [t], partitions, replicas: 1 })
  return t
}

const producer = (keep, more = {}) => keep(new Producer({ ...base, serializers: stringSerializers, ...more }))
const txProducer = (keep, id) => producer(keep, { transactionalId: id, idempotent: true })
const send = (x, t, list, more = {}) => x.send({ messages: list.map(value => ({ topic: t, key: 'k', value, partition: 0 })), ...more })
const member = (keep, g, more = {}) => keep(new Consumer({
  ...base, groupId: g, deserializers: stringDeserializers, autocommit: false, isolationLevel: RC, maxWaitTime: 200,
  ...(more.groupProtocol ? {} : { sessionTimeout: 10000, heartbeatInterval: 300, rebalanceTimeout: 15000 }), ...more
}))

// Reads until enough came or nothing more comes; gives the messages.
async function read (c, t, { want = Infinity, quiet = 1500, limit = 10000, isolationLevel = RC, mode = MessagesStreamModes.EARLIEST } = {}) {
  const stream = await c.consume({ topics: [t], mode, fallbackMode: 'earliest', autocommit: false, isolationLevel, maxWaitTime: 200 })
  const got = []
  let last = Date.now()
  stream.on('error', () => {})
  stream.on('data', m => { got.push(m); last = Date.now() })
  const end = Date.now() + limit
  while (got.length < want && Date.now() < end && (want !== Infinity || Date.now() - last < quiet)) await sleep(20)
  return { got, stream }
}

async function values (keep, t, options = {}) {
  const c = member(keep, fresh('g'))
  const { got, stream } = await read(c, t, options)
  await sleep(options.want ? 500 : 0)
  await stream.close()
  await c.close(true)
  return got.map(m => m.value)
}

async function offset (keep, g, t) {
  const c = member(keep, g)
  try { return Number((await c.listCommittedOffsets({ topics: [{ topic: t, partitions: [0] }] })).get(t)[0]) } finally { await c.close(true) }
}

const cases = [
  { name: 'platformatic-commit-and-abort', quick: true, async body (keep) {
    const t = await topic()
    const p = txProducer(keep, fresh('x'))
    let tx = await p.beginTransaction()
    await send(tx, t, many('a', 5)); await tx.abort()
    tx = await p.beginTransaction()
    await send(tx, t, many('b', 3)); await tx.commit()
    same(await values(keep, t, { want: 3 }), many('b', 3), 'read committed')
    same(await values(keep, t, { want: 8, isolationLevel: RU }), [...many('a', 5), ...many('b', 3)], 'read uncommitted')
  } },
  { name: 'platformatic-open-transaction-holds-readers', async body (keep) {
    const t = await topic()
    const p = txProducer(keep, fresh('x'))
    const tx = await p.beginTransaction()
    await send(tx, t, ['v'])
    same(await values(keep, t), [], 'read committed while open')
    await tx.commit()
    same(await values(keep, t, { want: 1 }), ['v'], 'after the commit')
  } },
  { name: 'platformatic-offsets-in-transaction', quick: true, async body (keep) {
    const t = await topic()
    const out = await topic()
    const g = fresh('g')
    await send(producer(keep), t, many('v', 3))
    const c = member(keep, g)
    const { got, stream } = await read(c, t, { want: 3 })
    const p = txProducer(keep, fresh('x'))
    const tx = await p.beginTransaction()
    await send(tx, out, ['copy'])
    await tx.addConsumer(c)
    await tx.addOffset(got[2])
    same(await offset(keep, g, t), -1, 'before the commit')
    await tx.commit()
    await eventually(10, 'offset 3', async () => await offset(keep, g, t) === 3)
    await stream.close()
  } },
  { name: 'platformatic-offsets-dropped-on-abort', async body (keep) {
    const t = await topic()
    const g = fresh('g')
    await send(producer(keep), t, many('v', 3))
    const c = member(keep, g)
    const { got, stream } = await read(c, t, { want: 3 })
    const p = txProducer(keep, fresh('x'))
    let tx = await p.beginTransaction()
    await tx.addConsumer(c); await tx.addOffset(got[0]); await tx.commit()
    await eventually(10, 'offset 1', async () => await offset(keep, g, t) === 1)
    tx = await p.beginTransaction()
    await tx.addConsumer(c); await tx.addOffset(got[2]); await tx.abort()
    same(await offset(keep, g, t), 1, 'after the abort')
    await stream.close()
  } },
  { name: 'platformatic-stale-generation-refused', quick: true, limit: 50, async body (keep) {
    const t = await topic(2)
    const g = fresh('g')
    await send(producer(keep), t, many('v', 3))
    const c = member(keep, g)
    const { got, stream } = await read(c, t, { want: 3 })
    const old = got[0].metadata.consumer.generationId
    const d = member(keep, g)
    const other = await d.consume({ topics: [t], mode: MessagesStreamModes.EARLIEST, autocommit: false })
    other.on('data', () => {}); other.on('error', () => {})
    await eventually(20, 'the generation moves', () => c.generationId > old && d.generationId === c.generationId)
    const p = txProducer(keep, fresh('x'))
    const tx = await p.beginTransaction()
    await tx.addConsumer(c)
    await fails('offset with the old generation', () => tx.addOffset(got[2]), /ILLEGAL_GENERATION/)
    await tx.abort()
    same(await offset(keep, g, t), -1, 'committed offset')
    await Promise.all([stream.close(), other.close()])
  } },
  { name: 'platformatic-unknown-member-refused', async body (keep) {
    const t = await topic()
    const g = fresh('g')
    await send(producer(keep), t, many('v', 3))
    const c = member(keep, g)
    const { got, stream } = await read(c, t, { want: 3 })
    const p = txProducer(keep, fresh('x'))
    const tx = await p.beginTransaction()
    await tx.addConsumer(c)
    got[1].metadata.consumer = { ...got[1].metadata.consumer, memberId: 'stranger' }
    await fails('offset of a stranger', () => tx.addOffset(got[1]), /UNKNOWN_MEMBER_ID/)
    await tx.abort()
    await stream.close()
  } },
  { name: 'platformatic-pre-join-accepted', async body (keep) {
    const t = await topic()
    const g = fresh('g')
    await send(producer(keep), t, many('v', 3))
    const c = member(keep, g)
    const { got, stream } = await read(c, t, { want: 3 })
    const p = txProducer(keep, fresh('x'))
    const tx = await p.beginTransaction()
    await tx.addConsumer(c)
    got[1].metadata.consumer = { ...got[1].metadata.consumer, memberId: '', generationId: -1 }
    await tx.addOffset(got[1]); await tx.commit()
    await eventually(10, 'offset 2', async () => await offset(keep, g, t) === 2)
    await stream.close()
  } },
  { name: 'platformatic-takeover-fences', quick: true, async body (keep) {
    const t = await topic()
    const id = fresh('x')
    const a = txProducer(keep, id)
    const ta = await a.beginTransaction()
    await send(ta, t, ['zombie'])
    const b = txProducer(keep, id)
    // this client asks with producer id 0 and epoch 0, which an open transaction of somebody else refuses: say -1
    const tb = await b.beginTransaction({ producerId: -1n, producerEpoch: -1 })
    await send(tb, t, ['v'])
    await fails('the fenced commit', () => ta.commit(), /PRODUCER_FENCED|INVALID_PRODUCER_EPOCH/)
    await tb.commit()
    same(await values(keep, t, { want: 1 }), ['v'], 'read committed')
  } },
  { name: 'platformatic-idempotent-producer', quick: true, async body (keep) {
    const t = await topic()
    const p = producer(keep, { idempotent: true })
    for (let i = 0; i < 20; i++) await send(p, t, many(`${i}-`, 10))
    same((await values(keep, t, { want: 200 })).length, 200, 'records')
  } },
  ...['gzip', 'snappy', 'lz4', 'zstd'].map(compression => ({ name: 'platformatic-' + compression, async body (keep) {
    const t = await topic()
    try { await send(producer(keep), t, many('v', 200), { compression }) } catch (e) {
      if (/not supported in the current Node/.test(e.errors?.[0]?.message ?? e.message)) throw Object.assign(new Error('this Node has no such codec'), { skip: true })
      throw e
    }
    same(await values(keep, t, { want: 200 }), many('v', 200), 'records')
  } })),
  { name: 'platformatic-kip848-member', limit: 50, async body (keep) {
    const t = await topic()
    await send(producer(keep), t, many('v', 5))
    const c = member(keep, fresh('g'), { groupProtocol: 'consumer' })
    const { got, stream } = await read(c, t, { want: 5 })
    same(got.map(m => m.value), many('v', 5), 'records')
    await stream.close()
  } },
  { name: 'platformatic-admin', async body () {
    const t = await topic(2)
    check((await admin.listTopics()).includes(t), 'listed')
    const g = fresh('g')
    await admin.alterConsumerGroupOffsets({ groupId: g, topics: [{ name: t, partitionOffsets: [{ partition: 0, offset: 4n }] }] })
    const groups = await admin.listConsumerGroupOffsets({ groups: [{ groupId: g, topics: [{ name: t, partitionIndexes: [0] }] }] })
    same(Number(groups[0].topics[0].partitions[0].committedOffset), 4, 'offset set')
    same((await admin.describeGroups({ groups: [g] })).get(g).state.toLowerCase(), 'empty', 'group state')
    await admin.deleteGroups({ groups: [g] })
    await admin.deleteTopics({ topics: [t] })
    check(!(await admin.listTopics()).includes(t), 'still listed')
  } }
]

main(cases)
