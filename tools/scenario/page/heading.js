// The top of the viewer: title, variants, premises and failures. In predict mode it omits whatever
// could give an answer away.
/* global Fencepost */
'use strict';

Fencepost.heading = (() => {
  const {element, folded} = Fencepost.dom;

  /** @param {FpView} view @param {FpScenario} scenario */
  const titleOf = (view, scenario) =>
    view.predicts ? scenario.predict_title || 'Predict what happens' : scenario.title;

  /**
   * A name such as "fenced" is a hint, so a premise stands in for it.
   * @param {FpView} view
   * @param {FpVariant} variant
   */
  const variantName = (view, variant) =>
    view.predicts && variant.premise
      ? `Variant ${view.scenario.variants.indexOf(variant) + 1}`
      : variant.name;

  /** @param {FpVariant} variant */
  const settingsOf = variant =>
    [variant.where.replace(/^(?=\d\.\d)/, 'Kafka '), ...(variant.settings ?? [])].filter(
      text => text && !Fencepost.run.isTuning(text),
    );

  /** The settings that all shown variants share. @param {FpView} view */
  const sharedSettings = ({variants}) =>
    settingsOf(variants[0]).filter(text => variants.every(it => settingsOf(it).includes(text)));

  /** @param {string | false | undefined} premise @param {string[]} settings */
  const drawFacts = (premise, settings) =>
    element(
      'p.given',
      {},
      premise,
      settings.map(text => [' ', element('span.tag', {}, text)]),
    );

  /** What sets a variant apart from those beside it. @param {FpView} view @param {FpVariant} variant */
  const drawGiven = (view, variant) =>
    drawFacts(
      variant.premise,
      settingsOf(variant).filter(text => !sharedSettings(view).includes(text)),
    );

  /** @param {FpView} view @param {FpVariant} variant */
  function drawStatus(view, variant) {
    if (variant.failures.length > 0) return element('span.tag.bad', {}, 'failed');
    if (variant.skipped) return element('span.tag', {}, 'skipped');
    if (variant.properties.some(it => !it.is_checked))
      return element('span.tag', {}, 'not fully checked');
    return variant.hasHarm && !view.predicts && element('span.tag.bad', {}, '⚠ harm');
  }

  /** @param {FpView} view */
  function drawVariants(view) {
    const all = view.scenario.variants;
    /** @param {string} key @param {FpVariant[]} variants @param {...unknown} content */
    const tab = (key, variants, ...content) =>
      element(
        'button',
        {
          'data-key': `tab-${key}`,
          click: () => view.go({variants, phase: 0}),
          'aria-pressed': String(
            variants.length === view.variants.length && variants[0] === view.variants[0],
          ),
        },
        content,
      );
    return element(
      'div.variants',
      {role: 'group', 'aria-label': 'Variants'},
      all.length === 1
        ? drawStatus(view, all[0])
        : [
            all.map(it => tab(it.name, [it], variantName(view, it), ' ', drawStatus(view, it))),
            tab('side-by-side', all, 'Side by side'),
          ],
      drawFacts(view.variants.length === 1 && view.variants[0].premise, sharedSettings(view)),
    );
  }

  /** @param {FpView} view @param {FpScenario[]} scenarios */
  function drawFailures(view, scenarios) {
    const items = scenarios.flatMap(scenario =>
      scenario.variants
        .filter(it => it.failures.length)
        .map(it =>
          element(
            'li',
            {},
            element(
              'button',
              {click: () => view.go({scenario, variants: [it], number: Infinity, phase: 0})},
              [scenario.file, it.name].filter(Boolean).join(', ') || 'Show',
            ),
            ` ${it.failures.join('; ')}. `,
            element('code', {}, it.replay),
          ),
        ),
    );
    return (
      items.length > 0 &&
      element('div.failed', {}, element('b', {}, 'Not as expected'), element('ul', {}, items))
    );
  }

  /** @param {FpView} view @param {FpScenario[]} scenarios */
  function drawChooser(view, scenarios) {
    return element(
      'select',
      {
        'data-key': 'file',
        'aria-label': 'Scenario',
        change: event => {
          const scenario = scenarios[event.target.selectedIndex];
          view.go({scenario, variants: [scenario.variants[0]], number: 0, phase: 0});
        },
      },
      scenarios.map((it, i) =>
        element(
          'option',
          {selected: it === view.scenario},
          `${view.predicts ? i + 1 : it.file}: ${titleOf(view, it)}`,
        ),
      ),
    );
  }

  /** @param {FpView} view @param {FpScenario[]} scenarios @param {boolean} hasTitle */
  function draw(view, scenarios, hasTitle) {
    const {scenario, predicts} = view;
    return [
      scenarios.length > 1 && drawChooser(view, scenarios),
      element(`h${view.level}.${hasTitle ? 'name' : 'unseen'}`, {}, titleOf(view, scenario)),
      hasTitle &&
        element(
          'div.about',
          {},
          element('p.question', {}, scenario.question),
          !predicts &&
            scenario.look.length > 0 &&
            folded(
              view.opened,
              'look',
              'What to look at',
              element(
                'ul',
                {},
                scenario.look.map(text => element('li', {}, text)),
              ),
            ),
        ),
      !predicts && drawFailures(view, scenarios),
      drawVariants(view),
    ];
  }

  return {draw, titleOf, variantName, drawGiven};
})();
