// A Break exercise: the student is the scheduler. The engine replays the moves after each change.
/** @import { Ask, Attempt, Move, Position } from "./types" */
import { button, download, element, fill, folded, globals, list, notice } from "./dom.js";
import { findingList, showRun } from "./results.js";
import { Runner } from "./runner.js";
import { load, markSolved, save } from "./storage.js";

/** The step itself is highlighted above these buttons. @type {Record<string, string>} */
const moveLabels = {
  step: "Run step",
  hold: "Delay the request",
  hold_markers: "Delay the markers",
  lose_reply: "Lose the response",
};

/** @param {Position["history"][number]} move */
function playedMove({ id, text, outcome, values }) {
  const isError = outcome !== null && outcome !== "NONE";
  const result = isError ? outcome : values || (outcome && "OK");
  return [
    id ? text : `Setup: ${text}`,
    result && element("span", isError ? "c-refused" : "c-quiet", ` → ${result}`),
  ];
}

class Scheduler {
  #board = element("div", "c-board");
  #budget = element("span", "c-quiet");
  #lastMove = element("p", { role: "status", class: "c-last-move" });
  #details = element("div", "c-columns");
  #undo = button("Undo", () => this.play(this.#schedule.slice(0, -1)));
  /** @type {string[]} */
  #schedule = [];
  /** @type {Position | undefined} */
  #position;
  #attempt;
  #runner;

  /** @param {Attempt} attempt */
  constructor(attempt) {
    this.#attempt = attempt;
    this.#runner = new Runner(attempt.signal);
    const { name, exercise } = attempt;
    this.nodes = [
      element(
        "p",
        {},
        "Make a property fail: ",
        element("code", {}, exercise.properties.join(", ")),
      ),
      this.#board,
      this.#lastMove,
      element("div", "c-toolbar", [
        this.#undo,
        button("Start again", () => this.play([])),
        this.#budget,
        this.#runner.controls,
        button("Download submission", () =>
          download(name, this.#position?.submission ?? exercise.starter),
        ),
      ]),
      this.#runner.output,
      this.#details,
      folded("The scenario file", element("pre", "c-code", exercise.scenario)),
    ];
  }

  /** @param {string[]} schedule */
  play(schedule) {
    this.#runner.start(async (ask) => {
      const position = await ask("step", { exercise: this.#attempt.exercise.files, schedule });
      if (!position.history)
        return [notice("bad", "This exercise cannot be played.", findingList(position.errors))];
      // The engine drops saved moves that an edit of the exercise has made impossible.
      this.#schedule = position.history.map((it) => it.id).filter(Boolean);
      save(`schedule/${this.#attempt.name}`, this.#schedule);
      this.#drawBoard(position);
      this.#drawDetails(position);
      this.#position = position;
      return this.#outcome(ask, position);
    });
  }

  /** @param {Ask} ask @param {Position} position */
  async #outcome(ask, { counterexample, finished }) {
    if (!counterexample)
      return [finished && notice("neutral", "The design survived. Undo, and try another order.")];
    markSolved(this.#attempt.name);
    return [
      notice(
        "good",
        `Solved: you broke ${counterexample.property}.`,
        element("p", {}, counterexample.why),
      ),
      folded(
        "Step through your schedule",
        await showRun(ask, counterexample.scenario, { header: false }),
      ),
    ];
  }

  /** @param {Move[]} moves */
  #moveButtons(moves) {
    const buttons = moves.map(({ id, kind, text, actor, is_fault }) => {
      const isOnlyOne = moves.filter((it) => it.kind === kind).length === 1;
      const label =
        (actor && isOnlyOne && moveLabels[kind]) || text.replace(/^.*, but /, "Run, but ");
      const node = button(
        label,
        () => this.play([...this.#schedule, id]),
        is_fault ? "c-fault" : "c-primary",
      );
      node.dataset.move = id;
      node.title = text;
      return node;
    });
    return element("div", "c-moves", buttons);
  }

  /** @param {Position} position */
  #drawBoard({ actors, choices }) {
    const focused = [...this.#board.children].findIndex((it) =>
      it.contains(document.activeElement),
    );
    const cards = [...actors, { name: "", steps: [] }].map(({ name, steps }) => {
      const moves = choices.filter((it) => it.actor === name);
      if (!steps.length && !moves.length) return null;
      const title = name || "Cluster and network";
      const rows = steps.map(({ text, status }) =>
        element("li", `c-${status}`, element("span", "c-unseen", `${status}: `), text),
      );
      return element(
        "div",
        { class: name ? "c-card" : "c-card c-world", role: "group", "aria-label": title },
        [
          element("h2", {}, title),
          name && element("ol", "c-steps", rows),
          this.#moveButtons(moves),
        ],
      );
    });
    fill(this.#board, cards);
    if (focused < 0) return;
    const next =
      this.#board.children[focused]?.querySelector("button") ?? this.#board.querySelector("button");
    (next ?? this.#undo).focus({ preventScroll: true });
  }

  /** @param {Position} position */
  #drawDetails({ budget, history, state }) {
    const last = history.at(-1);
    this.#undo.setAttribute("aria-disabled", String(!this.#schedule.length));
    fill(this.#lastMove, last?.id ? playedMove(last) : "Choose who moves first.");
    fill(this.#budget, budget.map((it) => `${it.name}: ${it.limit - it.used} left`).join(" · "));
    const picture = globals.Fencepost.drawState(state, this.#position?.state, { headingLevel: 3 });
    fill(this.#details, [
      element("div", {}, element("h2", "c-eyebrow", "The cluster now"), picture),
      element(
        "div",
        {},
        element("h2", "c-eyebrow", "Your schedule"),
        list("ol", history.map(playedMove), "c-history"),
      ),
    ]);
  }
}

/** @param {Attempt} attempt */
export function breakExercise(attempt) {
  const scheduler = new Scheduler(attempt);
  scheduler.play(load(`schedule/${attempt.name}`, []));
  return scheduler.nodes;
}
