// The table of contents with the student's progress, and the links between pages.
/** @import { Child } from "./types" */
import { chapters, content, exercisesOf } from "./content.js";
import { byId, element, fill } from "./dom.js";
import { isSolved } from "./storage.js";

/** @param {string} href @param {string} label @param {string} title @param {Child} [detail] */
export function tile(href, label, title, detail) {
  const parts = [element("span", "c-eyebrow", label), element("strong", {}, title), detail];
  return element("a", { href, class: "c-card c-tile" }, parts);
}

/** @param {Child[]} tiles */
export function pager(...tiles) {
  return element("nav", { class: "c-tiles c-pager", "aria-label": "Previous and next" }, tiles);
}

/** @param {string} current The id of the open page. */
export function drawContents(current) {
  /** @param {string} id @param {Child[]} label */
  const link = (id, ...label) =>
    element("a", { href: `#/${id}`, "aria-current": id === current ? "page" : "false" }, label);
  const chapterLinks = chapters.map((page) => {
    const names = exercisesOf(page);
    const isDone = names.length > 0 && names.every(isSolved);
    const number = element(
      "span",
      isDone ? "c-number c-solved" : "c-number",
      isDone ? "✓" : String(page.number),
    );
    return link(page.id, number, page.title);
  });
  fill(byId("contents"), [
    link("introduction", "Introduction"),
    ...chapterLinks,
    link("final-assignment", "Final assignment"),
    element("hr"),
    link("playground", "Playground"),
    link("exercises", "All exercises"),
    link("work", "Your work"),
    link("reference", "Scenario reference"),
    link("teaching", "For lecturers"),
    element("a", { href: "notices.txt" }, "Licences"),
  ]);
  const names = Object.keys(content.exercises);
  fill(byId("progress"), `${names.filter(isSolved).length} of ${names.length} solved`);
}

/** @param {boolean} isShown */
export function showContents(isShown) {
  byId("contents").hidden = !isShown;
  byId("menu").setAttribute("aria-expanded", String(isShown));
}
