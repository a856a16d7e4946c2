// A Predict exercise: read the scenario, answer the questions, then watch the run.
/** @import { Ask, Attempt, Question } from "./types" */
import { answerFileButton } from "./answer_file.js";
import { download, element, fill, folded, notice } from "./dom.js";
import { markdown } from "./markdown.js";
import { gradeSubmission } from "./marks.js";
import { findingList, showRun } from "./results.js";
import { Runner } from "./runner.js";
import { markSolved, reportWork, Saved } from "./storage.js";
import { tuningLines } from "./tuning.js";

/** @type {Record<string, string>} */
const answerFormats = {
  number: "A number",
  list: "A list with commas, such as k1=v1, k2=v2 for records, or [] for nothing",
  map: "Pairs such as k: v, or {} for nothing",
};

/** @param {Question} question @param {number} index */
function questionField(question, index) {
  const name = `answer-${index}`;
  const choices =
    question.shape === "boolean" && !question.choices.length ? ["true", "false"] : question.choices;
  const inputs = choices.map((value) =>
    element("label", "c-choice", element("input", { type: "radio", name, value }), value),
  );
  if (!inputs.length) {
    const input = element("input", { name, autocomplete: "off", spellcheck: "false" });
    inputs.push(element("label", "c-quiet", answerFormats[question.shape] ?? "Your answer", input));
  }
  const place = `Question ${index + 1} · step ${question.step}${question.variant && ` · ${question.variant}`}`;
  const legend = element("legend", {}, element("span", "c-eyebrow", place), markdown(question.ask));
  const feedback = element("div");
  const node = element("fieldset", "c-card", legend, inputs, feedback);
  /** @param {string} answer */
  const show = (answer) => {
    for (const it of node.querySelectorAll("input"))
      if (it.type === "radio") it.checked = it.value === answer;
      else if (it.value !== answer) it.value = answer;
  };
  return { id: question.id, name, node, feedback, show };
}

/** The number of the step that starts in each line. @param {string[]} lines @param {Question[]} questions */
function stepNumbers(lines, questions) {
  const first = lines.findIndex((it) => it.startsWith("steps:"));
  const starts = lines.flatMap((it, index) => (index > first && /^\s*- /.test(it) ? [index] : []));
  // With blocks or nested lists, counting dashes is wrong, and only the questions' steps are known.
  const isFlat = questions.every((it) => starts[it.step - 1] === it.line - 1);
  return new Map(
    isFlat
      ? starts.map((it, index) => [it, index + 1])
      : questions.map((it) => [it.line - 1, it.step]),
  );
}

/** @param {string} text @param {Question[]} questions Their steps are highlighted. */
function scenarioListing(text, questions) {
  const asked = new Set(questions.map((it) => it.line - 1));
  const lines = text.trimEnd().split(/\r?\n/);
  const numbers = stepNumbers(lines, questions);
  const hidden = tuningLines(lines);
  const rows = lines.flatMap((line, index) =>
    hidden.includes(index)
      ? []
      : [
          element("b", {}, String(numbers.get(index) ?? " ")),
          element(asked.has(index) ? "mark" : "span", {}, line),
        ],
  );
  return element("div", "c-code c-listing", rows);
}

/** @param {Attempt} attempt */
export function predictExercise({ name, exercise, signal }) {
  const runner = new Runner(signal);
  const saved = new Saved(`answers/${name}`, {}, signal, drawAnswers);
  const fields = exercise.questions.map(questionField);
  const form = element("form");
  /** @returns {Record<string, string>} */
  const answers = () => {
    const known = new Map(Object.entries(saved.value));
    return Object.fromEntries(fields.map((it) => [it.id, known.get(it.id) ?? ""]));
  };
  /** The answers that the feedback is about. @type {Record<string, string>} */
  let checked = {};

  function drawAnswers() {
    const all = answers();
    for (const { id, feedback, show } of fields) {
      show(all[id]);
      feedback.hidden = checked[id] !== all[id];
    }
    runner.followSubject();
  }

  /** @param {Ask} ask */
  async function check(ask, isDownload = false) {
    const given = answers();
    const verdict = await gradeSubmission(ask, name, { answers: given });
    checked = given;
    drawAnswers();
    reportWork();
    if (isDownload) download(`${name}.yaml`, verdict.submission);
    const general = verdict.findings.filter((it) => !fields.some(({ id }) => id === it.check));
    for (const { id, feedback } of fields) {
      const wrong = verdict.findings.find((it) => it.check === id);
      fill(
        feedback,
        wrong
          ? notice("bad", "Not yet: ", wrong.message)
          : !general.length && notice("good", "Correct."),
      );
    }
    const score = `${verdict.score} of ${verdict.score_max} correct.`;
    if (verdict.passed) markSolved(name, verdict.submission);
    const mayReveal = verdict.passed || exercise.solution !== null;
    return [
      verdict.passed
        ? notice("good", `Solved: ${score}`)
        : notice("bad", score, findingList(general)),
      mayReveal &&
        folded(
          "Show what happens",
          await showRun(ask, exercise.scenario, { header: false }),
        ),
    ];
  }

  for (const it of fields)
    it.node.addEventListener("input", () => {
      saved.value = { ...answers(), [it.id]: new FormData(form).get(it.name) ?? "" };
      drawAnswers();
    });
  runner.judges(`answers/${name}`, () => JSON.stringify(answers()));
  drawAnswers();
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    runner.start(check);
  });
  const toolbar = element("div", "c-toolbar", [
    element("button", "c-button c-primary", "Check"),
    runner.controls,
    answerFileButton(() => runner.start((ask) => check(ask, true))),
  ]);
  fill(
    form,
    fields.map((it) => it.node),
    toolbar,
  );
  return [
    element("div", "c-columns", scenarioListing(exercise.scenario, exercise.questions), form),
    runner.output,
  ];
}
