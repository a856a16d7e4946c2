// The viewer of a run: which step is shown, and the controls and keys that change it.
/* global Fencepost */
'use strict';

/**
 * @typedef {object} FpView
 * @property {FpScenario} scenario
 * @property {FpVariant[]} variants several are shown side by side
 * @property {FpRow[]} rows of these variants
 * @property {FpRow} [row] the one that is shown
 * @property {number} number its step's number, which is the same in links and in the terminal
 * @property {number} phase from 1; 0 is the end of the step
 * @property {boolean} predicts
 * @property {boolean} showsEarlier whether the sequence diagram includes earlier steps
 * @property {boolean} isBasic whether epochs, transactions, watermarks and versions are left out
 * @property {number} level of the top heading
 * @property {Set<string>} opened
 * @property {Map<FpStep, string>} answers empty for a question that was only revealed
 * @property {Map<FpStep, string>} drafts answers that are not checked yet
 * @property {(change: Partial<FpView>) => void} go
 * @property {(variant: FpVariant, step: FpStep, answer: string) => void} answer
 */
/**
 * @typedef {{file?: string | number, variant?: string | (string | number)[], step?: number,
 *     phase?: number, predict?: boolean}} FpPlace a file or variant is a name, or a position from 1
 * @typedef {FpPlace & {header?: boolean, headingLevel?: number, isLive?: boolean, ownsPage?: boolean,
 *     isBasic?: boolean, onShow?: (view: FpView) => void,
 *     onAnswer?: (it: {variant: string, step: number, answer: string, isCorrect: boolean}) => void}} FpOptions
 */

Fencepost.mountRun = (() => {
  const {element, fill} = Fencepost.dom;
  const {phasesOf} = Fencepost.run;
  const {stepsIn} = Fencepost.rows;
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
      scenarios.find((it, i) => it.file === place.file || i + 1 === place.file) ??
      scenarios.find(failedIn) ??
      scenarios[0];
    const wanted = [place.variant].flat();
    const variants = scenario.variants.filter(
      (it, i) => wanted.includes(it.name) || wanted.includes(i + 1),
    );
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
      this.scenarios = Fencepost.run.read(
        options.isBasic ? objects.map(Fencepost.run.basicStep) : objects,
      );
      if (this.scenarios.length === 0) throw new Error('The report contains no scenario.');
      /** @type {FpView} */
      this.view = {
        ...resolve(this.scenarios, options),
        rows: [],
        showsEarlier: false,
        isBasic: Boolean(options.isBasic),
        level: options.headingLevel ?? 2,
        opened: new Set(),
        answers: new Map(),
        drafts: new Map(),
        go: this.go.bind(this),
        answer: this.answer.bind(this),
      };
      /** The step list is drawn around it. @type {FpRow | undefined} */
      this.anchor = undefined;
      this.head = element(options.ownsPage ? 'header.head' : 'div.head', {});
      this.story = element('div.story', {
        role: 'group',
        'aria-label': 'Steps',
        'data-key': 'story',
        wheel: event => event.deltaY < 0 && this.follow(false),
      });
      this.follows = false; // whether a live run shows each new step
      this.follower = element(
        'button',
        {
          'data-key': 'follow',
          click: () => (this.follows ? this.follow(false) : this.go({number: Infinity, phase: 0})),
        },
        'Follow newest',
      );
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
        input: event => this.go({row: this.view.rows[event.target.value], phase: 0}),
      });
      this.slow = input({type: 'checkbox', 'data-key': 'slow'});
      this.predict = input({
        type: 'checkbox',
        'data-key': 'predict',
        change: event => this.go({predicts: event.target.checked, answers: new Map()}),
      });
      this.root = element(
        'div.fp.viewer',
        {class: options.isBasic && 'basic', tabindex: -1, keydown: event => this.press(event)},
        this.head,
        element('div.panes', {}, this.story, element('div.stage', {}, this.drawBar(), this.moment)),
        this.said,
      );
      parent.replaceChildren(this.root);
      this.go({number: this.view.number});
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
          ? this.follower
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

    /**
     * @param {Partial<FpView>} change
     * @param {boolean} isArrival a live step, which moves nothing that the user reads or points at
     */
    go(change, isArrival = false) {
      const view = Object.assign(this.view, change);
      Fencepost.rows.update(view);
      if ('number' in change) view.row = Fencepost.rows.rowAt(view, view.number);
      view.number = stepsIn(view)[0]?.step ?? 0;
      if (!this.phases().includes(view.phase)) view.phase = 0;
      this.follow(this.isAtEnd());
      const movesStory = !isArrival || !this.story.matches(':hover');
      if (movesStory) this.anchor = view.row;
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
      this.root.classList.toggle('compares', view.variants.length > 1);
      this.predict.checked = view.predicts;
      if (!isArrival && ('number' in change || 'row' in change)) this.moment.scrollTop = 0;
      if (movesStory) this.scrollStory();
      const spoken = this.moment.querySelectorAll(
        '.title, legend, .verdict, .result, .explanation',
      );
      this.said.textContent = [this.where, ...spoken].map(it => it.textContent).join('. ');
      this.options.onShow?.(view);
    }

    drawSteps() {
      const {view} = this;
      const [here, last] = [view.row, view.rows.at(-1)].map(it =>
        stepsIn(view, it)[0]?.step,
      );
      fill(this.story, Fencepost.story.draw(view, this.anchor));
      this.where.textContent = view.row ? `Step ${here} of ${last}` : 'No steps';
      this.slider.max = String(Math.max(0, view.rows.length - 1));
      this.slider.value = String(view.row ? view.rows.indexOf(view.row) : 0);
      this.slider.setAttribute('aria-valuetext', `Step ${here}`);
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
      if (item && (item.left < box.left || item.right > box.right))
        this.story.scrollLeft += item.left - box.left - box.width / 2;
    }

    /** The phases of the current step to stop at, in order. */
    phases() {
      const count = Math.max(0, ...stepsIn(this.view).map(it => phasesOf(it).length));
      return [...Array.from({length: count > 1 ? count : 0}, (_, i) => i + 1), 0];
    }

    /**
     * Moving on from an open question reveals it first.
     * @param {number} by 1 or -1
     */
    move(by) {
      const {view} = this;
      const asked = stepsIn(view).filter(it => isAsked(view, it));
      if (by > 0 && asked.length > 0) {
        for (const step of asked) view.answers.set(step, '');
        return this.go({});
      }
      const phases = this.phases(),
        phase = phases[phases.indexOf(view.phase) + by];
      if ((this.slow.checked || view.phase > 0) && phase !== undefined && asked.length === 0)
        return this.go({phase});
      const row = view.row && view.rows[view.rows.indexOf(view.row) + by];
      if (row) this.go({row, phase: this.slow.checked && by > 0 ? 1 : 0});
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
      const [variant] = this.view.variants;
      for (const step of steps) {
        Fencepost.run.addStep(variant, step);
        this.view.scenario.rows.push(new Map([[variant, variant.steps[variant.steps.length - 1]]]));
      }
      if (this.follows) return this.go({number: Infinity}, true);
      Fencepost.rows.update(this.view);
      this.keepFocus(() => this.drawSteps());
    }

    /** @param {boolean} follows */
    follow(follows) {
      this.follows = follows;
      this.follower.setAttribute('aria-pressed', String(follows));
    }

    isAtEnd() {
      return this.view.row === this.view.rows.at(-1) && this.view.phase === 0;
    }

    /** Draws every step for printing. */
    drawAll() {
      const {view} = this;
      fill(
        this.moment,
        view.rows.map(row =>
          view.variants.map(it => Fencepost.moment.draw({...view, row, phase: 0}, it)),
        ),
      );
    }
  }

  /** @param {Element} parent @param {any[]} objects @param {FpOptions} options */
  const mountRun = (parent, objects, options = {}) => new Viewer(parent, objects, options);
  return mountRun;
})();
