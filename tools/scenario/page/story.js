// The list of steps. Only those near the current one are drawn, however long the run is.
/* global Fencepost */
'use strict';

Fencepost.story = (() => {
  const {element, breakable} = Fencepost.dom;
  const {stepsAt, drawTitle, errorOf} = Fencepost.run;
  const pageSize = 50;

  /** @param {FpStep[]} steps one step in each variant */
  function drawOutcome(steps) {
    const error = errorOf(steps[0]);
    const differ = steps.some(it => it.result !== steps[0].result);
    return [
      steps.some(it => it.ok === false) && element('span.tag.bad', {}, 'not as expected'),
      steps.some(it => it.harm) && element('span.tag.bad', {}, '⚠ harm'),
      differ
        ? element('span.tag.strong', {}, 'results differ')
        : error && element('span.tag.warning', {}, breakable(error)),
    ];
  }

  /** @param {FpView} view @param {number[]} numbers */
  function draw(view, numbers) {
    const page = Math.floor(numbers.indexOf(view.number) / pageSize);
    const first = Math.max(0, (page - 1) * pageSize),
      end = (page + 2) * pageSize;
    // What the actors do after a question can give its answer away.
    let isMasked = false;
    const items = numbers.slice(first, end).map(number => {
      const steps = stepsAt(view.variants, number),
        isHere = number === view.number;
      const isAsked = steps.some(it => Fencepost.predict.isAsked(view, it));
      const content = [
        isMasked ? '…' : drawTitle(steps[0]),
        ' ',
        isAsked
          ? element('span.tag.strong', {}, 'question')
          : (!view.predicts || number <= view.number) && drawOutcome(steps),
      ];
      isMasked ||= isAsked && number >= view.number;
      return element(
        'li',
        {},
        element(
          'button',
          {
            'data-key': `step-${number}`,
            tabindex: isHere ? 0 : -1,
            'aria-current': isHere && 'step',
            click: () => view.go({number, phase: 0}),
          },
          element('span.number', {}, number),
          element('span', {}, content),
        ),
      );
    });
    /** @param {number | undefined} number @param {string} text */
    const more = (number, text) =>
      number && element('button.more', {click: () => view.go({number, phase: 0})}, text);
    return [
      more(numbers[first - 1], 'Earlier steps'),
      element('ol', {}, items),
      more(numbers[end], 'Later steps'),
    ];
  }

  return {draw};
})();
