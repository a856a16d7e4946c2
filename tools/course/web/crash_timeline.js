// What happens inside an actor's next step, as a timeline on which the student places a crash.
/** @import { Crash, Move } from "./types" */
import { element, folded } from "./dom.js";
import { crashWords, cutStage, cutWords } from "./move_words.js";

/** @param {(Move & {crash: Crash})[]} moves @param {(move: Move) => void} play */
function timelineOf(moves, play) {
  const brokers = new Set(moves.map((it) => it.crash.broker));
  const stages = moves.map((it) => cutStage(it.crash));
  const rows = moves.map((move, index) => {
    const { crash, actor, id } = move;
    const node = element(
      "button",
      { type: "button", class: "c-cut", "data-move": id },
      cutWords(crash, actor),
      brokers.size > 1 && ` (broker ${crash.broker})`,
      element("span", "c-cut-here", crash.loses_unsynced ? " power fails" : " crash"),
    );
    node.addEventListener("click", () => play(move));
    const stage = stages[index] !== stages[index - 1] && stages[index];
    return element("li", {}, element("span", "c-eyebrow", stage), node);
  });
  const who = brokers.size > 1 ? "its broker" : `broker ${moves[0].crash.broker}`;
  return {
    title: `Or click the last event before ${who} ${crashWords(moves[0].crash)}:`,
    node: element("ol", "c-timeline", rows),
  };
}

/** One timeline for each kind of crash. @param {Move[]} moves @param {(move: Move) => void} play */
export function crashTimelines(moves, play) {
  const cuts = moves.flatMap(({ crash, ...move }) => (crash?.point ? [{ ...move, crash }] : []));
  return [false, true]
    .map((loses) => cuts.filter((it) => it.crash.loses_unsynced === loses))
    .filter((it) => it.length > 0)
    .map((it) => timelineOf(it, play))
    .map(({ title, node }, index) =>
      index ? folded(title, node) : element("div", {}, element("p", "c-cut-title", title), node),
    );
}
