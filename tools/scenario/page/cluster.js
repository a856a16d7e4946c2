// Draws one state of a cluster, and outlines what differs from an earlier state.
/* global Fencepost */
'use strict';

/** @typedef {ReturnType<typeof Fencepost.history.create>} FpHistory */
/** @typedef {{state: FpState, before: FpState, history: FpHistory, level: number,
 *     showsFlush?: boolean, isBasic?: boolean}} FpScene */

Fencepost.cluster = (() => {
  const {element, heading} = Fencepost.dom;
  const {tail} = Fencepost.history;
  const batchesShown = 24,
    entriesShown = 7,
    entriesRead = 500,
    rowsShown = 24;
  /** @type {Record<string, string>} */
  const statusNames = {
    open: 'open',
    committed: 'committed',
    aborted: 'aborted',
    commit_marker: 'COMMIT',
    abort_marker: 'ABORT',
    other_control: 'CONTROL',
  };

  /** @param {string | number} text @param {string | number | undefined} before */
  function compared(text, before) {
    const isNew = before !== undefined && before !== text;
    return element(
      'span',
      {class: isNew && 'changed'},
      text,
      isNew && element('small', {}, ` was ${before}`),
    );
  }

  /**
   * Of too many rows, those that changed are kept.
   * @param {HTMLElement[]} rows
   */
  function limited(rows) {
    if (rows.length <= rowsShown) return rows;
    const ordered = new Set([...rows.filter(it => it.querySelector('.changed')), ...rows]);
    return [
      [...ordered].slice(0, rowsShown),
      element('p.hint', {}, `and ${rows.length - rowsShown} more`),
    ];
  }

  /** @param {FpScene} scene @param {number} id */
  function brokerStatus(scene, id) {
    const status = scene.state.broker.get(String(id));
    return status !== 'up' && element('span.tag.bad', {}, status);
  }

  /**
   * @param {FpScene} scene
   * @param {string} name
   * @param {FpBatch} batch
   * @param {FpLog} log
   * @param {boolean} isChanged
   */
  function drawBatch(scene, name, batch, log, isChanged) {
    const writer = batch.records && scene.history.writerOf(name, batch);
    return element(
      `li.batch.${batch.state}`,
      {class: isChanged && 'changed'},
      element('span.offset', {}, `offset ${batch.offset}`, batch.last && `–${batch.last}`),
      batch.records?.map(text => element('span.record', {}, text)),
      batch.more && element('small', {}, `and ${batch.more} more`),
      element('span.fate', {}, statusNames[batch.state]),
      element(
        'span.producer',
        {},
        writer && element('b', {}, writer),
        batch.producer !== undefined &&
          (scene.isBasic ? ` id ${batch.producer}` : ` ${batch.producer}/${batch.epoch}`),
      ),
      // A transaction's batches are numbered too, but their status matters more.
      batch.state === 'plain' &&
        batch.sequence !== undefined &&
        element('span.producer', {}, `sequence ${batch.sequence}`),
      scene.showsFlush &&
        element('small', {}, batch.offset < log.synced ? 'on disk' : 'not flushed'),
    );
  }

  /** @param {FpScene} scene @param {string} name @param {number} id @param {boolean} isServing */
  function drawReplicaLog(scene, name, id, isServing) {
    if ((scene.state.partition.get(name)?.seen_on ?? id) !== id)
      return element('p.more', {}, 'this log cannot be seen');
    const empty = {end: 0, high: 0, stable: 0, synced: 0};
    const log = scene.state.log.get(`${name}:${id}`) ?? empty;
    const old = scene.before.log.get(`${name}:${id}`) ?? empty;
    const oldBatches = tail(old, batchesShown),
      batches = tail(log, batchesShown);
    // The open batch that holds the last stable offset back is drawn however old it is.
    let holder = log.stable < Math.min(log.high, batches[0]?.offset) ? batches[0].previous : undefined;
    while (holder && holder.offset > log.stable) holder = holder.previous;
    const lines = isServing
      ? [
          {text: 'LSO', at: log.stable, was: old.stable},
          {text: 'HW', at: log.high, was: old.high},
        ]
      : [];
    /** @param {number} offset */
    const linesUpTo = offset =>
      lines
        .splice(0, lines.filter(it => it.at <= offset).length)
        .map(it =>
          element(
            `li.line.${it.text}`,
            {},
            element('b', {}, it.text),
            ' ',
            compared(it.at, it.was),
          ),
        );
    return element(
      'ol.batches',
      {},
      batches.length === 0 && element('li.more', {}, 'empty'),
      holder && [linesUpTo(holder.offset), drawBatch(scene, name, holder, log, false)],
      batches[0]?.offset > 0 && [linesUpTo(batches[0].offset - 1), element('li.more', {}, '…')],
      batches.map(it => [
        linesUpTo(it.offset),
        drawBatch(
          scene,
          name,
          it,
          log,
          oldBatches.find(({offset}) => offset === it.offset)?.state !== it.state,
        ),
      ]),
      linesUpTo(Infinity),
      oldBatches
        .filter(it => it.offset >= log.end)
        .map(it =>
          element(
            'li.removed',
            {},
            element('s', {}, it.records?.join(', ') ?? statusNames[it.state]),
            element('b', {}, 'lost'),
          ),
        ),
    );
  }

  /**
   * Whether drawing this follower would only repeat a long log of its leader.
   * @param {FpScene} scene @param {string} name @param {FpPartition} partition @param {number} id
   */
  function repeatsLeader(scene, name, {leader, in_sync, seen_on}, id) {
    if (seen_on !== undefined) return false;
    if (scene.showsFlush || id === leader || !in_sync.includes(id)) return false;
    const [own, leading] = [id, leader].map(it =>
      tail(scene.state.log.get(`${name}:${it}`), batchesShown).map(batch => ({
        ...batch,
        previous: 0,
      })),
    );
    return own.length > 3 && JSON.stringify(own) === JSON.stringify(leading);
  }

  /** @param {FpScene} scene @param {string} name @param {FpPartition} partition */
  function drawPartition(scene, name, partition) {
    const old = scene.before.partition.get(name) ?? partition;
    const isSimple =
      scene.state.broker.size === 1 &&
      partition.leader >= 0 &&
      !brokerStatus(scene, partition.leader);
    /** @param {FpPartition} it */
    const leader = it => (it.leader < 0 ? 'no leader' : `leader ${it.leader}`);
    /** @param {FpPartition} it */
    const inSync = it => it.in_sync.join(', ') || 'none';
    return element(
      'section.log.card',
      {},
      element(
        'div.caption',
        {},
        heading(scene.level, name),
        !isSimple && [
          compared(leader(partition), leader(old)),
          element('span', {}, 'in-sync replicas (ISR): ', compared(inSync(partition), inSync(old))),
        ],
      ),
      partition.replicas.map(id =>
        element(
          'div.replica',
          {},
          !isSimple &&
            element(
              'p.holder',
              {},
              element('b', {}, `broker ${id}`),
              id === partition.leader && element('span.tag.strong', {}, 'leader'),
              element('span.tag', {}, partition.in_sync.includes(id) ? 'in ISR' : 'not in ISR'),
              brokerStatus(scene, id),
            ),
          repeatsLeader(scene, name, partition, id)
            ? element('p.more', {}, 'the same batches as the leader')
            : drawReplicaLog(scene, name, id, id === partition.leader && !brokerStatus(scene, id)),
        ),
      ),
    );
  }

  /**
   * One row for each transactional id in a partition of __transaction_state.
   * @param {FpScene} scene
   * @param {string} name
   * @param {FpPartition} partition
   */
  function drawCoordinatorRows(scene, name, partition) {
    /** @param {number} id */
    const endOn = id => scene.state.log.get(`${name}:${id}`)?.end ?? 0;
    const broker =
      partition.leader >= 0
        ? partition.leader
        : partition.replicas.reduce((one, other) => (endOn(other) > endOn(one) ? other : one));
    const oldEnd = scene.before.log.get(`${name}:${broker}`)?.end ?? 0;
    const synced = scene.state.log.get(`${name}:${broker}`)?.synced ?? 0;
    const entries = tail(scene.state.log.get(`${name}:${broker}`), entriesRead);
    return [...new Set(entries.map(it => it.id))].map(id => {
      const own = entries.filter(it => it.id === id),
        last = own[own.length - 1];
      const covered = last.partitions?.map(it =>
        it.startsWith('__consumer_offsets') ? 'group offsets' : it,
      );
      return element(
        'div.transaction',
        {},
        element(
          'p.caption',
          {},
          element('b', {}, id),
          last.producer !== undefined && element('span', {}, `producer id ${last.producer}`),
          covered && element('span', {}, `includes ${covered.join(', ')}`),
          element('span', {}, `on broker ${broker} `, brokerStatus(scene, broker)),
        ),
        element(
          'ol.entries',
          {},
          own.length > entriesShown && element('li.more', {}, '…'),
          own
            .slice(-entriesShown)
            .map(it =>
              element(
                `li.entry.${it.state}`,
                {class: it.offset >= oldEnd && 'changed'},
                element('b', {}, it.state),
                it.epoch !== undefined && element('small', {}, `epoch ${it.epoch}`),
                partition.in_sync.some(other => endOn(other) <= it.offset) &&
                  element('small', {}, 'not replicated'),
                scene.showsFlush &&
                  element('small', {}, it.offset < synced ? 'on disk' : 'not flushed'),
              ),
            ),
        ),
      );
    });
  }

  /** @param {FpScene} scene @param {string} name @param {FpGroup} group */
  function drawGroup(scene, name, group) {
    const old = scene.before.group.get(name);
    /** @param {FpGroup} it */
    const members = it =>
      it.members.map(id => id.replace(/(.)-[0-9a-f]{8}-[0-9a-f-]{27}$/, '$1')).join(', ') || 'none';
    // No request returns a staged offset, or the generation of an empty classic group.
    const oldGeneration = old?.generation === -1 ? undefined : old?.generation;
    /** @param {FpOffset} it */
    const staged = it => (it.producer_id < 0 ? 'staged' : `staged by producer ${it.producer_id}`);
    const known = new Set(old?.offsets.map(it => JSON.stringify(it)));
    return element(
      'section.group.card',
      {},
      element(
        'div.caption',
        {},
        heading(scene.level, `Group ${name}`),
        compared(group.state, old?.state),
        group.generation >= 0 &&
          element('span', {}, 'generation ', compared(group.generation, oldGeneration)),
        element('span', {}, 'members: ', compared(members(group), old && members(old))),
      ),
      group.offsets.length > 0 &&
        element(
          'ul.entries',
          {},
          group.offsets.map(it =>
            element(
              `li.entry.${it.is_pending ? 'open' : 'committed'}`,
              {class: !known.has(JSON.stringify(it)) && 'changed'},
              element('b', {}, `${it.topic}-${it.partition}: offset ${it.offset < 0 ? '?' : it.offset}`),
              element('small', {}, it.is_pending ? staged(it) : 'committed'),
            ),
          ),
        ),
    );
  }

  /**
   * Explains the notation that these logs use.
   * @param {HTMLElement[]} logs
   */
  function drawKey(logs) {
    /** @param {string} selector */
    const has = selector => logs.some(it => it.querySelector(selector));
    return (
      has('.batch, .line') &&
      element(
        'p.hint.key',
        {},
        has('.line') && [
          'read_committed reads up to ',
          element('b', {}, 'LSO'),
          ', the last stable offset; read_uncommitted up to ',
          element('b', {}, 'HW'),
          ', the high watermark. ',
        ],
        logs.some(it => /\d\/\d/.test(it.textContent ?? '')) && [
          element('b', {}, '1/0'),
          ' means producer id 1, epoch 0. ',
        ],
        has('.changed') && 'Blue marks what just changed.',
      )
    );
  }

  /** @param {FpScene} scene */
  function draw(scene) {
    const {state, before, history} = scene;
    const partitions = [...state.partition];
    const own = partitions.filter(
      ([name]) => !/^__(transaction_state|consumer_offsets|share_group_state)-\d+$/.test(name),
    );
    const {written = [], unwritten = []} = Object.groupBy(own, ([name, it]) =>
      it.replicas.some(id => history.isEverWritten(`${name}:${id}`)) ? 'written' : 'unwritten',
    );
    const [drawn, empty] = written.length > 0 ? [written, unwritten] : [own, []];
    const logs = drawn.map(([name, it]) => drawPartition(scene, name, it));
    const rows = partitions
      .filter(([name]) => /^__transaction_state-\d+$/.test(name))
      .flatMap(([name, it]) => drawCoordinatorRows(scene, name, it));
    const isQuiet =
      state.broker.size < 2 &&
      [...state.broker.values(), ...before.broker.values()].every(it => it === 'up');
    return element(
      'div.cluster',
      {},
      !isQuiet &&
        element(
          'ul.brokers',
          {},
          [...state.broker].map(([id, status]) =>
            element(
              'li.tag',
              {class: status !== 'up' && 'bad'},
              `broker ${id}: `,
              compared(status, before.broker.get(id)),
            ),
          ),
        ),
      limited(logs),
      empty.length > 0 &&
        element(
          'p.hint.unwritten',
          {},
          'Partitions without records are not drawn: ',
          empty.slice(0, entriesShown).map(([name]) => name).join(', '),
          empty.length > entriesShown && ` and ${empty.length - entriesShown} more`,
        ),
      limited([...state.group].map(([name, it]) => drawGroup(scene, name, it))),
      rows.length > 0 &&
        element(
          'section.coordinator.card',
          {},
          heading(scene.level, 'Transaction coordinator’s log'),
          limited(rows),
        ),
      drawKey(logs),
    );
  }

  return {draw};
})();

/**
 * Draws the result of scenario::picture_of().
 * @param {FpEvent[]} picture
 * @param {FpEvent[] | null} [previous]
 * @param {{headingLevel?: number, showsFlush?: boolean}} [options]
 */
Fencepost.drawState = (picture, previous, options) => {
  const history = Fencepost.history.create(picture);
  const before = Fencepost.history.create(previous ?? picture).stateAt();
  return Fencepost.dom.element(
    'div.fp',
    {},
    Fencepost.cluster.draw({
      state: history.stateAt(),
      before,
      history,
      level: options?.headingLevel ?? 3,
      showsFlush: options?.showsFlush,
    }),
  );
};
