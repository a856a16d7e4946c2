// The viewer of a run: which step is shown, and the controls and keys that change it.
/* global Fencepost */
'use strict';

/**
 * @typedef {object} FpView
 * @property {FpScenario} scenario
 * @property {FpVariant[]} variants several are shown side by side
 * @property {number} number the step's number in its file
 * @property {number} phase from 1; 0 is the end of the step
 * @property {boolean} predicts
 * @property {boolean} showsEarlier whether the sequence diagram includes earlier steps
 * @property {number} level of the top heading
 * @property {Set<string>} opened
 * @property {Map<FpStep, string>} answers empty for a question that was only revealed
 * @property {(change: Partial<FpView>) => void} go
 * @property {(variant: FpVariant, step: FpStep, answer: string) => void} answer
 */
/**
 * @typedef {{file?: string, variant?: string | string[], step?: number, phase?: number,
 *     predict?: boolean}} FpPlace
 * @typedef {FpPlace & {header?: boolean, headingLevel?: number, isLive?: boolean, ownsPage?: boolean,
 *     onShow?: (view: FpView) => void,
 *     onAnswer?: (it: {variant: string, step: number, answer: string, isCorrect: boolean}) => void}} FpOptions
 */

Fencepost.mountRun = (() => {
  const {element, fill} = Fencepost.dom;
  const {numbersOf, stepsAt, phasesOf} = Fencepost.run;
  const {isAsked, isCorrect, questionAt} = Fencepost.predict;

  /** @param {Parameters<typeof element>[1]} attributes */
  const input = attributes => /** @type {HTMLInputElement} */ (element('input', attributes));

  /**
   * Without a wish, the viewer opens at the first failure.
   * @param {FpScenario[]} scenarios
   * @param {FpPlace} place
   */
  function resolve(scenarios, place) {
    /** @param {FpScenario} scenario */
    const failedIn = scenario => scenario.variants.find(it => it.failures.length);
    const scenario =
      scenarios.find(it => it.file === place.file) ?? scenarios.find(failedIn) ?? scenarios[0];
    const variants = scenario.variants.filter(it => [place.variant].flat().includes(it.name));
    if (variants.length === 0)
      variants.push(
        failedIn(scenario) ?? scenario.variants.find(it => !it.skipped) ?? scenario.variants[0],
      );
    return {
      scenario,
      variants,
      number: place.step ?? (variants[0].failures.length ? Infinity : 0),
      phase: place.phase ?? 0,
      predicts: Boolean(place.predict),
    };
  }

  class Viewer {
    /** @param {Element} parent @param {any[]} objects @param {FpOptions} options */
    constructor(parent, objects, options) {
      this.options = options;
      this.scenarios = Fencepost.run.read(objects);
      if (this.scenarios.length === 0) throw new Error('The report contains no scenario.');
      /** @type {FpView} */
      this.view = {
        ...resolve(this.scenarios, options),
        showsEarlier: false,
        level: options.headingLevel ?? 2,
        opened: new Set(),
        answers: new Map(),
        go: this.go.bind(this),
        answer: this.answer.bind(this),
      };
      /** @type {number[]} */
      this.numbers = [];
      this.head = element(options.ownsPage ? 'header.head' : 'div.head', {});
      this.story = element('div.story', {
        role: 'group',
        'aria-label': 'Steps',
        'data-key': 'story',
      });
      this.moment = element('div.moment', {'data-key': 'moment'});
      this.where = element('b', {'data-key': 'where'});
      this.said = element('p.unseen', {role: 'status'});
      this.next = element(
        'button.primary',
        {'data-key': 'on', click: () => this.move(1)},
        'Next →',
      );
      this.slider = input({
        type: 'range',
        min: 0,
        'aria-label': 'Step',
        input: event => this.go({number: this.numbers[event.target.value], phase: 0}),
      });
      this.slow = input({type: 'checkbox', 'data-key': 'slow'});
      this.predict = input({
        type: 'checkbox',
        'data-key': 'predict',
        change: event => this.go({predicts: event.target.checked, answers: new Map()}),
      });
      this.root = element(
        'div.fp.viewer',
        {tabindex: -1, keydown: event => this.press(event)},
        this.head,
        element('div.panes', {}, this.story, element('div.stage', {}, this.drawBar(), this.moment)),
        this.said,
      );
      parent.replaceChildren(this.root);
      this.go({});
    }

    drawBar() {
      return element(
        'div.bar',
        {},
        element('button', {'data-key': 'back', click: () => this.move(-1)}, '← Back'),
        this.next,
        this.where,
        this.slider,
        element(
          'label',
          {title: 'Next and Back stop at each change inside a step'},
          this.slow,
          ' Slow motion',
        ),
        this.options.isLive
          ? element('button', {click: () => this.go({number: Infinity, phase: 0})}, 'Follow newest')
          : element('label', {}, this.predict, ' Predict'),
      );
    }

    /** @param {FpPlace} place */
    open(place) {
      this.go(resolve(this.scenarios, place));
    }

    destroy() {
      this.root.remove();
    }

    /** @param {Partial<FpView>} change */
    go(change) {
      const view = Object.assign(this.view, change);
      this.numbers = numbersOf(view.variants);
      view.number =
        this.numbers[
          Math.max(
            0,
            Fencepost.history.lastUpTo(this.numbers, view.number, it => it),
          )
        ] ?? 0;
      if (!this.phasesAt(view.number).includes(view.phase)) view.phase = 0;
      this.keepFocus(() => {
        fill(
          this.head,
          Fencepost.heading.draw(view, this.scenarios, this.options.header !== false),
        );
        fill(
          this.moment,
          view.variants.map(it => Fencepost.moment.draw(view, it)),
        );
        this.drawSteps();
      });
      this.root.style.setProperty('--variants', String(view.variants.length));
      this.root.classList.toggle('predicts', view.predicts);
      this.predict.checked = view.predicts;
      if ('number' in change) this.moment.scrollTop = 0;
      this.scrollStory();
      const spoken = this.moment.querySelectorAll(
        '.title, legend, .verdict, .result, .explanation',
      );
      this.said.textContent = [this.where, ...spoken].map(it => it.textContent).join('. ');
      this.options.onShow?.(view);
    }

    drawSteps() {
      const {view, numbers} = this;
      fill(this.story, Fencepost.story.draw(view, numbers));
      this.where.textContent = numbers.length
        ? `Step ${view.number} of ${numbers.at(-1)}`
        : 'No steps';
      this.slider.max = String(Math.max(0, numbers.length - 1));
      this.slider.value = String(numbers.indexOf(view.number));
      this.slider.setAttribute('aria-valuetext', `Step ${view.number}`);
    }

    /**
     * Redraws, and gives the focus to the control that replaces the focused one.
     * @param {() => void} draw
     */
    keepFocus(draw) {
      const focused = this.root.querySelector(':focus');
      const key = this.story.contains(focused)
        ? `step-${this.view.number}`
        : focused?.getAttribute('data-key');
      draw();
      /** @type {Map<unknown, HTMLElement>} */
      const controls = new Map();
      for (const it of this.root.querySelectorAll('[data-key]')) {
        if (!(it instanceof HTMLElement) || controls.has(it.dataset.key)) continue;
        controls.set(it.dataset.key, it);
        if (this.options.ownsPage) it.id = it.dataset.key ?? '';
      }
      if (focused && !focused.isConnected)
        (controls.get(key) ?? this.next).focus({preventScroll: true});
    }

    // scrollIntoView() would scroll the page around the viewer as well.
    scrollStory() {
      const item = this.story.querySelector('[aria-current]')?.getBoundingClientRect();
      const box = this.story.getBoundingClientRect();
      if (item && (item.top < box.top || item.bottom > box.bottom))
        this.story.scrollTop += item.top - box.top - box.height / 2;
    }

    /**
     * The phases to stop at, in order.
     * @param {number} number
     */
    phasesAt(number) {
      const count = Math.max(
        0,
        ...stepsAt(this.view.variants, number).map(it => phasesOf(it).length),
      );
      return [...Array.from({length: count > 1 ? count : 0}, (_, i) => i + 1), 0];
    }

    /**
     * Moving on from an open question reveals it first.
     * @param {number} by 1 or -1
     */
    move(by) {
      const {view} = this;
      const asked = stepsAt(view.variants, view.number).filter(it => isAsked(view, it));
      if (by > 0 && asked.length > 0) {
        for (const step of asked) view.answers.set(step, '');
        return this.go({});
      }
      const phases = this.phasesAt(view.number),
        phase = phases[phases.indexOf(view.phase) + by];
      if ((this.slow.checked || view.phase > 0) && phase !== undefined && asked.length === 0)
        return this.go({phase});
      const number = this.numbers[this.numbers.indexOf(view.number) + by];
      if (number) this.go({number, phase: this.slow.checked && by > 0 ? 1 : 0});
    }

    /** @param {FpVariant} variant @param {FpStep} step @param {string} answer */
    answer(variant, step, answer) {
      const question = questionAt(this.view.scenario, step);
      this.view.answers.set(step, answer);
      this.go({});
      if (answer && question)
        this.options.onAnswer?.({
          variant: variant.name,
          step: step.step,
          answer,
          isCorrect: isCorrect(question, answer),
        });
    }

    /** @param {KeyboardEvent} event */
    press(event) {
      const target = /** @type {Element} */ (event.target);
      if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
      const usesArrows =
        target.matches('select, input:not([type=checkbox])') ||
        (target.matches('.sequence') && target.scrollWidth > target.clientWidth);
      // A presenter's clicker sends the page keys. Where the page itself scrolls, they keep that job.
      const isPresenting = getComputedStyle(this.moment).overflowY === 'auto';
      /** @type {Record<string, number | undefined>} */
      const keys = {
        ...(!usesArrows && {ArrowLeft: -1, ArrowRight: 1}),
        ...(isPresenting && {PageUp: -1, PageDown: 1}),
        ...(this.story.contains(target) && {ArrowUp: -1, ArrowDown: 1}),
      };
      const by = keys[event.key];
      if (!by) return;
      event.preventDefault();
      this.move(by);
    }

    /**
     * Adds steps to a live run, and follows them if the newest was shown.
     * @param {any[]} steps
     */
    append(steps) {
      const isFollowing = this.isAtEnd();
      for (const step of steps) Fencepost.run.addStep(this.view.variants[0], step);
      if (isFollowing) return this.go({number: Infinity});
      this.numbers = numbersOf(this.view.variants);
      this.keepFocus(() => this.drawSteps());
    }

    isAtEnd() {
      return this.view.number === this.numbers.at(-1) && this.view.phase === 0;
    }

    /** Draws every step for printing. */
    drawAll() {
      const {view} = this;
      fill(
        this.moment,
        this.numbers.map(number =>
          view.variants.map(it => Fencepost.moment.draw({...view, number, phase: 0}, it)),
        ),
      );
    }
  }

  /** @param {Element} parent @param {any[]} objects @param {FpOptions} options */
  const mountRun = (parent, objects, options = {}) => new Viewer(parent, objects, options);
  return mountRun;
})();
