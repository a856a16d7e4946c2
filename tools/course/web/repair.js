// A Repair exercise: edit the design until the search finds no counterexample.
/** @import { Ask, Attempt, Child } from "./types" */
import { answerFileButton } from "./answer_file.js";
import { button, download, element, list, notice } from "./dom.js";
import { Editor } from "./editor.js";
import { gradeSubmission } from "./marks.js";
import { findingList, showCounterexample, showRun } from "./results.js";
import { Runner } from "./runner.js";
import { followWork, markSolved, passedAnswer, reportWork } from "./storage.js";

/** @param {Attempt} attempt */
export function repairExercise({ name, exercise, signal }) {
  const runner = new Runner(signal);
  const explainer = new Runner(signal);
  const changed = notice(
    "neutral",
    "You have changed the design since it passed. ",
    "The answer that passed is kept, and earns your point. Check this one to replace it.",
  );
  changed.dataset.changed = "";
  const onRun = () => runner.start(check);
  const editor = new Editor({
    key: `repair/${name}`,
    original: exercise.starter,
    exercise: exercise.files,
    signal,
    onRun,
    onChange,
  });
  const restore = button("Restore the answer that passed", () => editor.reset(passedAnswer(name)));
  runner.judges(`repair/${name}`, () => editor.text);
  followWork(signal, offerRestore);
  onChange();

  function offerRestore() {
    restore.hidden = ["", editor.text].includes(passedAnswer(name));
  }

  function onChange() {
    offerRestore();
    runner.followSubject();
    if (editor.text === passedAnswer(name) && runner.output.querySelector("[data-changed]"))
      runner.show([], false);
    if (!runner.output.querySelector(".c-outdated ~ .c-good")) return;
    explainer.stop();
    runner.show([changed], false);
  }

  /** @param {Ask} ask @returns {Promise<Child[]>} */
  async function check(ask) {
    const text = editor.text;
    explainer.stop();
    const { passed, status, findings, counterexample } = await gradeSubmission(ask, name, { text });
    reportWork();
    if (status === "limit")
      return [
        notice("neutral", "No verdict: your lecturer has to review this.", findingList(findings)),
      ];
    if (!passed)
      return [
        notice("bad", "Not repaired yet.", findingList(findings)),
        ...(await showCounterexample(ask, counterexample)),
      ];
    markSolved(name, text);
    const solved = notice("good", "Solved: no schedule within the fault budget breaks your design.");
    if (!exercise.has_workers) return [solved];
    explainer.show([], false);
    explainer.start((ask) => explain(ask, text), { scrolls: false });
    return [
      solved,
      element("h2", {}, "What each line is for"),
      element(
        "p",
        {},
        "Each entry makes one change to one line, and searches again. “No harm” means that " +
          "this change alone loses and repeats nothing within the fault budget. Two such changes " +
          "together can still do harm. The order of the lines is not tested.",
      ),
      explainer.controls,
      explainer.output,
    ];
  }

  /** @param {Ask} ask @param {string} text */
  async function explain(ask, text) {
    const { purposes } = await ask("explain", { exercise: exercise.files, text });
    return [findingList(purposes) || element("p", {}, "No line is a safeguard.")];
  }

  return [
    element(
      "div",
      "c-card c-rules",
      element("h2", "c-eyebrow", "Rules"),
      list("ul", exercise.rules),
    ),
    editor.node,
    element("div", "c-toolbar", [
      button("Check", onRun, "c-primary"),
      button("Run in order", () =>
        runner.start((ask) => showRun(ask, editor.text, { header: false })),
      ),
      runner.controls,
      answerFileButton(() => download(`${name}.yaml`, editor.text)),
      button("Reset", () => editor.reset()),
      restore,
      editor.bringBack,
    ]),
    runner.output,
  ];
}
