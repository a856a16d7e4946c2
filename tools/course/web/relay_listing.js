// The relay's code, with each process's current line, and the controls that edit it.
/** @import { Child, Language, RelayEditing, RelayMove, RelayProgram } from "./types" */
import { button, element } from "./dom.js";
import { codeRows, relayLines, settingCode, settingFrame, shownSettings } from "./relay_code.js";

const listingColumns = 58;

/** One line of code. On a narrow screen it wraps with a deeper indentation. @param {number} indent @param {(Child | Child[])[]} parts */
function codeLine(indent, ...parts) {
  const node = element("span", "c-code-line", ...parts);
  node.style.setProperty("--indent", `${indent}ch`);
  return node;
}

/** Code wraps after a dot or bracket, and not inside a name. @param {string} code */
const breakable = (code) => code.split(/(?<=[.([])/).flatMap((it) => [it, element("wbr")]);

/** @param {string} code */
const codeLines = (code, indent = 0) =>
  code.split("\n").map((it) => codeLine(indent + it.search(/\S/), breakable(it.trim())));

/** @param {string} label @param {string} name @param {string} key @param {() => void} action */
function editButton(label, name, key, action) {
  const node = button(label, action);
  node.setAttribute("aria-label", name);
  node.dataset.control = key;
  return node;
}

/** @param {string} name @param {RelayProgram} program @param {Language} language @param {RelayEditing} [editing] */
function settingRow(name, program, language, editing) {
  const [before, after] = settingFrame(name, language);
  const choices = editing?.stage.choices[name];
  const value = program.settings[name] ?? choices?.[0];
  if (!choices && value === "none") return null;
  /** @type {Node | string} */
  let shown = settingCode(value, language);
  if (editing && choices) {
    const options = choices.map(
      (it) => new Option(settingCode(it, language), it, false, it === value),
    );
    const select = element("select", { "aria-label": name, "data-control": name }, options);
    select.addEventListener("change", () =>
      editing.change({ ...program, settings: { ...program.settings, [name]: select.value } }),
    );
    shown = select;
  }
  const width = Math.max(...(choices ?? [value]).map((it) => settingCode(it, language).length));
  const fits = before.length + width + after.length + (choices ? 4 : 0) <= listingColumns;
  const lines = fits
    ? [codeLine(0, breakable(before), shown, after)]
    : [codeLine(0, breakable(before), language === "Python" && "\\"), codeLine(4, shown, after)];
  return element("li", {}, element("span"), element("code", {}, lines));
}

/** @param {string} line @param {RelayProgram} program @param {Language} language @param {RelayEditing} editing */
function lineControls(line, program, language, { change }) {
  const index = program.lines.indexOf(line);
  const others = program.lines.filter((it) => it !== line);
  /** @param {number} to */
  const move = (to) =>
    change({ ...program, lines: [...others.slice(0, to), line, ...others.slice(to)] });
  const code = relayLines[line][language];
  return element("span", "c-line-controls", [
    editButton("↑", `Move up: ${code}`, `up ${line}`, () => move(Math.max(index - 1, 0))),
    editButton("↓", `Move down: ${code}`, `down ${line}`, () => move(index + 1)),
    editButton("✕", `Remove: ${code}`, `remove ${line}`, () =>
      change({ ...program, lines: others }),
    ),
  ]);
}

/** @param {RelayProgram} program @param {Language} language @param {RelayEditing} editing */
export function linePalette(program, language, { stage, change }) {
  const buttons = stage.palette
    .filter((line) => !program.lines.includes(line))
    .map((line) => {
      const { slot, [language]: code } = relayLines[line];
      const old = program.lines.find((it) => slot && relayLines[it].slot === slot);
      let lines = line === "init" ? [line, ...program.lines] : [...program.lines, line];
      if (old) lines = program.lines.map((it) => (it === old ? line : it));
      const verb = old ? "Swap in" : "Add";
      const node = editButton(verb, `${verb}: ${code}`, `add ${line}`, () =>
        change({ ...program, lines }),
      );
      node.append(element("code", {}, codeLines(code)));
      return node;
    });
  return buttons.length > 0 && element("div", "c-palette", buttons);
}

/**
 * @param {RelayProgram} program
 * @param {Language} language
 * @param {RelayMove[]} next The moves that are possible now.
 * @param {RelayEditing} [editing]
 */
export function relayListing(program, language, next, editing) {
  const rows = codeRows(program, language, editing?.stage.palette).map(({ line, depth, code }) => {
    const actors = new Set(next.filter((it) => line && it.line === line).map((it) => it.actor));
    const marks = [...actors].map((it) => element("b", `c-mark c-process-${it}`, it));
    const controls =
      editing?.stage.palette.includes(line) && lineControls(line, program, language, editing);
    return element(
      "li",
      { "data-line": line, "aria-current": actors.size ? "step" : "false" },
      element("span", {}, marks),
      element("div", {}, controls, element("code", {}, codeLines(code, 2 * depth))),
    );
  });
  const settings = shownSettings({ ...program.settings, ...editing?.stage.choices }).map((it) =>
    settingRow(it, program, language, editing),
  );
  return element("ol", { class: "c-relay-code", "aria-label": "The relay" }, settings, rows);
}
