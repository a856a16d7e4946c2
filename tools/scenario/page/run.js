// A run as scenarios, variants and steps, read from the objects that its Report recorded.
/* global Fencepost */
'use strict';

/**
 * @typedef {{question: string, choices?: string[], answer: string, hint?: string}} FpQuestion
 * @typedef {{actor: string, api: string, version: number, request: string, answer: string}} FpExchange
 * @typedef {{step: number, actor: string, verb: string, arguments: any, started_ms: number,
 *     ended_ms?: number, note?: string, premise?: string, conditions?: string[], remark?: string,
 *     outcome?: string, values?: any, result?: string, harm?: string, ok?: boolean, expected?: string,
 *     actual?: string, predict?: FpQuestion, exchanges?: FpExchange[], timeline: FpEvent[],
 *     memory?: Record<string, string>, workers?: FpWorkers, fault?: {name: string, effect: string},
 *     unseen?: string[], tick: number}} FpStep `tick` is the history's before the step
 * @typedef {{property: string, is_checked: boolean, reason?: string, broken: string | null,
 *     evidence?: string | null, ok: boolean}} FpProperty
 * @typedef {{name: string, where: string, replay: string, premise?: string, settings?: string[],
 *     skipped?: string, steps: FpStep[], properties: FpProperty[], failures: string[],
 *     history: FpHistory, hasHarm?: boolean, showsFlush?: boolean}} FpVariant
 * @typedef {{file: string, title: string, predict_title?: string, question: string, look: string[],
 *     variants: FpVariant[], rows: FpRow[], hasQuestions?: boolean}} FpScenario
 */

Fencepost.run = (() => {
  const {element, breakable} = Fencepost.dom;

  /** @param {FpVariant} variant @param {any} object */
  function addStep(variant, object) {
    /** @type {FpEvent[]} */
    const events = object.timeline ?? [];
    // The first step's timeline opens with the initial state, which has no labels or texts.
    let first = 0;
    if (variant.history.now() === 0)
      while (events[first] && !events[first].label && !events[first].text)
        variant.history.add(events[first++]);
    const timeline = events.slice(first);
    variant.steps.push({...object, timeline, tick: variant.history.now()});
    timeline.forEach(variant.history.add);
    object.writes?.forEach(variant.history.nameWriter);
    variant.hasHarm ||= Boolean(object.harm);
    if (!object.unseen)
      variant.showsFlush ||= object.verb === 'sync' || object.arguments?.unsynced === 'lost';
    if (object.ok === false)
      variant.failures.push(
        `step ${object.step} expected ${object.expected}, and got ${object.actual}`,
      );
  }

  /**
   * Describes a step by its outcome and values, for a reader who knows no epochs or versions.
   * @param {FpStep} step any other object of a Report is returned as it is
   */
  function basicStep(step) {
    if (step.outcome === 'UNKNOWN_OUTCOME') return {...step, result: 'UNKNOWN_OUTCOME: no response'};
    if (step.verb !== 'init_producer_id' || errorOf(step)) return step;
    return {...step, arguments: null, result: `no error; producer id ${step.values.producer_id}`};
  }

  /** @param {any[]} objects */
  function read(objects) {
    /** @type {FpScenario[]} */
    const scenarios = [];
    for (const it of objects) {
      const scenario = scenarios.at(-1),
        variant = scenario?.variants.at(-1);
      if (it.title !== undefined) {
        const added = {
          ...it,
          name: it.variant,
          steps: [],
          properties: [],
          failures: [],
          history: Fencepost.history.create(it.base),
        };
        if (
          scenario &&
          scenario.file === it.file &&
          scenario.variants.every(({name}) => name !== it.variant)
        )
          scenario.variants.push(added);
        else scenarios.push({...it, variants: [added]});
      } else if (!scenario || !variant || it.digest) {
        continue;
      } else if (it.step) {
        addStep(variant, it);
        scenario.hasQuestions ||= Boolean(it.predict);
      } else if (it.property) {
        variant.properties.push(it);
        variant.hasHarm ||= it.is_checked && Boolean(it.broken);
        if (!it.ok)
          variant.failures.push(
            `${it.property} ${it.broken ? `is broken: ${it.broken}` : 'should have been broken'}`,
          );
      } else if (it.failure) {
        variant.failures.push(it.failure);
      } else if (it.skipped) {
        variant.skipped = it.skipped;
      }
    }
    for (const scenario of scenarios) scenario.rows = Fencepost.rows.align(scenario.variants);
    return scenarios;
  }

  /**
   * The index of that step, or of the last one before it.
   * @param {FpVariant} variant
   * @param {number} number
   */
  const indexAt = (variant, number) =>
    Fencepost.history.lastUpTo(variant.steps, number, it => it.step);

  /**
   * The named changes of a step. Each lasts until the next, so it includes its replication.
   * @param {FpStep} step
   */
  function phasesOf(step) {
    const named = step.timeline.flatMap((event, i) =>
      event.label && !event.to ? [{event, from: step.tick + i}] : [],
    );
    return named.map((it, i) => ({
      ...it,
      to: named[i + 1]?.from ?? step.tick + step.timeline.length,
    }));
  }

  /** @param {unknown} it @returns {string} */
  function valueText(it) {
    if (it === null || it === undefined) return '';
    if (typeof it !== 'object') return String(it) || "''";
    if (Array.isArray(it)) return it.map(valueText).join(', ');
    return Object.entries(it)
      .map(
        ([name, part]) =>
          `${name}: ${part && typeof part === 'object' ? `[${valueText(part)}]` : valueText(part ?? 'none')}`,
      )
      .join(', ');
  }

  /**
   * The internal topics' partition counts only make a search faster.
   * @param {string} setting
   */
  const isTuning = setting =>
    /^(offsets\.topic|transaction\.state\.log)\.num\.partitions\b/.test(setting);

  /**
   * A bare number after these verbs would be a riddle.
   * @param {FpStep} step
   */
  function argumentsText({actor, verb, arguments: given}) {
    const text = verb === 'turn' ? '' : valueText(given);
    if (actor || !/^\d+$/.test(text)) return text;
    if (verb === 'sync') return `broker ${text} flushes to disk`;
    return ['crash', 'restart', 'pause', 'resume'].includes(verb) ? `broker ${text}` : text;
  }

  /** @param {FpStep} step */
  const drawTitle = step => [
    step.actor && [element('b.actor', {}, step.actor), ' '],
    element('b', {}, step.verb === 'turn' ? step.remark : breakable(step.verb)),
    ' ',
    element('span.arguments', {}, argumentsText(step)),
    step.conditions?.map(text => [' ', element('span.tag.warning', {}, text)]),
  ];

  /** @param {FpStep} step */
  const errorOf = step => (step.outcome && step.outcome !== 'NONE' ? step.outcome : '');

  return {read, addStep, basicStep, indexAt, phasesOf, valueText, isTuning, drawTitle, errorOf};
})();
