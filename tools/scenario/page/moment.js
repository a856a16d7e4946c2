// One step of one variant: its result first, then its phases, the cluster and the messages.
/* global Fencepost */
'use strict';

Fencepost.moment = (() => {
  const {element, heading, folded} = Fencepost.dom;
  const {indexAt, phasesOf, drawTitle, errorOf} = Fencepost.run;
  const {stepsIn} = Fencepost.rows;
  const phasesShown = 24,
    earlierStepsShown = 40,
    wireRowsShown = 200;

  /** @param {number} ms */
  const seconds = ms => `${(ms / 1000).toFixed(3)} s`;

  /**
   * A worker sends a waiting JoinGroup again, so the lost response to the first is no fault.
   * @param {FpEvent} event
   */
  const isNoRepeatedJoin = event => event.label !== 'JoinGroup' || event.fate !== 'lost';

  /** @param {FpVariant} variant @param {FpStep} step */
  function drawResult(variant, step) {
    const took = (step.ended_ms ?? 0) - step.started_ms;
    // The title of a turn is its remark.
    const text = step.result || (step.verb !== 'turn' && step.remark);
    return [
      step.fault &&
        element(
          'p.result.fault',
          {},
          element('span.kind', {}, '⚡ Fault'),
          ' ',
          element('b', {}, step.fault.name),
          `. ${step.fault.effect}`,
        ),
      (text || step.harm) &&
        element(
          'div.result',
          {class: step.harm ? 'harm' : errorOf(step) && 'refused'},
          text &&
            element(
              'p',
              {},
              element('span.kind', {}, 'Result'),
              ' ',
              element('b', {}, text),
              took >= 1000 && ` after ${seconds(took)}`,
            ),
          step.harm && element('p', {}, element('span.kind', {}, '⚠ Harm'), ' ', step.harm),
        ),
      step.ok === false &&
        element(
          'div.failed',
          {},
          element('b', {}, 'Not as expected'),
          element(
            'dl',
            {},
            [
              ['expected', step.expected],
              ['actual', step.actual],
              ['replay', variant.replay],
            ].map(([name, value]) => [
              element('dt', {}, name),
              element('dd', {}, element('code', {}, value)),
            ]),
          ),
        ),
      step.unseen?.map(text => element('p.hint', {}, text)),
      step.note && element('p.note', {}, step.note),
    ];
  }

  /** @param {FpView} view @param {FpVariant} variant @param {FpStep} step */
  function drawPhases(view, variant, step) {
    const events = phasesOf(step).map(it => it.event);
    if (events.length < 2) return events.map(it => element('p.explanation', {}, it.text));
    const chosen = view.phase <= events.length ? view.phase : 0;
    const first = Math.max(0, chosen - phasesShown / 2);
    /** @param {number} phase @param {string} text */
    const button = (phase, text) =>
      element(
        'button',
        {
          'aria-pressed': String(phase === chosen),
          'data-key': `phase-${variant.name}-${phase}`,
          click: () => view.go({phase}),
        },
        text,
      );
    return [
      element(
        'div.phases',
        {role: 'group', 'aria-label': 'Inside this step'},
        element('span.kind', {}, 'Inside this step'),
        events
          .slice(first, first + phasesShown)
          .map((it, i) => button(first + i + 1, it.label ?? '')),
        events.length > first + phasesShown && '…',
        button(0, 'End'),
      ),
      chosen > 0 && element('p.explanation', {}, events[chosen - 1].text),
    ];
  }

  /** @param {FpView} view @param {FpStep} step */
  function drawWire(view, step) {
    const rows = step.exchanges?.length
      ? step.exchanges.flatMap(it => [`→ ${it.api} v${it.version} ${it.request}`, `← ${it.answer}`])
      : step.timeline
          .filter(it => it.to)
          .map(it => `${it.kind === 'request' ? '→' : '←'} ${it.label} ${it.text ?? ''}`);
    return (
      rows.length > 0 &&
      folded(view.opened, 'wire', 'Wire traffic', [
        element(
          'ol.exchanges',
          {},
          rows.slice(0, wireRowsShown).map(text => element('li', {}, text)),
        ),
        element(
          'p.hint',
          {},
          rows.length > wireRowsShown && `${rows.length - wireRowsShown} more lines. `,
          'NONE means no error, and “producer 1/0” is producer id 1 in epoch 0.',
          rows.some(text => text.startsWith('→ Fetch')) &&
            ' A Fetch response includes aborted records. A read_committed client drops them.',
        ),
      ])
    );
  }

  /**
   * @param {FpView} view
   * @param {FpVariant} variant
   * @param {FpStep} step
   * @param {boolean} isHidden
   * @param {FpEvent} [current]
   */
  function drawMessages(view, variant, step, isHidden, current) {
    const end = indexAt(variant, step.step) + (isHidden ? 0 : 1);
    const events =
      !view.showsEarlier && !isHidden
        ? step.timeline
        : variant.steps
            .slice(Math.max(0, end - (view.showsEarlier ? earlierStepsShown : 2)), end)
            .flatMap(it => [
              {kind: 'step', label: `Step ${it.step}: ${it.actor} ${it.verb}`},
              ...it.timeline,
            ]);
    return element(
      'section.messages.card',
      {},
      element(
        'div.caption',
        {},
        heading(view.level + 2, 'Messages'),
        element(
          'label',
          {},
          element('input', {
            type: 'checkbox',
            checked: view.showsEarlier,
            'data-key': `earlier-${variant.name}`,
            change: () => view.go({showsEarlier: !view.showsEarlier}),
          }),
          ' Include earlier steps',
        ),
      ),
      Fencepost.sequence.draw(
        step.workers ? events.filter(isNoRepeatedJoin) : events,
        current,
        view.isBasic,
      ),
      !isHidden && drawWire(view, step),
    );
  }

  /** @param {FpView} view @param {FpVariant} variant */
  function drawProperties(view, variant) {
    return (
      variant.properties.length > 0 &&
      element(
        'section.end.card',
        {},
        heading(view.level + 2, 'Properties at the end of the run'),
        element(
          'ul',
          {},
          variant.properties.map(it =>
            element(
              'li',
              {},
              it.is_checked
                ? element(
                    `span.tag.${it.broken ? 'bad' : 'good'}`,
                    {},
                    it.broken ? '⚠ broken' : 'holds',
                  )
                : element('span.tag', {}, 'not checked'),
              ' ',
              it.property.replaceAll('_', ' '),
              it.broken && `: ${it.broken}`,
              it.evidence && `: ${it.evidence}`,
              it.reason && `: ${it.reason}`,
            ),
          ),
        ),
      )
    );
  }

  /**
   * @param {FpView} view
   * @param {FpVariant} variant
   * @param {number} from
   * @param {number} to ticks
   */
  function drawCluster(view, {history, showsFlush}, from, to) {
    const state = history.stateAt(to);
    if (state.broker.size === 0)
      return element(
        'p.hint',
        {},
        'The cluster could not be observed, so only the actors’ messages are known.',
      );
    return Fencepost.cluster.draw({
      state,
      before: history.stateAt(from),
      history,
      showsFlush,
      isBasic: view.isBasic,
      level: view.level + 2,
    });
  }

  /** @param {FpView} view @param {FpVariant} variant @param {FpStep} step */
  function drawStep(view, variant, step) {
    const isHidden = Fencepost.predict.isAsked(view, step);
    const end = isHidden ? step.tick : step.tick + step.timeline.length;
    const title = `h${view.level + 1}.title`;
    const phase = isHidden ? undefined : phasesOf(step)[view.phase - 1];
    const properties = !isHidden && step === variant.steps.at(-1) && drawProperties(view, variant);
    return [
      element(
        title,
        {'data-step': step.step},
        drawTitle(step),
        element('small', {}, ` at ${seconds(step.started_ms)}`),
      ),
      step.premise && element('p.premise', {}, step.premise),
      Fencepost.predict.draw(view, variant, step),
      isHidden
        ? element('p.kind', {}, 'Before this step')
        : [drawResult(variant, step), drawPhases(view, variant, step)],
      view.variants.length === 1 && properties,
      element(
        'div.pictures',
        {},
        Fencepost.workers.draw(
          variant,
          indexAt(variant, step.step) + (isHidden ? 0 : 1),
          view.level + 2,
        ),
        drawCluster(view, variant, phase?.from ?? step.tick, phase?.to ?? end),
        view.variants.length > 1 && properties,
        drawMessages(view, variant, step, isHidden, phase?.event),
      ),
    ];
  }

  /**
   * The cluster of a variant that waits while others take a step.
   * @param {FpView} view
   * @param {FpVariant} variant
   */
  function drawPause(view, variant) {
    const [other] = stepsIn(view);
    const skipped = [other.actor, other.verb].join(' ').trim();
    const later = view.rows.slice(view.row ? view.rows.indexOf(view.row) : 0);
    const tick = later.find(row => row.has(variant))?.get(variant)?.tick ?? variant.history.now();
    return [
      element(`h${view.level + 1}.pause`, {}, `This variant skips ${skipped}.`),
      drawCluster(view, variant, tick, tick),
    ];
  }

  /** @param {FpView} view @param {FpVariant} variant */
  function draw(view, variant) {
    const step = view.row?.get(variant);
    return element(
      'section',
      {},
      view.variants.length > 1 &&
        element(
          'div.column',
          {},
          element('b', {}, Fencepost.heading.variantName(view, variant)),
          Fencepost.heading.drawGiven(view, variant),
        ),
      variant.skipped &&
        element('p.result.refused', {}, element('span.kind', {}, 'Skipped'), ' ', variant.skipped),
      variant.steps.length === 0 && element('p.hint', {}, 'No step has run.'),
      step ? drawStep(view, variant, step) : variant.steps.length > 0 && drawPause(view, variant),
    );
  }

  return {draw};
})();
