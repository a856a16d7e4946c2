// CodeMirror with completion, the engine's errors below their lines, and a saved draft.
/** @import { Mistake, Schema } from "./types" */
import { completions } from "./completion.js";
import { button, element, fill, globals } from "./dom.js";
import { askEngine } from "./engine.js";
import { leftBehind, Saved } from "./storage.js";
import { tuningLines } from "./tuning.js";

const editorKeys =
  "Ctrl+Space completes · Ctrl+Enter runs · Ctrl+] indents · Tab leaves the editor";
const shownMistakesMax = 50;
/** @type {Schema | undefined} */
let scenarioSchema;

/**
 * An editor has no height before it is in the document. Call this as soon as it is, or the buttons
 * below it move in the next frame.
 * @param {Element} page
 */
export function layOutEditors(page) {
  for (const node of page.querySelectorAll(".CodeMirror")) Object(node).CodeMirror.refresh();
}

/**
 * A wrapped line continues further right than it begins, so that it cannot pass for a key.
 * @param {unknown} _ @param {{text: string}} line @param {HTMLElement} node
 */
function indentWrappedPart(_, { text }, node) {
  const columns = Math.min(text.search(/[^ ]|$/), 12) + 4;
  node.style.textIndent = `-${columns}ch`;
  node.style.paddingLeft = `calc(${columns}ch + 4px)`;
}

export class Editor {
  #status = element("span", { role: "status" });
  node = element("div", "c-editor");
  /** @type {{clear(): void}[]} */
  #marks = [];
  #timer = 0;
  #origin = element("span", { role: "status" });
  #isAdopting = false;
  #view;
  #options;
  #draft;
  /** The drafts that resets have replaced, the newest first. */
  #discarded;
  /** For the page's toolbar. */
  bringBack = button("Bring back my draft", () => {
    const [newest, ...older] = this.#otherDrafts();
    // The present text goes to the end, so that further clicks lead through all drafts.
    this.#discarded.value = [...older, ...this.#draftToKeep()];
    this.#replace(newest);
  });

  /** @param {{key: string, original: string, exercise?: object, signal: AbortSignal, onRun(): void, onChange?(): void}} options */
  constructor(options) {
    this.#options = options;
    const { key, original, signal } = options;
    this.#draft = new Saved(key, original, signal, () => this.#adoptSavedDraft());
    this.#discarded = new Saved(`discarded/${key}`, /** @type {string[]} */ ([]), signal, () =>
      this.#offerDiscarded(),
    );
    this.#view = globals.CodeMirror(this.node, {
      value: this.#draft.value,
      mode: "yaml",
      theme: "course",
      lineNumbers: true,
      lineWrapping: true,
      screenReaderLabel: "Scenario in YAML",
      extraKeys: {
        Tab: false,
        "Shift-Tab": false,
        "Ctrl-Space": () => this.#complete(),
        "Ctrl-Enter": options.onRun,
        "Cmd-Enter": options.onRun,
      },
    });
    this.node.append(
      element("div", "c-editor-foot", this.#status, this.#origin, element("span", {}, editorKeys)),
    );
    this.#view.getScrollerElement().tabIndex = 0;
    this.#view.on("changes", () => {
      if (!this.#isAdopting) this.#draft.value = this.text;
      this.#offerDiscarded();
      fill(this.#origin, this.#isAdopting && "Another tab has changed this draft. Ctrl+Z undoes that.");
      options.onChange?.();
      clearTimeout(this.#timer);
      this.#timer = window.setTimeout(() => this.#validate(), 400);
    });
    this.#view.on(
      "inputRead",
      (/** @type {unknown} */ _, /** @type {{text: string[]}} */ { text }) => {
        if (/^[\w.]$/.test(text.join("\n")) && !this.#view.state.completionActive) this.#complete();
      },
    );
    const left = leftBehind.get(`history/${key}`);
    if (left?.text === this.text) this.#view.setHistory(left.history);
    signal.addEventListener("abort", () =>
      leftBehind.set(`history/${key}`, { text: this.text, history: this.#view.getHistory() }),
    );
    this.#offerDiscarded();
    this.#view.on("renderLine", indentWrappedPart);
    new ResizeObserver(() => this.#view.refresh()).observe(this.node);
    this.#hideTuning();
    this.#validate();
  }

  /** @returns {string} */
  get text() {
    return this.#view.getValue();
  }

  /** Ctrl+Z undoes it, and so does `bringBack` after a reload. */
  reset(text = this.#options.original) {
    this.#discarded.value = [...this.#draftToKeep(), ...this.#otherDrafts()];
    this.#replace(text);
  }

  #draftToKeep() {
    return this.text === this.#options.original ? [] : [this.text];
  }

  #otherDrafts() {
    return this.#discarded.value.filter((it) => it !== this.text);
  }

  /** @param {string} text */
  #replace(text) {
    this.#view.setValue(text);
    this.#hideTuning();
    this.#view.focus();
  }

  #offerDiscarded() {
    this.bringBack.hidden = !this.#otherDrafts().length;
  }

  /** Follows the other tabs, so that typing here continues the newest draft. */
  #adoptSavedDraft() {
    this.#isAdopting = true;
    this.#view.setValue(this.#draft.value);
    this.#isAdopting = false;
    this.#hideTuning();
  }

  /** The lines stay in the text, so that line numbers agree with the grader's. */
  #hideTuning() {
    if (!this.#options.exercise) return;
    const hidden = { collapsed: true, inclusiveLeft: true, inclusiveRight: true };
    for (const line of tuningLines(this.text.split("\n")))
      this.#view.markText({ line, ch: 0 }, { line, ch: this.#view.getLine(line).length }, hidden);
  }

  async #validate() {
    const text = this.text;
    try {
      scenarioSchema ??= (await askEngine("schema", {})).schema;
      const { errors } = await askEngine("validate", { text, exercise: this.#options.exercise });
      if (text !== this.text) return;
      this.#view.operation(() => this.#showMistakes(errors.slice(0, shownMistakesMax)));
      fill(this.#status, errors.length ? `Error in line ${errors[0].line || 1}` : "No errors");
    } catch (error) {
      fill(this.#status, String(error));
    }
  }

  /** @param {Mistake[]} mistakes */
  #showMistakes(mistakes) {
    for (const mark of this.#marks) mark.clear();
    this.#marks = mistakes.flatMap(({ line, column, message }) => {
      const from = this.#view.clipPos({ line: line - 1, ch: column - 1 });
      const length = this.#view
        .getLine(from.line)
        .slice(from.ch)
        .search(/[\s:,}\]]|$/);
      return [
        this.#view.markText(
          from,
          { line: from.line, ch: from.ch + (length || 1) },
          { className: "c-wrong" },
        ),
        this.#view.addLineWidget(from.line, element("div", "c-mistake", message)),
      ];
    });
  }

  #complete() {
    const hint = () => {
      const to = this.#view.getCursor();
      const word = this.#view
        .getLine(to.line)
        .slice(0, to.ch)
        .split(/[^\w.-]/)
        .pop();
      const from = { line: to.line, ch: to.ch - word.length };
      const found = completions(
        scenarioSchema ?? {},
        this.#view.getRange({ line: 0, ch: 0 }, from),
        word,
      );
      const items = found.map(({ text, description }) => ({
        text,
        render: (/** @type {Element} */ row) => fill(row, text, element("small", {}, description)),
      }));
      return { from, to, list: items };
    };
    this.#view.showHint({ hint, completeSingle: false });
  }
}
