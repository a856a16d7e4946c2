// Shows the page that the address names. The build joins all modules in one scope, so top-level
// names must be unique in this folder.
import { chapterPage } from "./chapter.js";
import { content, exerciseIn, pages } from "./content.js";
import { byId, element, fill } from "./dom.js";
import { layOutEditors } from "./editor.js";
import { warmUpEngine } from "./engine.js";
import { exerciseListPage, exercisePage } from "./exercises.js";
import { labExercises } from "./lab.js";
import { labPage } from "./lab_page.js";
import { updateMarks } from "./marks.js";
import { drawContents, drawProgress, showContents } from "./navigation.js";
import { playgroundPage } from "./playground.js";
import { leavePlace, returnToPlace } from "./reading_place.js";
import { leftBehind, reportWork } from "./storage.js";
import { workPage } from "./work.js";

const narrowScreen = matchMedia("(max-width: 60rem)");
let visit = new AbortController();

function currentAddress() {
  const [id, query] = location.hash.slice(2).split("?");
  return { id: id || "introduction", query: new URLSearchParams(query) };
}

/** @param {string} id @param {URLSearchParams} query @param {AbortSignal} signal */
async function buildPage(id, query, signal) {
  if (content.error) throw new Error(content.error);
  if (id === "playground") return playgroundPage(query, signal);
  if (id === "work") return workPage(signal);
  if (id === "lab") return labPage(query, signal);
  const name = exerciseIn(query);
  if (id === "exercises") return name ? exercisePage(name, signal) : exerciseListPage(signal);
  const page = pages.find((it) => it.id === id);
  if (!page) throw new Error("The course has no page with this address.");
  return chapterPage(page, signal);
}

function showProgress() {
  const { id, query } = currentAddress();
  drawContents(id, exerciseIn(query));
  drawProgress();
  updateMarks(labExercises());
}

async function showPage() {
  leavePlace();
  visit.abort();
  const { signal } = (visit = new AbortController());
  const { id, query } = currentAddress();
  const nodes = await buildPage(id, query, signal).catch((error) => [
    element("h1", {}, "This page cannot be shown"),
    element("pre", "c-code", error.message),
  ]);
  if (signal.aborted) return;
  const main = byId("main");
  fill(main, nodes);
  showProgress();
  if (narrowScreen.matches) showContents(false);
  layOutEditors(main);
  document.title = `${main.querySelector("h1")?.textContent} · Fencepost`;
  main.focus({ preventScroll: true });
  if (returnToPlace(signal)) return;
  scrollTo(0, 0);
  main
    .querySelector(`[data-section="${CSS.escape(query.get("section") ?? "-")}"]`)
    ?.scrollIntoView();
}

byId("skip").addEventListener("click", () => byId("main").focus());
byId("menu").addEventListener("click", () => showContents(Boolean(byId("contents").hidden)));
narrowScreen.addEventListener("change", () => showContents(!narrowScreen.matches));
addEventListener("hashchange", showPage);
addEventListener("worked", showProgress);
addEventListener("marked", drawProgress);
addEventListener("storage", ({ newValue }) => {
  if (newValue !== null) return reportWork();
  // Another tab has cleared the work for the next student, who must not find it by undo either.
  visit.abort();
  leftBehind.clear();
  showPage();
});
// A tab that the browser has frozen gets no event.
document.addEventListener("visibilitychange", reportWork);
showPage().then(warmUpEngine);
