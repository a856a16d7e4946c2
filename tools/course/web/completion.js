// Finds the words that the scenario schema allows at the cursor. The text is unfinished there, so
// the position comes from indentation and open brackets, not from a YAML parser.
/** @import { Schema } from "./types" */

/** The keys that enclose the end of the text, and whether a value follows. @param {string} text */
function cursorContext(text) {
  /** @type {{key: string, column: number, depth: number}[]} */
  let open = [];
  /** @type {string[]} */
  const brackets = [];
  let isValue = false;
  const lines = text.split("\n");
  for (const [index, line] of lines.entries()) {
    if (/^\s*(#|$)/.test(line) && index < lines.length - 1) continue;
    const column = line.search(/[^ -]|$/);
    if (!brackets.length) open = open.filter((it) => it.column < column);
    isValue = false;
    for (const [token, key, colon] of line.matchAll(/"[^"]*"|#.*|([\w.-]+)(:(?!\S))?|[{}[\],]/g)) {
      if (colon) open.push({ key, column, depth: brackets.length });
      else if ("{[".includes(token)) brackets.push(token);
      else if (",]}".includes(token) && brackets.length) {
        open = open.filter((it) => it.depth < brackets.length);
        if (token !== ",") brackets.pop();
      } else continue;
      isValue = Boolean(colon) || brackets.at(-1) === "[";
    }
  }
  return { path: open.map((it) => it.key), isValue };
}

/** A schema with its alternatives and list items. @param {Schema} root @param {Schema} schema @returns {Schema[]} */
function alternatives(root, schema) {
  const target = schema.$ref
    ?.split("/")
    .slice(1)
    .reduce((node, key) => Object(node)[key], root);
  const nested = [schema.anyOf, schema.oneOf, schema.items, target].flatMap((it) => it ?? []);
  return [schema, ...nested.flatMap((it) => alternatives(root, it))];
}

/** @param {Schema} schema @param {string} key @returns {Schema[]} */
function schemaOfKey(schema, key) {
  const matching = Object.entries(schema.patternProperties ?? {}).find(([it]) =>
    new RegExp(it).test(key),
  );
  const found = schema.properties?.[key] ?? matching?.[1] ?? schema.additionalProperties;
  return typeof found === "object" ? [found] : [];
}

/**
 * @param {Schema} root
 * @param {string} before The text before the word.
 * @param {string} word What has been typed of it.
 */
export function completions(root, before, word) {
  const { path, isValue } = cursorContext(before);
  let schemas = [root];
  for (const key of path)
    schemas = schemas.flatMap((it) => schemaOfKey(it, key)).flatMap((it) => alternatives(root, it));
  const actors = word.includes(".")
    ? [word.split(".")[0]]
    : new Set(before.match(/(?<=- )[A-Z]\w*(?=\.)/g));
  /** @type {Map<string, string | undefined>} */
  const found = new Map();
  for (const schema of schemas) {
    for (const value of schema.enum ?? (schema.type === "boolean" ? [true, false] : []))
      found.set(String(value), "");
    if (isValue) continue;
    for (const [pattern, { description }] of Object.entries(schema.patternProperties ?? {})) {
      const verb = pattern.match(/\.(\w+)\$$/)?.[1];
      if (verb) for (const actor of actors) found.set(`${actor}.${verb}: `, description);
    }
    for (const [key, { description }] of Object.entries(schema.properties ?? {}))
      found.set(`${key}: `, description);
  }
  if (found.has(word)) return []; // Enter then starts a new line
  return [...found]
    .filter(([text]) => text.startsWith(word))
    .map(([text, description]) => ({ text, description }));
}
