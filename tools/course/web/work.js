// All of a student's work as one file, to hand in or to take to another computer. `fencepost grade`
// reads it (grade/batch/work_file.h), so the format must not change.
/** @import { Child, WorkFile } from "./types" */
import { content, exerciseAddress, exercisesInOrder } from "./content.js";
import { button, download, element, fill, list, notice } from "./dom.js";
import { isSolved, load, save, savedKeys } from "./storage.js";

const workBytesMax = 4 << 20;
/** An empty value for each kind of key. @type {Record<string, {}>} */
const workKinds = {
  answers: {},
  schedule: [],
  repair: "",
  passed: "",
  playground: "",
  solved: false,
};

/** @param {string} key */
function splitKey(key) {
  const slash = key.indexOf("/");
  return { kind: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Opening an exercise, or resetting it, is not work. @param {string} key @param {any} value */
function isWork(key, value) {
  const { kind, name } = splitKey(key);
  if (!Object.hasOwn(workKinds, kind) || value?.constructor !== workKinds[kind].constructor)
    return false;
  if (kind === "solved") return value;
  if (typeof value === "string")
    return value !== "" && (kind !== "repair" || value !== content.exercises[name]?.starter);
  const parts = Object.values(value);
  return parts.every((it) => typeof it === "string") && parts.some(Boolean);
}

/** @returns {Record<string, unknown>} */
function savedWork() {
  const entries = savedKeys().map((key) => [key, load(key, workKinds[splitKey(key).kind] ?? "")]);
  return Object.fromEntries(entries.filter(([key, value]) => isWork(String(key), value)));
}

/** @param {string} key */
function workTitle(key) {
  const { kind, name } = splitKey(key);
  return kind === "playground"
    ? "A draft in the playground"
    : (content.exercises[name]?.title ?? name);
}

/** @param {File} file @returns {Promise<WorkFile>} */
async function readWorkFile(file) {
  const notWork = "This is not a file from “Download my work”, or it is incomplete.";
  if (file.size > workBytesMax) throw new Error(notWork);
  let read;
  try {
    read = JSON.parse(await file.text());
  } catch {
    throw new Error(notWork);
  }
  if (read?.fencepost_work > 1)
    throw new Error("This file comes from a newer version of the course.");
  if (read?.fencepost_work !== 1 || typeof read.name !== "string" || !read.work)
    throw new Error(notWork);
  const work = Object.entries(read.work).filter(([key, value]) => isWork(key, value));
  return { ...read, work: Object.fromEntries(work) };
}

class WorkPage {
  #name = element("input", {
    id: "student",
    autocomplete: "name",
    required: "",
    pattern: ".*\\S.*",
  });
  #summary = element("div");
  #downloaded = element("div", { role: "status" });
  #loaded = element("div", { role: "status" });

  constructor() {
    this.#name.value = load("student", "");
    this.#name.maxLength = 100;
    this.#name.addEventListener("input", () => save("student", this.#name.value));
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
        (error) => fill(this.#loaded, notice("bad", "Nothing was loaded. ", error.message)),
      );
      picker.value = "";
    });
    this.#drawSummary();
    this.node = element("div", "c-prose", [
      element("h1", {}, "Your work"),
      element(
        "p",
        {},
        "One file holds all your answers, solved or not. Hand it in, or keep it as a backup.",
      ),
      form,
      this.#downloaded,
      element("h2", {}, "Continue on another computer"),
      element("label", "c-quiet c-work", "Load a file from “Download my work”", picker),
      this.#loaded,
      element("h2", {}, "What the file holds"),
      this.#summary,
    ]);
  }

  #drawSummary() {
    const begun = new Set(
      Object.keys(savedWork())
        .filter((it) => !/^(playground|solved)\//.test(it))
        .map((it) => splitKey(it).name),
    );
    const rows = exercisesInOrder()
      .filter((name) => begun.has(name) || isSolved(name))
      .map((name) => [
        element("a", { href: exerciseAddress(name) }, content.exercises[name].title),
        " ",
        this.#status(name, begun.has(name)),
      ]);
    fill(
      this.#summary,
      list("ul", rows) || element("p", {}, "You have not begun any exercise yet."),
    );
  }

  /** @param {string} name @param {boolean} hasAnswer */
  #status(name, hasAnswer) {
    if (!hasAnswer)
      return element("span", "c-refused", "no answer: solve it again before you hand in");
    return isSolved(name) ? element("span", "c-solved", "✓ solved") : "(not solved yet)";
  }

  #download() {
    const name = this.#name.value.trim();
    const file = `${name.replace(/[\\/:*?"<>|\p{Cc}]|^\./gu, "_")}.fencepost.json`;
    const text = JSON.stringify({ fencepost_work: 1, name, work: savedWork() }, null, 2);
    download(file, `${text}\n`);
    fill(this.#downloaded, notice("good", `Downloaded ${file}.`));
  }

  /** Asks before the file replaces other work. @param {WorkFile} file */
  #offer(file) {
    const mine = savedWork();
    const clashes = Object.keys(file.work).filter(
      (key) =>
        key in mine &&
        !key.startsWith("passed/") &&
        JSON.stringify(mine[key]) !== JSON.stringify(file.work[key]),
    );
    if (!clashes.length) return this.#load(file, []);
    const choices = element("div", "c-toolbar", [
      button("Use the file's", () => this.#load(file, [])),
      button("Keep this browser's", () => this.#load(file, clashes)),
    ]);
    const title = "This browser has different work on:";
    fill(this.#loaded, notice("neutral", title, list("ul", clashes.map(workTitle)), choices));
  }

  /** @param {WorkFile} file @param {string[]} kept The keys that stay as they are. */
  #load({ name, work }, kept) {
    for (const [key, value] of Object.entries(work)) if (!kept.includes(key)) save(key, value);
    save("student", (this.#name.value = name));
    dispatchEvent(new Event("solved"));
    this.#drawSummary();
    fill(this.#loaded, notice("good", `Loaded the work of ${name}.`));
  }
}

/** @returns {Child[]} */
export function workPage() {
  return [new WorkPage().node];
}
