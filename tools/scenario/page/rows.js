// Lines up the steps of several variants. A row holds the steps that correspond: one step of the
// file, or the same action of the same actor written once for each variant.
/* global Fencepost */
'use strict';

/** @typedef {Map<FpVariant, FpStep>} FpRow */

Fencepost.rows = (() => {
  const rowsSearched = 100;

  /** @param {FpStep} step */
  const actionOf = step => `${step.actor}.${step.verb.replace(/^txn_/, '')}`;

  /**
   * Adds a variant to the rows of the variants before it.
   * @param {FpRow[]} rows
   * @param {FpVariant} variant
   */
  function merge(rows, variant) {
    const own = new Set(variant.steps.map(it => it.step));
    const indexes = new Map(rows.flatMap((row, i) => [...row.values()].map(it => [it.step, i])));
    /** @param {FpStep} step @param {number} from */
    function partnerOf(step, from) {
      const shared = indexes.get(step.step) ?? -1;
      if (shared >= from) return shared;
      for (let i = from; i < Math.min(rows.length, from + rowsSearched); ++i) {
        const others = [...rows[i].values()];
        if (others.some(it => own.has(it.step) && it.step > step.step)) break;
        if (actionOf(others[0]) === actionOf(step)) return i;
      }
      return -1;
    }
    /** @type {FpRow[][]} */
    const parts = [];
    /** @type {FpRow[]} */
    let unmatched = [];
    let next = 0;
    for (const step of variant.steps) {
      const partner = partnerOf(step, next);
      if (partner < 0) {
        unmatched.push(new Map([[variant, step]]));
        continue;
      }
      parts.push(rows.slice(next, partner), unmatched, [rows[partner].set(variant, step)]);
      unmatched = [];
      next = partner + 1;
    }
    return [...parts, rows.slice(next), unmatched].flat();
  }

  /** @param {FpVariant[]} variants @returns {FpRow[]} */
  const align = variants => variants.reduce(merge, []);

  /** The row's steps in the variants that are shown. @param {FpView} view */
  const stepsIn = (view, row = view.row) => view.variants.flatMap(it => row?.get(it) ?? []);

  /**
   * The row of the step with this number in the file, or of the last step before it.
   * @param {FpView} view
   * @param {number} number
   */
  function rowAt(view, number) {
    if (number === Infinity) return view.rows.at(-1);
    let found = view.rows[0],
      nearest = 0;
    for (const row of view.rows)
      for (const {step} of stepsIn(view, row))
        if (step <= number && step > nearest) [found, nearest] = [row, step];
    return found;
  }

  /**
   * Finds the rows of the variants that are shown. If the current row is not among
   * them, the one before it takes its place.
   * @param {FpView} view
   */
  function update(view) {
    const all = view.scenario.rows;
    /** @param {FpRow} row */
    const isShown = row => view.variants.some(it => row.has(it));
    view.rows = all.filter(isShown);
    view.row =
      all
        .slice(0, view.row ? all.indexOf(view.row) + 1 : 0)
        .filter(isShown)
        .at(-1) ?? view.rows[0];
  }

  return {align, stepsIn, rowAt, update};
})();
