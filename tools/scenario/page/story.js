// The list of steps. Only those near the current one are drawn, however long the run is.
/* global Fencepost */
'use strict';

Fencepost.story = (() => {
  const {element, breakable} = Fencepost.dom;
  const {drawTitle, errorOf} = Fencepost.run;
  const {stepsIn} = Fencepost.rows;
  const pageSize = 50;

  /** @param {FpStep[]} steps one step in each variant */
  function drawOutcome(steps) {
    const error = errorOf(steps[0]);
    const differ = steps.some(it => it.result !== steps[0].result);
    const {fault, workers, started_ms, ended_ms = 0} = steps[0];
    const seconds = Math.floor((ended_ms - started_ms) / 1000);
    return [
      fault && element('span.tag.fault', {}, `⚡ ${fault.name}`),
      workers && seconds > 1 && element('span.tag', {}, `+${seconds} s`),
      steps.some(it => it.ok === false) && element('span.tag.bad', {}, 'not as expected'),
      steps.some(it => it.harm) && element('span.tag.bad', {}, '⚠ harm'),
      differ
        ? element('span.tag.strong', {}, 'results differ')
        : error && element('span.tag.warning', {}, breakable(error)),
    ];
  }

  /** @param {FpView} view @param {FpRow | undefined} anchor the row around which steps are drawn */
  function draw(view, anchor) {
    const here = view.row ? view.rows.indexOf(view.row) : 0;
    const page = Math.floor((anchor ? view.rows.indexOf(anchor) : 0) / pageSize);
    const first = Math.max(0, (page - 1) * pageSize),
      end = (page + 2) * pageSize;
    // What the actors do after a question can give its answer away.
    let isMasked = false;
    const items = view.rows.slice(first, end).map((row, i) => {
      const steps = stepsIn(view, row),
        isHere = row === view.row;
      const isAsked = steps.some(it => Fencepost.predict.isAsked(view, it));
      const content = [
        isMasked ? '…' : drawTitle(steps[0]),
        ' ',
        isAsked
          ? element('span.tag.strong', {}, 'question')
          : (!view.predicts || first + i <= here) && drawOutcome(steps),
      ];
      isMasked ||= isAsked && first + i >= here;
      return element(
        'li',
        {},
        element(
          'button',
          {
            'data-key': `step-${steps[0].step}`,
            tabindex: isHere ? 0 : -1,
            'aria-current': isHere && 'step',
            click: () => view.go({row, phase: 0}),
          },
          element('span.number', {}, steps[0].step),
          element('span', {}, content),
        ),
      );
    });
    /** @param {FpRow | undefined} row @param {string} text */
    const more = (row, text) =>
      row && element('button.more', {click: () => view.go({row, phase: 0})}, text);
    return [
      more(view.rows[first - 1], 'Earlier steps'),
      element('ol', {}, items),
      more(view.rows[end], 'Later steps'),
    ];
  }

  return {draw};
})();
