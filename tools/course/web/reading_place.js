// Where the student was in each entry of the browser's history, so that Back returns there. The
// browser cannot do that itself, because a page is built only after its address has changed.
import { byId } from "./dom.js";

/** @type {Map<string, {top: number, folds: boolean[]}>} */
const readingPlaces = new Map();
let shownEntry = "";

history.scrollRestoration = "manual";

function pageFolds() {
  return [...byId("main").querySelectorAll("details")];
}

/** Call it while the old page is still shown. */
export function leavePlace() {
  readingPlaces.set(shownEntry, { top: scrollY, folds: pageFolds().map((it) => it.open) });
}

/** Returns false if the student has not been at this entry before. @param {AbortSignal} signal */
export function returnToPlace(signal) {
  if (!history.state) history.replaceState(String(Math.random()), "");
  shownEntry = history.state;
  const place = readingPlaces.get(shownEntry);
  if (!place) return false;
  const folds = pageFolds();
  if (folds.length === place.folds.length)
    for (const [index, it] of folds.entries()) it.open = place.folds[index];
  // A board gets its height when the engine has responded.
  const scroll = () => {
    if (signal.aborted) return;
    scrollTo(0, place.top);
    if (document.querySelector(".c-output[aria-busy=true]")) requestAnimationFrame(scroll);
  };
  scroll();
  return true;
}
