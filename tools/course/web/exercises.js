// The list of exercises, and the page around each one.
import { breakExercise } from "./break.js";
import {
  chapterOf,
  chapters,
  content,
  exerciseAddress,
  exercisesOf,
  kindNames,
} from "./content.js";
import { element, fill, folded } from "./dom.js";
import { isOutsideLab, labExercises } from "./lab.js";
import { markdown } from "./markdown.js";
import { backToLabTile, labTile, pager, tile } from "./navigation.js";
import { predictExercise } from "./predict.js";
import { relayExercise } from "./relay.js";
import { repairExercise } from "./repair.js";
import { followWork, isSolved } from "./storage.js";
import { withoutTuning } from "./tuning.js";

/** @param {string} name */
export function exerciseLabel(name) {
  const { kind, minutes, score_max } = content.exercises[name];
  const lab = labExercises();
  const label = `${kindNames[kind]} · about ${minutes} min`;
  if (!lab.length) return label;
  if (isOutsideLab(name)) return `Not marked in your lab · ${label}`;
  const points = `${score_max} ${score_max === 1 ? "point" : "points"}`;
  return `Lab exercise ${lab.indexOf(name) + 1} of ${lab.length} · ${points} · ${label}`;
}

/** @param {string} name */
function exercisePager(name) {
  const chapter = chapterOf(name);
  const lab = labExercises();
  if (lab.length)
    return pager(
      chapter && tile(`#/${chapter.id}`, "Read the chapter", chapter.title),
      isOutsideLab(name) ? backToLabTile() : labTile(lab[lab.indexOf(name) + 1]),
    );
  const siblings = exercisesOf(chapter);
  const next = siblings[siblings.indexOf(name) + 1];
  return pager(
    tile(
      chapter ? `#/${chapter.id}?section=exercises` : "#/exercises",
      "Back to",
      chapter?.title ?? "All exercises",
    ),
    next && tile(exerciseAddress(next), "Next exercise", content.exercises[next].title),
  );
}

/** Empty until the exercise is solved. @param {"p" | "span"} tag @param {string} name @param {string} text @param {AbortSignal} signal */
function solvedMark(tag, name, text, signal) {
  const node = element(tag, "c-solved");
  followWork(signal, () => {
    node.hidden = !isSolved(name);
    fill(node, !node.hidden && text);
  });
  return node;
}

/** @param {string} name @param {AbortSignal} signal */
export function solvedNote(name, signal) {
  const text = "✓ Solved. Your work keeps the answer that passed, whatever you try now.";
  return solvedMark("p", name, text, signal);
}

/** @param {string[]} names @param {AbortSignal} signal */
export function exerciseTiles(names, signal) {
  const tiles = names.map((name) => {
    const solved = solvedMark("span", name, "✓ Solved", signal);
    const { title } = content.exercises[name];
    const node = tile(exerciseAddress(name), exerciseLabel(name), title, solved);
    node.dataset.exercise = name;
    return node;
  });
  return element("div", "c-tiles", tiles);
}

/** @param {string[]} hints */
export function hintFolds(hints) {
  return hints.map((hint, index) => folded(`Hint ${index + 1}`, markdown(hint)));
}

/** @param {AbortSignal} signal */
export function exerciseListPage(signal) {
  const sections = [undefined, ...chapters].flatMap((chapter) => {
    const names = exercisesOf(chapter);
    const title = chapter ? `${chapter.number}. ${chapter.title}` : "Additional exercises";
    return names.length ? [element("h2", {}, title), exerciseTiles(names, signal)] : [];
  });
  return [element("div", "c-prose", element("h1", {}, "All exercises"), sections)];
}

/** @param {string} name @param {AbortSignal} signal */
export function exercisePage(name, signal) {
  if (!Object.hasOwn(content.exercises, name)) throw new Error(`There is no exercise "${name}".`);
  const exercise = content.exercises[name];
  const { title, task, kind, hints, solution, explanation } = exercise;
  const workspace = {
    relay: relayExercise,
    predict: predictExercise,
    break: breakExercise,
    repair: repairExercise,
  }[kind];
  const answer = [
    explanation && markdown(explanation),
    solution && element("pre", "c-code", withoutTuning(solution)),
  ];
  return [
    element("p", "c-eyebrow", exerciseLabel(name)),
    element("h1", {}, title),
    solvedNote(name, signal),
    kind !== "relay" && markdown(task),
    ...workspace({ name, exercise, signal }),
    ...hintFolds(hints),
    answer.some(Boolean) && folded("Reference answer", answer),
    exercisePager(name),
  ];
}
