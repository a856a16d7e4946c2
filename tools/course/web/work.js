// The page on which a student sees their points, and downloads, loads or clears their work.
/** @import { Child, WorkFile } from "./types" */
import { exercisesInOrder } from "./content.js";
import { button, download, element, fill, list, notice } from "./dom.js";
import { labExercises } from "./lab.js";
import { markTable } from "./mark_table.js";
import { clearWork, readWorkFile, savedWork, submissionOf, workTitle } from "./saved_work.js";
import { isSolved, load, reportWork, save, Saved } from "./storage.js";

function markedExercises() {
  const lab = labExercises();
  return lab.length ? lab : exercisesInOrder().filter((it) => submissionOf(it) || isSolved(it));
}

/** @param {string[]} keys */
function workList(keys) {
  return list("ul", [...new Set(keys.map(workTitle))]);
}

/** The focus goes to the message, because it replaces the button that was pressed. @param {HTMLElement} place @param {HTMLElement} message */
function tell(place, message) {
  fill(place, message);
  message.tabIndex = -1;
  message.focus({ preventScroll: true });
  message.scrollIntoView({ block: "nearest" });
}

/** @param {HTMLElement} place @param {string} title @param {Child[]} details @param {Record<string, () => void>} choices */
function askStudent(place, title, details, choices) {
  const all = { ...choices, Cancel: () => tell(place, notice("neutral", "Nothing was changed.")) };
  const buttons = Object.entries(all).map(([label, action]) => button(label, action));
  tell(place, notice("neutral", title, ...details, element("div", "c-toolbar", buttons)));
}

class WorkPage {
  #name = element("input", {
    id: "student",
    autocomplete: "name",
    required: "",
    pattern: ".*\\S.*",
  });
  #downloaded = element("div", { role: "status" });
  #loaded = element("div", { role: "status" });
  #cleared = element("div", { role: "status" });

  /** @param {AbortSignal} signal */
  constructor(signal) {
    /** @type {Saved<string>} */
    const student = new Saved("student", "", signal, () => (this.#name.value = student.value));
    this.#name.value = student.value;
    this.#name.maxLength = 100;
    this.#name.addEventListener("input", () => (student.value = this.#name.value));
    const form = element(
      "form",
      "c-work",
      element("label", "c-quiet", "Your name", this.#name),
      element("button", "c-button c-primary", "Download my work"),
    );
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#download();
    });
    const picker = element("input", { type: "file", id: "work-file" });
    picker.addEventListener("change", async () => {
      const [file] = picker.files ?? [];
      if (!file) return;
      await readWorkFile(file).then(
        (it) => this.#offer(it),
        (error) => tell(this.#loaded, notice("bad", "Nothing was loaded. ", error.message)),
      );
      picker.value = "";
    });
    const withoutLab = "Open your lecturer's link to see which exercises are marked.";
    const aboutFile = "One file holds all your answers, solved or not. Hand it in, or keep it as a backup.";
    this.node = element("div", "c-prose", [
      element("h1", {}, "Your work"),
      !labExercises().length &&
        notice("neutral", "This counts only the exercises that you have begun. ", withoutLab),
      ...markTable(markedExercises, signal),
      element("p", {}, aboutFile),
      form,
      this.#downloaded,
      element("h2", {}, "Continue on another computer"),
      element("label", "c-quiet c-work", "Load a file from “Download my work”", picker),
      this.#loaded,
      element("h2", { "data-section": "clear" }, "On a shared computer"),
      element("p", {}, "The next student can see and hand in whatever you leave in this browser."),
      button("Clear my work", () => this.#offerToClear()),
      this.#cleared,
    ]);
  }

  #download() {
    const name = this.#name.value.trim();
    const file = `${name.replace(/[\\/:*?"<>|\p{Cc}]|^\./gu, "_")}.fencepost.json`;
    const text = JSON.stringify({ fencepost_work: 1, name, work: savedWork() }, null, 2);
    download(file, `${text}\n`);
    tell(this.#downloaded, notice("good", `Downloaded ${file}. `, "Give it to your lecturer."));
  }

  /** Asks if the browser holds any work that the file lacks. @param {WorkFile} file */
  #offer(file) {
    const mine = savedWork();
    const others = Object.keys(mine).filter(
      (key) => JSON.stringify(mine[key]) !== JSON.stringify(file.work[key]),
    );
    if (!others.length) return this.#load(file, []);
    const clashes = others.filter((key) => key in file.work);
    const owner = load("student", "").trim();
    const title = `This browser holds other work${owner && `, under the name ${owner}`}:`;
    const advice = `The file is the work of ${file.name}. Replace deletes the work above. Merge only if both are yours.`;
    askStudent(this.#loaded, title, [workList(others), element("p", {}, advice)], {
      Replace: () => {
        clearWork();
        this.#load(file, []);
      },
      Merge: () => this.#merge(file, clashes),
    });
  }

  /** @param {WorkFile} file @param {string[]} clashes */
  #merge(file, clashes) {
    if (!clashes.length) return this.#load(file, []);
    askStudent(this.#loaded, "Both have different work on:", [workList(clashes)], {
      "Use the file's": () => this.#load(file, []),
      "Keep this browser's": () => this.#load(file, clashes),
    });
  }

  /** @param {WorkFile} file @param {string[]} kept The keys that stay as they are. */
  #load({ name, work }, kept) {
    for (const [key, value] of Object.entries(work)) if (!kept.includes(key)) save(key, value);
    save("student", name);
    this.#showChange(this.#loaded, `Loaded the work of ${name}.`);
  }

  #offerToClear() {
    const advice = "Only a downloaded file can bring it back.";
    askStudent(this.#cleared, "Delete all work and the name from this browser? ", [advice], {
      "Delete it": () => {
        clearWork();
        this.#showChange(this.#cleared, "Cleared. Remove your downloaded files from this computer too.");
      },
    });
  }

  /** @param {HTMLElement} place @param {string} message */
  #showChange(place, message) {
    for (const it of [this.#downloaded, this.#loaded, this.#cleared]) fill(it);
    reportWork();
    tell(place, notice("good", message));
  }
}

/** @param {AbortSignal} signal @returns {Child[]} */
export function workPage(signal) {
  return [new WorkPage(signal).node];
}
