// Predict mode: the question at a step, its premises, and the verdict on an answer.
/* global Fencepost */
'use strict';

Fencepost.predict = (() => {
  const {element} = Fencepost.dom;
  const {valueText, drawTitle, errorOf, indexAt} = Fencepost.run;
  const premisesShown = 12;
  const commonErrors = [
    'INVALID_PRODUCER_EPOCH',
    'INVALID_TXN_STATE',
    'PRODUCER_FENCED',
    'UNKNOWN_MEMBER_ID',
    'UNKNOWN_OUTCOME',
  ];

  /**
   * A file without questions of its own is asked about its reads and expectations.
   * @param {FpScenario} scenario
   * @param {FpStep} step
   * @returns {FpQuestion | undefined}
   */
  function questionAt(scenario, step) {
    if (scenario.hasQuestions || !step.outcome) return step.predict;
    const call = step.actor
      ? `${step.actor}’s ${step.verb}`
      : `the request “${valueText(step.arguments)}”`;
    const name =
      step.expected?.match(/\{(\w+):/)?.[1] ?? (step.verb === 'recover' ? 'state' : 'records');
    const value = step.values?.[name];
    if (value !== undefined && !errorOf(step)) {
      const items = Array.isArray(value) && name !== 'records' ? 'the values' : 'key=value pairs';
      return {
        question: `Which ${name.replaceAll('_', ' ')} does ${call} return?`,
        answer: valueText(value) || 'none',
        hint:
          typeof value === 'object'
            ? `Type ${items} in order, separated by commas, or “none”.`
            : '',
      };
    }
    if (!step.expected) return undefined;
    const errors = [...new Set([errorOf(step), ...commonErrors])]
      .filter(Boolean)
      .slice(0, 4)
      .sort();
    return {
      question: `How does ${call} end?`,
      choices: ['No error', ...errors],
      answer: errorOf(step) || 'No error',
    };
  }

  /**
   * Typed answers may differ in case and punctuation.
   * @param {FpQuestion} question
   * @param {string} answer
   */
  function isCorrect(question, answer) {
    /** @param {string} text */
    const words = text =>
      text
        .toLowerCase()
        .replace(/[\s,:=[\]{}"']+/g, ' ')
        .trim() || 'none';
    return question.choices ? answer === question.answer : words(answer) === words(question.answer);
  }

  /** @param {FpView} view @param {FpStep} step */
  const isAsked = (view, step) =>
    view.predicts && !view.answers.has(step) && Boolean(questionAt(view.scenario, step));

  /**
   * The faults, stalls, timeouts and waits so far.
   * @param {FpView} view
   * @param {FpVariant} variant
   * @param {FpStep} step
   */
  function drawPremises(view, variant, step) {
    const earlier = variant.steps
      .slice(0, indexAt(variant, step.step))
      .filter(
        it =>
          it.premise ||
          (it.note && !view.scenario.hasQuestions) ||
          it.conditions ||
          !it.actor ||
          ['crash', 'pause', 'resume', 'kill'].includes(it.verb) ||
          valueText(it.arguments).includes('timeout:'),
      );
    return (
      earlier.length > 0 &&
      element(
        'div.premises',
        {},
        element('b', {}, 'So far'),
        element(
          'ul',
          {},
          earlier
            .slice(-premisesShown)
            .map(it =>
              element(
                'li',
                {},
                element('small', {}, `Step ${it.step} `),
                it.premise ?? [drawTitle(it), ' ', it.note],
              ),
            ),
        ),
      )
    );
  }

  /**
   * @param {FpView} view
   * @param {FpVariant} variant
   * @param {FpStep} step
   * @param {FpQuestion} question
   */
  function drawForm(view, variant, step, question) {
    /** @param {SubmitEvent & {target: HTMLFormElement}} event */
    function submit(event) {
      event.preventDefault();
      view.answer(variant, step, String(new FormData(event.target).get('answer')));
    }
    const draft = view.drafts.get(step);
    const inputs =
      question.choices?.map(value =>
        element(
          'label.choice',
          {},
          element('input', {type: 'radio', name: 'answer', value, required: true, checked: value === draft}),
          value,
        ),
      ) ??
      element(
        'label',
        {},
        'Your answer ',
        element('input', {name: 'answer', required: true, autocomplete: 'off', value: draft}),
      );
    return element(
      'form.ask',
      {submit, input: event => view.drafts.set(step, event.target.value)},
      drawPremises(view, variant, step),
      element(
        'fieldset',
        {},
        element('legend', {}, question.question),
        inputs,
        question.hint && element('p.hint', {}, question.hint),
        element(
          'p.actions',
          {},
          element('button.primary', {}, 'Check my answer'),
          element(
            'button.reveal',
            {type: 'button', click: () => view.answer(variant, step, '')},
            'Just show me',
          ),
        ),
      ),
    );
  }

  /**
   * The form, or after it the verdict.
   * @param {FpView} view
   * @param {FpVariant} variant
   * @param {FpStep} step
   */
  function draw(view, variant, step) {
    const question = view.predicts && questionAt(view.scenario, step),
      answer = view.answers.get(step);
    if (!question) return null;
    if (answer === undefined) return drawForm(view, variant, step, question);
    return element(
      'p.verdict',
      {},
      answer &&
        element(
          'b',
          {},
          isCorrect(question, answer)
            ? 'Your prediction was right. '
            : `Not quite: you said “${answer}”. `,
        ),
      question.question,
      ' ',
      element('b', {}, question.answer),
    );
  }

  return {questionAt, isCorrect, isAsked, draw};
})();
