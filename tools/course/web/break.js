// A Break exercise: the student is the scheduler. The engine replays the moves after each change.
/** @import { Ask, Attempt, Move, PlayedMove, Position } from "./types" */
import { answerFileButton } from "./answer_file.js";
import { crashTimelines } from "./crash_timeline.js";
import { button, download, element, fill, folded, globals, list, notice } from "./dom.js";
import { moveWords, stepWords } from "./move_words.js";
import { findingList, showRun } from "./results.js";
import { Runner } from "./runner.js";
import { markSolved, Saved } from "./storage.js";
import { withoutTuning } from "./tuning.js";

/** The step itself is highlighted above these buttons. @type {Record<string, string>} */
const moveLabels = {
  step: "Run step",
  hold: "Delay the request",
  hold_markers: "Delay the markers",
  lose_reply: "Lose the response",
  actor_crash: "Run step, then crash",
};

/** @param {PlayedMove} move */
function playedMove(move) {
  const { id, outcome, values } = move;
  const isError = outcome !== null && outcome !== "NONE";
  const error = outcome === "UNKNOWN_OUTCOME" ? "no response" : outcome;
  const fields = values.slice(1, -1).replace(/\w+:/g, (it) => it.replaceAll("_", " "));
  const result = isError
    ? error
    : (move.step?.verb !== "end_txn" && fields) || (outcome && "success");
  return [
    id ? moveWords(move) : `Setup: ${moveWords(move)}`,
    result && element("span", isError ? "c-refused" : "c-quiet", ` → ${result}`),
  ];
}

/**
 * An actor's steps. After an error in its transaction, it aborts where its step says to commit.
 * @param {Position["actors"][number]} actor
 * @param {Position} position
 */
function stepRows({ name, steps }, { choices, history }) {
  return steps.map((it) => {
    const isOnlyOne = steps.filter(({ step }) => step.verb === it.step.verb).length === 1;
    /** @param {Move | PlayedMove} move */
    const isIt = (move) => isOnlyOne && move.actor === name && move.step?.verb === it.step.verb;
    const played = history.filter(isIt).at(-1);
    const hasFailed = (played?.outcome ?? "NONE") !== "NONE";
    return element(
      "li",
      { class: `c-${it.status}${hasFailed ? " c-failed" : ""}`, title: it.text },
      element("span", "c-unseen", `${hasFailed ? "failed" : it.status}: `),
      stepWords(choices.find(isIt) ?? played ?? it),
    );
  });
}

class Scheduler {
  #board = element("div", "c-board");
  #budget = element("span", "c-quiet");
  #lastMove = element("p", { role: "status", class: "c-last-move" });
  #cluster = element("div");
  #history = element("div");
  #undo = button("Undo", () => this.play(this.#schedule.slice(0, -1)));
  /** @type {string[]} */
  #schedule = [];
  /** @type {Position | undefined} */
  #position;
  #attempt;
  #runner;
  #saved;

  /** @param {Attempt} attempt */
  constructor(attempt) {
    this.#attempt = attempt;
    this.#runner = new Runner(attempt.signal);
    const { name, exercise, signal } = attempt;
    this.#saved = new Saved(`schedule/${name}`, /** @type {string[]} */ ([]), signal, () =>
      this.showSaved(),
    );
    this.nodes = [
      element("div", "c-toolbar c-play-bar", [
        this.#undo,
        button("Start again", () => this.play([])),
        this.#budget,
        this.#runner.controls,
        answerFileButton(() =>
          download(`${name}.yaml`, this.#position?.submission ?? exercise.starter),
        ),
      ]),
      this.#runner.output,
      element("div", "c-play", [
        element("div", {}, this.#board, element("h2", {}, "Your schedule"), this.#history),
        element("div", {}, element("h2", {}, "The cluster now"), this.#lastMove, this.#cluster),
      ]),
      folded(
        "The scenario file",
        element(
          "p",
          {},
          "The grader checks: ",
          element("code", {}, exercise.properties.join(", ")),
        ),
        element("pre", "c-code", withoutTuning(exercise.scenario)),
      ),
    ];
  }

  /** @param {string[]} schedule */
  play(schedule) {
    this.#saved.value = schedule;
    this.showSaved();
  }

  showSaved() {
    const schedule = this.#saved.value;
    this.#runner.start(async (ask) => {
      const position = await ask("step", { exercise: this.#attempt.exercise.files, schedule });
      if (!position.history)
        return [notice("bad", "This exercise cannot be played.", findingList(position.errors))];
      // The engine drops saved moves that an edit of the exercise has made impossible.
      this.#schedule = position.history.map((it) => it.id).filter(Boolean);
      this.#drawBoard(position);
      this.#drawDetails(position);
      this.#position = position;
      return this.#outcome(ask, position);
    });
  }

  /** @param {Ask} ask @param {Position} position */
  async #outcome(ask, { counterexample, finished, submission }) {
    if (!counterexample)
      return [finished && notice("neutral", "The design survived. Undo, and try another order.")];
    markSolved(this.#attempt.name, submission);
    return [
      notice(
        "good",
        `Solved: you broke the property “${counterexample.property.replaceAll("_", " ")}”.`,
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
    /** @param {Move} move */
    const play = (move) => {
      if (!this.#runner.isBusy) this.play([...this.#schedule, move.id]);
    };
    const buttons = moves
      .filter((it) => it.kind !== "crash")
      .map((move) => {
        const label = (move.actor && moveLabels[move.kind]) || moveWords(move);
        const node = button(label, () => play(move), move.is_fault ? "c-fault" : "c-primary");
        node.dataset.move = move.id;
        node.title = moveWords(move);
        return node;
      });
    return [element("div", "c-moves", buttons), ...crashTimelines(moves, play)];
  }

  /** @param {Position} position */
  #drawBoard(position) {
    const { actors, choices } = position;
    const focused = [...this.#board.children].findIndex((it) =>
      it.contains(document.activeElement),
    );
    const cards = [...actors, { name: "", steps: [] }].map(({ name, steps }) => {
      const moves = choices.filter((it) => it.actor === name);
      if (!steps.length && !moves.length) return null;
      const title = name || "Cluster and network";
      return element(
        "div",
        { class: name ? "c-card" : "c-card c-world", role: "group", "aria-label": title },
        [
          element("h2", {}, title),
          name && element("ol", "c-steps", stepRows({ name, steps }, position)),
          ...this.#moveButtons(moves),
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
    fill(
      this.#lastMove,
      last?.id ? ["Last move: ", ...playedMove(last)] : "Choose the first move.",
    );
    fill(this.#budget, budget.map((it) => `${it.name}: ${it.limit - it.used} left`).join(" · "));
    const showsFlush = /unsynced/.test(this.#attempt.exercise.scenario);
    const options = { headingLevel: 3, showsFlush };
    fill(this.#cluster, globals.Fencepost.drawState(state, this.#position?.state, options));
    fill(this.#history, list("ol", history.map(playedMove), "c-history") || "No moves yet.");
  }
}

/** @param {Attempt} attempt */
export function breakExercise(attempt) {
  const scheduler = new Scheduler(attempt);
  scheduler.showSaved();
  return scheduler.nodes;
}
