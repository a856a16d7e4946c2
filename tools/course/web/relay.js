// A stage of the relay: break the program on the board, then repair it. The engine replays the
// moves after each change, and its search judges a repair.
/** @import { Ask, Attempt, Child, Language, RelayDraft, RelayPosition, RelayProgram, RelayStage } from "./types" */
import { answerFileButton } from "./answer_file.js";
import { button, download, element, fill, folded, list, notice } from "./dom.js";
import { markdown } from "./markdown.js";
import { gradeSubmission } from "./marks.js";
import { keepsState, relayLines } from "./relay_code.js";
import { linePalette, relayListing } from "./relay_listing.js";
import { readerLine } from "./relay_kafka.js";
import { runnableRelay } from "./relay_program.js";
import { relayNodes } from "./relay_scene.js";
import { relayHarm, relayMoveWords, relaySituation } from "./relay_words.js";
import { Runner } from "./runner.js";
import { followWork, markSolved, passedAnswer, reportWork, Saved } from "./storage.js";

const replayPauseMs = 700;

/** That submission, or the starter. @param {string} text @param {RelayStage} stage @returns {RelayDraft} */
function relayDraft(text, { stage, starter }) {
  try {
    /** @type {RelayDraft} */
    const { schedule, settings, lines } = JSON.parse(text);
    if (lines.includes("poll") && lines.every((it) => Object.hasOwn(relayLines, it)))
      return { stage, schedule: [...schedule], settings: { ...settings }, lines };
  } catch {
    // Nothing is saved yet.
  }
  return { stage, schedule: [], ...starter };
}

/** @param {string} label @param {boolean} isPressed @param {() => void} action */
function toggle(label, isPressed, action) {
  const node = button(label, action, "c-toggle");
  node.setAttribute("aria-pressed", String(isPressed));
  node.dataset.control = label;
  return node;
}

class RelayBoard {
  #head = element("div", "c-relay-head");
  #code = element("div");
  #scene = element("div");
  #actions = element("span", "c-moves");
  #history = element("div");
  /** The moves on the board. The draft keeps those that broke the starter. @type {string[]} */
  #schedule = [];
  /** @type {RelayPosition | undefined} */
  #position;
  #attempt;
  #stage;
  #saved;
  #isRepairing = false;
  #restore = button("Restore the answer that passed", () => {
    this.#keep(this.#passed);
    this.#enter(true);
  });
  #runner;

  /** @param {Attempt} attempt @param {RelayStage} stage */
  constructor(attempt, stage) {
    this.#attempt = attempt;
    this.#stage = stage;
    const { name, signal } = attempt;
    this.#saved = {
      draft: new Saved(`repair/${name}`, "", signal, () => this.#showSaved()),
      moves: new Saved(`moves/${name}`, /** @type {string[]} */ ([]), signal, () => this.#showSaved()),
      language: new Saved("language", "", signal, () => this.#draw()),
    };
    this.#runner = new Runner(attempt.signal);
    this.node = element("div", { class: "c-relay", "data-stage": attempt.name }, [
      this.#head,
      element("div", "c-relay-play", [
        this.#code,
        element("div", {}, this.#scene, this.#runner.output),
      ]),
      element("div", "c-toolbar", this.#actions, this.#restore, this.#runner.controls),
      folded("The moves so far", this.#history),
    ]);
    followWork(signal, () => this.#offerRestore());
    this.#showSaved();
  }

  #showSaved() {
    this.#isRepairing = this.#draft.schedule.length > 0;
    this.#draw();
    this.#replay(this.#isRepairing ? [] : this.#saved.moves.value, false);
  }

  get #draft() {
    return relayDraft(this.#saved.draft.value, this.#stage);
  }

  get #passed() {
    return relayDraft(passedAnswer(this.#attempt.name), this.#stage);
  }

  #offerRestore() {
    const passed = this.#passed;
    this.#restore.hidden =
      !passed.schedule.length || JSON.stringify(passed) === JSON.stringify(this.#draft);
  }

  /** @returns {RelayProgram} */
  get #program() {
    return this.#isRepairing ? this.#draft : this.#stage.starter;
  }

  /** @returns {Language} */
  get #language() {
    return String(this.#saved.language.value) === "Python" ? "Python" : "Java";
  }

  /** @param {Partial<RelayDraft>} change */
  #keep(change) {
    this.#saved.draft.value = JSON.stringify({ ...this.#draft, ...change });
  }

  /** @param {Ask} ask @param {string[]} schedule */
  async #show(ask, schedule) {
    const text = JSON.stringify(this.#program);
    const exercise = this.#attempt.exercise.files;
    const response = await ask("step", { exercise, text, schedule });
    // A program that cannot run gets only errors.
    const position = /** @type {RelayPosition} */ (
      /** @type {unknown} */ (response.ok ? response : { ...response, history: [], choices: [] })
    );
    this.#schedule = position.history.map((it) => it.id);
    this.#position = position;
    this.#draw();
    return position;
  }

  /** @param {string[]} schedule */
  #play(schedule) {
    if (!this.#isRepairing) this.#saved.moves.value = schedule;
    this.#replay(schedule, true);
  }

  /** @param {string[]} schedule @param {boolean} isMove Whether the student has just acted here. */
  #replay(schedule, isMove) {
    this.#runner.start(async (ask) => this.#outcome(await this.#show(ask, schedule)), {
      scrolls: schedule.length > 0 && isMove, // an edit must not move the code away
      describe: () =>
        this.#position && isMove ? relaySituation(this.#position, this.#language) : "",
    });
  }

  /** @param {RelayPosition} position @returns {Child[]} */
  #outcome(position) {
    const { errors, harm, choices } = position;
    if (errors.length) return [notice("neutral", "This cannot run yet. ", errors[0].message)];
    if (choices.length) return [];
    if (!harm) return [notice("neutral", "The relay survived. ", "Undo, and try another way.")];
    if (this.#isRepairing) return [notice("bad", relayHarm(position))];
    if (!position.reaches_goal) {
      const advice = "That is a bug too, but the task asks for another. Undo, and try again.";
      return [notice("neutral", `${relayHarm(position)} `, advice)];
    }
    this.#keep({ schedule: this.#schedule });
    reportWork();
    this.#draw();
    const next = button("Now repair it", () => this.#enter(true), "c-primary");
    return [notice("good", `You broke it. ${relayHarm(position)} `, next)];
  }

  /** @param {boolean} isRepairing */
  #enter(isRepairing) {
    this.#isRepairing = isRepairing;
    this.#play([]);
  }

  /** @param {Ask} ask @returns {Promise<Child[]>} */
  async #check(ask) {
    const text = JSON.stringify(this.#draft);
    const { name } = this.#attempt;
    const verdict = await gradeSubmission(ask, name, { text });
    reportWork();
    if (verdict.passed) {
      markSolved(name, text);
      return [notice("good", "Solved: no schedule with this stage's faults breaks your relay.")];
    }
    const moves = verdict.counterexample?.schedule;
    if (!moves) return [notice("bad", "Not repaired yet. ", verdict.findings.at(-1)?.message)];
    this.#runner.show([notice("bad", "Watch the schedule that breaks it.")], true);
    const isAnimated = !matchMedia("(prefers-reduced-motion: reduce)").matches;
    for (let count = 0; isAnimated && count < moves.length; ++count) {
      await this.#show(ask, moves.slice(0, count));
      await new Promise((done) => setTimeout(done, replayPauseMs));
    }
    const harm = relayHarm(await this.#show(ask, moves));
    return [notice("bad", `Not repaired yet. ${harm} `, "Undo steps back through this schedule.")];
  }

  #drawHead() {
    const repair = toggle("2. Repair", this.#isRepairing, () => {
      if (this.#draft.schedule.length) this.#enter(true);
    });
    repair.setAttribute("aria-disabled", String(!this.#draft.schedule.length));
    const languages = ["Java", "Python"].map((it) =>
      toggle(it, it === this.#language, () => {
        this.#saved.language.value = it;
        this.#draw();
      }),
    );
    const rewinds = [
      button("Undo", () => this.#play(this.#schedule.slice(0, -1))),
      button("Start again", () => this.#play([])),
    ];
    for (const [index, it] of rewinds.entries()) it.dataset.control = `rewind ${index}`;
    fill(this.#head, [
      element(
        "span",
        "c-moves",
        toggle("1. Break", !this.#isRepairing, () => this.#enter(false)),
        repair,
      ),
      element("span", "c-moves", rewinds),
      element("span", "c-moves", languages),
      markdown(this.#isRepairing ? this.#stage.repair : this.#attempt.exercise.task),
    ]);
  }

  #drawCode() {
    /** @param {RelayProgram} program */
    const change = ({ settings, lines }) => {
      this.#keep({ settings, lines });
      this.#draw();
      this.#play([]);
    };
    const editing = this.#isRepairing ? { stage: this.#stage, change } : undefined;
    const check = button(
      "Check my repair",
      () => this.#runner.start((ask) => this.#check(ask)),
      "c-primary",
    );
    check.dataset.control = "check";
    fill(this.#code, [
      relayListing(this.#program, this.#language, this.#position?.choices ?? [], editing),
      editing && check,
      editing && linePalette(this.#program, this.#language, editing),
    ]);
  }

  #drawActions() {
    const { name } = this.#attempt;
    const { file, text } = runnableRelay(this.#program, this.#language);
    const actions = [
      button(`Download ${file}`, () => download(file, text)),
      answerFileButton(() => download(`${name}.yaml`, JSON.stringify(this.#draft))),
    ];
    for (const [index, it] of actions.entries()) if (it) it.dataset.control = `action ${index}`;
    fill(this.#actions, actions);
  }

  #draw() {
    const focused = document.activeElement;
    const hadFocus = this.node.contains(focused);
    const place = focused?.closest(".c-node")?.getAttribute("aria-label");
    this.#drawHead();
    this.#drawCode();
    this.#drawActions();
    this.#offerRestore();
    const position = this.#position;
    if (position) {
      const play = (/** @type {string} */ id) => {
        if (!this.#runner.isBusy) this.#play([...this.#schedule, id]);
      };
      const output = keepsState(this.#program) ? "state" : "out";
      const words = position.history.map(relayMoveWords);
      const scene = () => [relayNodes(position, output, play), readerLine(position, output)];
      fill(this.#scene, position.ok ? scene() : []);
      fill(this.#history, list("ol", words, "c-history") || "No moves yet.");
    }
    if (hadFocus && !focused?.matches(".c-running *, summary")) this.#refocus(focused, place);
  }

  /** Drawing replaces every control. @param {Element | null} old @param {string | null} [place] */
  #refocus(old, place) {
    const control = old?.getAttribute("data-control");
    const selectors = [
      `[data-control="${control}"]`,
      `[data-control="${control?.replace("add ", "up ")}"]`,
      `.c-node[aria-label="${place}"] button`,
      place ? ".c-node button" : "[data-control=check]",
      '[data-control="2. Repair"]',
    ];
    const next = selectors.map((it) => this.node.querySelector(it)).find(Boolean);
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }
}

/** @param {Attempt} attempt */
export function relayExercise(attempt) {
  const { relay } = attempt.exercise;
  return relay ? [new RelayBoard(attempt, relay).node] : [];
}
