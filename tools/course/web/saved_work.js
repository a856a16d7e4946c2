// All of a student's work as one file, to hand in or to take to another computer. `fencepost grade`
// reads it (grade/batch/work_file.h), so the format must not change.
/** @import { WorkFile } from "./types" */
import { content } from "./content.js";
import { forget, leftBehind, load, savedKeys } from "./storage.js";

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
export function savedWork() {
  const entries = savedKeys().map((key) => [key, load(key, workKinds[splitKey(key).kind] ?? "")]);
  return Object.fromEntries(entries.filter(([key, value]) => isWork(String(key), value)));
}

/** @param {string} key */
export function workTitle(key) {
  const { kind, name } = splitKey(key);
  return kind === "playground"
    ? "A draft in the playground"
    : (content.exercises[name]?.title ?? name);
}

/** @param {File} file @returns {Promise<WorkFile>} */
export async function readWorkFile(file) {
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

/** Removes the work and the student's name. The lab stays for the next student. */
export function clearWork() {
  for (const key of savedKeys()) if (key !== "lab") forget(key);
  leftBehind.clear();
}

/** What `fencepost grade` would take from the file for this exercise. @param {string} name */
export function submissionOf(name) {
  for (const kind of ["passed", "answers", "repair", "schedule"]) {
    const value = load(`${kind}/${name}`, workKinds[kind]);
    if (!isWork(`${kind}/${name}`, value)) continue;
    if (kind === "answers") return { answers: value };
    return { text: kind === "schedule" ? JSON.stringify({ schedule: value }) : value };
  }
  return undefined;
}
