// A Markdown page. A paragraph that is only a link to a scenario becomes an experiment, and
// one to a stage of the relay becomes its board.
/** @import { Page } from "./types" */
import { chapterOf, chapters, content, exampleAddress, exercisesOf, pages } from "./content.js";
import { button, element, folded } from "./dom.js";
import { exerciseLabel, exerciseTiles, hintFolds, solvedNote } from "./exercises.js";
import { labExercises } from "./lab.js";
import { labLinkForm } from "./lab_page.js";
import { markdown } from "./markdown.js";
import { backToLabTile, labTile, pager, tile } from "./navigation.js";
import { relayExercise } from "./relay.js";
import { showRun } from "./results.js";
import { Runner } from "./runner.js";
import { followWork, isSolved } from "./storage.js";

/** @param {string} name @param {string | null} title @param {AbortSignal} signal @param {boolean} isBasic */
function experiment(name, title, signal, isBasic) {
  const runner = new Runner(signal);
  /** @param {boolean} predict */
  async function run(predict) {
    await runner.start((ask) =>
      showRun(ask, content.scenarios[name], { predict, isBasic, header: false, headingLevel: 3 }),
    );
    // The paragraph before an experiment says what to look at.
    (node.previousElementSibling?.closest("p") ?? node).scrollIntoView();
    // So that the arrow keys and a presenter's clicker work at once.
    node.querySelector(".c-viewer")?.querySelector("div")?.focus({ preventScroll: true });
  }
  const toolbar = element("div", "c-toolbar", [
    element("h3", {}, title),
    button("Run", () => run(false), "c-primary"),
    button("Predict first", () => run(true)),
    runner.controls,
    element("a", { href: exampleAddress(name) }, "Open in the playground"),
  ]);
  const node = element("div", "c-card c-experiment", toolbar, runner.output);
  return node;
}

/** Leads to the lab's first unsolved exercise from this chapter on. @param {Page} page @param {AbortSignal} signal */
function labNeighbours(page, signal) {
  const node = pager();
  const draw = () => {
    const lab = labExercises();
    const start = Math.max(lab.map(chapterOf).indexOf(page), 0);
    node.replaceChildren(backToLabTile(), labTile(lab.slice(start).find((it) => !isSolved(it))));
  };
  followWork(signal, draw);
  return node;
}

/** @param {Page} page */
function neighbours(page) {
  const order = ["introduction", ...chapters.map((it) => it.id), "final-assignment"];
  const index = order.indexOf(page.id);
  const [previous, next] = [-1, 1].map((step) => pages.find((it) => it.id === order[index + step]));
  if (index < 0) return null;
  return pager(
    previous && tile(`#/${previous.id}`, "Previous", previous.title),
    next && tile(`#/${next.id}`, "Next", next.title),
  );
}

/** @param {Page} page @param {AbortSignal} signal */
export function chapterPage(page, signal) {
  const body = markdown(content.pages[page.path], page.path);
  for (const link of body.querySelectorAll("a")) {
    const parent = link.parentElement;
    if (parent?.tagName !== "P" || parent.childNodes.length !== 1) continue;
    const { scenario, exerciseName: name = "" } = link.dataset;
    const exercise = content.exercises[name];
    if (scenario) parent.replaceWith(experiment(scenario, link.textContent, signal, page.number === 1));
    else if (exercise?.relay)
      parent.replaceWith(
        solvedNote(name, signal),
        labExercises().length ? element("p", "c-eyebrow", exerciseLabel(name)) : "",
        ...relayExercise({ name, exercise, signal }),
        ...hintFolds(exercise.hints),
      );
  }
  if (page.number) {
    const questions = element("h3", {}, "Questions to discuss");
    body
      .querySelector("[data-section=exercises]")
      ?.after(exerciseTiles(exercisesOf(page), signal), questions);
  } else if (page.id === "introduction") {
    const tiles = chapters.map((it) =>
      tile(`#/${it.id}`, `Chapter ${it.number}`, it.title, it.summary),
    );
    body.querySelector("[data-section=chapters] + p")?.after(element("div", "c-tiles", tiles));
  } else if (page.id === "teaching") {
    body.querySelector("[data-section=the-link-for-your-class] + p")?.after(labLinkForm());
  }
  const answers = content.answers[page.path];
  if (answers) body.append(folded("Reference answers", markdown(answers, page.path)));
  return [
    page.number > 0 && element("p", "c-eyebrow", `Chapter ${page.number}`),
    body,
    labExercises().length ? labNeighbours(page, signal) : neighbours(page),
  ];
}
