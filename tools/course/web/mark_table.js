// A table of exercises with their points and what is missing. It follows the saved work.
import { content, exerciseAddress } from "./content.js";
import { element, fill } from "./dom.js";
import { markOf, pointsMax, pointsText, updateMarks } from "./marks.js";
import { followWork } from "./storage.js";

/** @param {() => string[]} listed @param {AbortSignal} signal */
export function markTable(listed, signal) {
  const total = element("p", { role: "status", id: "total" });
  const body = element("tbody");
  const headings = ["Exercise", "Points", "What is missing"].map((it) => element("th", {}, it));
  const table = element("table", "c-marks", element("thead", {}, element("tr", {}, headings)), body);
  /** @type {string[]} */
  let names = [];

  // The links stay in place, so that they keep the focus.
  function drawMarks() {
    const marks = names.map(markOf);
    for (const [index, { points, missing }] of marks.entries()) {
      const { cells } = body.rows[index];
      fill(cells[1], `${points ?? "?"} of ${pointsMax([names[index]])}`);
      fill(cells[2], missing || element("span", "c-solved", "✓ Solved"));
    }
    total.setAttribute("aria-busy", String(marks.some((it) => it.isPending)));
    const text = `Your work gets ${pointsText(names)}.`;
    fill(total, names.length ? element("strong", {}, text) : "You have not begun any exercise yet.");
  }

  function drawRows() {
    names = listed();
    table.hidden = !names.length;
    const rows = names.map((name) => {
      const link = element("a", { href: exerciseAddress(name) }, content.exercises[name].title);
      const cells = [element("td", {}, link), element("td"), element("td")];
      return element("tr", { "data-exercise": name }, cells);
    });
    fill(body, rows);
    drawMarks();
    updateMarks(names);
  }

  addEventListener("marked", drawMarks, { signal });
  followWork(signal, drawRows);
  return [total, table];
}
