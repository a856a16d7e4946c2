// The pages and exercises in course order, and their addresses.
/** @import { Content, Page } from "./types" */
import { globals } from "./dom.js";

/** @type {Content} */
export const content = {
  pages: {},
  answers: {},
  scenarios: {},
  exercises: {},
  ...globals.courseContent,
};

export const kindNames = { predict: "Predict", break: "Break", repair: "Repair" };

/** @type {Page[]} */
export const pages = Object.entries(content.pages).map(([path, text]) => {
  const [, number, id] = path.replace("/README", "-manual").match(/(?:(\d+)-)?([^/]+)\.md$/) ?? [];
  const [heading, summary] = text.split("\n\n");
  return {
    path,
    id: id.toLowerCase(),
    number: Number(number ?? 0),
    title: heading.slice(2),
    summary,
  };
});

export const chapters = pages.filter((page) => page.number > 0);

/** @param {string} name */
export function chapterOf(name) {
  return chapters.find((page) => page.id === content.exercises[name].chapter);
}

/** @param {Page} [chapter] Without one, returns the exercises that belong to no chapter. */
export function exercisesOf(chapter) {
  const names = Object.keys(content.exercises)
    .filter((name) => chapterOf(name) === chapter)
    .sort();
  return Object.keys(kindNames).flatMap((kind) =>
    names.filter((it) => content.exercises[it].kind === kind),
  );
}

/** @param {string} name */
export function exerciseAddress(name) {
  return `#/exercises?${new URLSearchParams({ name })}`;
}

/** @param {string} example */
export function exampleAddress(example) {
  return `#/playground?${new URLSearchParams({ example })}`;
}
