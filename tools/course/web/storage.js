// The one store of the student's work, which all tabs share. Nothing keeps a copy of it: a page
// reads through `Saved`, and redraws when that calls back. It stays in memory if the browser
// refuses to store it.
import { byId } from "./dom.js";

/** @type {Map<string, string>} */
const unsaved = new Map();

/** What the student has left on other pages of this tab: undo histories and results. @type {Map<string, any>} */
export const leftBehind = new Map();

/** @template T @param {string} key @param {T} fallback @returns {T} */
export function load(key, fallback) {
  try {
    const value = JSON.parse(unsaved.get(key) ?? localStorage.getItem(`fencepost/${key}`) ?? "");
    return value.constructor === Object(fallback).constructor ? value : fallback;
  } catch {
    return fallback;
  }
}

/** @param {string} key @param {unknown} value */
export function save(key, value) {
  try {
    localStorage.setItem(`fencepost/${key}`, JSON.stringify(value));
    unsaved.delete(key);
  } catch {
    unsaved.set(key, JSON.stringify(value));
  }
  byId("storage").textContent = unsaved.size
    ? "This browser cannot save your work. Download it."
    : "";
}

/** @param {string} key */
export function forget(key) {
  unsaved.delete(key);
  try {
    localStorage.removeItem(`fencepost/${key}`);
  } catch {
    // The browser refuses storage, so everything is in memory.
  }
}

/** One value of the store, for as long as a page is shown. @template T */
export class Saved {
  #key;
  #fallback;
  #shown;

  /**
   * @param {string} key @param {T} fallback @param {AbortSignal} signal
   * @param {() => void} onChange Called when somebody else has changed the value.
   */
  constructor(key, fallback, signal, onChange) {
    this.#key = key;
    this.#fallback = fallback;
    this.#shown = JSON.stringify(this.value);
    addEventListener(
      "worked",
      () => {
        const before = this.#shown;
        this.#shown = JSON.stringify(this.value);
        if (this.#shown !== before) onChange();
      },
      { signal },
    );
  }

  /** @returns {T} */
  get value() {
    return load(this.#key, this.#fallback);
  }

  set value(value) {
    save(this.#key, value);
    this.#shown = JSON.stringify(value);
  }
}

/** Calls `draw` now, and whenever the work may have changed. @param {AbortSignal} signal @param {() => void} draw */
export function followWork(signal, draw) {
  addEventListener("worked", draw, { signal });
  draw();
}

/** Tells whatever shows the work, its ticks or its points that they may have changed. */
export function reportWork() {
  dispatchEvent(new Event("worked"));
}

/** @returns {string[]} */
export function savedKeys() {
  const keys = new Set(unsaved.keys());
  try {
    for (const key of Object.keys(localStorage))
      if (key.startsWith("fencepost/")) keys.add(key.slice("fencepost/".length));
  } catch {
    // The browser refuses storage, so everything is in memory.
  }
  return [...keys].sort();
}

/** @param {string} name @returns {boolean} */
export function isSolved(name) {
  return load(`solved/${name}`, false);
}

/** Empty if none has passed. @param {string} name @returns {string} */
export function passedAnswer(name) {
  return load(`passed/${name}`, "");
}

/**
 * Keeps the submission that passed, so that trying something else afterwards costs no marks.
 * @param {string} name
 * @param {string} submission
 */
export function markSolved(name, submission) {
  save(`passed/${name}`, submission);
  save(`solved/${name}`, true);
  reportWork();
}
