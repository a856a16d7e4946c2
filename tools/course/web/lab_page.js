// The page that a lecturer's link opens, and the form that makes such a link.
import { content, exercisesInOrder } from "./content.js";
import { button, element, fill, folded, notice } from "./dom.js";
import { chooseLab, exercisesNamed, labAddress, labExercises } from "./lab.js";
import { markTable } from "./mark_table.js";
import { pointsMax } from "./marks.js";
import { labTile, pager, tile } from "./navigation.js";
import { savedWork } from "./saved_work.js";
import { isSolved, load } from "./storage.js";

/** The computers of a lab are shared. */
function earlierWorkNotice() {
  if (!Object.keys(savedWork()).length) return null;
  const name = load("student", "").trim();
  const title = `This browser holds ${name ? `the work of ${name}` : "saved work"}. `;
  const link = element("a", { href: "#/work?section=clear" }, "clear it");
  return notice("neutral", title, "If it is not yours, ", link, " first.");
}

/** @param {URLSearchParams} query @param {AbortSignal} signal */
export function labPage(query, signal) {
  if (query.has("set")) chooseLab(query.getAll("set"));
  const names = labExercises();
  if (!names.length) throw new Error("No lab is chosen. Open the link from your lecturer.");
  // A bookmark or a copy of the address then works on another computer.
  history.replaceState(history.state, "", labAddress(load("lab", [])));
  const text =
    "Only these exercises are marked. Each links to the chapter that explains it. " +
    "At the end, choose Hand in, and give that file to your lecturer.";
  const leave = () => {
    chooseLab([]);
    location.hash = "#/exercises";
  };
  return [
    element("div", "c-prose", [
      element("h1", {}, "Your lab"),
      element("p", {}, text),
      earlierWorkNotice(),
      ...markTable(labExercises, signal),
    ]),
    pager(
      tile("#/introduction", "Read first", "Introduction"),
      labTile(names.find((it) => !isSolved(it))),
    ),
    element("div", "c-toolbar", button("Leave the lab and keep my work", leave)),
  ];
}

/** @param {string} word */
function shellWord(word) {
  return /^[\w.-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

export function labLinkForm() {
  const result = element("div", { role: "status" });
  const boxes = exercisesInOrder().map((value) => element("input", { type: "checkbox", value }));
  /** @param {string[]} names */
  function show(names) {
    const exercises = exercisesNamed(names);
    for (const box of boxes) box.checked = exercises.includes(box.value);
    if (!names.length) return fill(result, "Choose at least one exercise.");
    const { href } = new URL(labAddress(names), location.href);
    const command = `fencepost grade ${names.map(shellWord).join(" ")} --class submissions.zip`;
    fill(result, [
      element("p", {}, "Link: ", element("a", { href, id: "lab-link" }, href)),
      element("p", {}, `Points: ${pointsMax(exercises)}. Mark with `, element("code", {}, command)),
    ]);
  }
  const choices = folded(
    "Choose the exercises yourself",
    boxes.map((it) => element("label", "c-choice", it, content.exercises[it.value].title)),
  );
  choices.addEventListener("change", () =>
    show(boxes.filter((it) => it.checked).map((it) => it.value)),
  );
  const sets = Object.keys(content.sets);
  show(sets.slice(0, 1));
  const buttons = sets.map((it) => button(it, () => show([it])));
  return element("div", "c-card c-lab-link", element("div", "c-toolbar", buttons), result, choices);
}
