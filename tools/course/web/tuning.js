// Finds the settings in a scenario's text that only make its search faster. The pages hide them.
import { globals } from "./dom.js";

/** Returns the indexes of the lines. @param {string[]} lines */
export function tuningLines(lines) {
  /** @param {string} setting */
  const isTuning = (setting) => globals.Fencepost.run.isTuning(setting.trim());
  const start = lines.findIndex((it) => it.startsWith("settings:"));
  if (start < 0) return [];
  const inline = lines[start].match(/^settings: *\{(.*)\}\s*$/)?.[1];
  if (inline !== undefined) return inline.split(",").every(isTuning) ? [start] : [];
  const block = [];
  for (let index = start + 1; lines[index]?.startsWith(" "); ++index) block.push(index);
  const hidden = block.filter((it) => isTuning(lines[it]));
  return hidden.length > 0 && hidden.length === block.length ? [start, ...block] : hidden;
}

/** @param {string} text */
export function withoutTuning(text) {
  const lines = text.split("\n");
  const hidden = tuningLines(lines);
  return lines.filter((_, index) => !hidden.includes(index)).join("\n");
}
