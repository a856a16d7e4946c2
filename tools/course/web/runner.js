// Runs one engine job at a time, with its progress, a Stop button and a place for the result.
// A result is kept with the text that it judged, and is marked while the page shows another.
/** @import { Ask, Child, Progress } from "./types" */
import { button, element, fill, notice } from "./dom.js";
import { askEngine } from "./engine.js";
import { leftBehind } from "./storage.js";

const outdatedText = "Outdated: this result is for an earlier version. Try it again.";

export class Runner {
  #pageSignal;
  #job = new AbortController();
  #stop = button("Stop", () => this.stop());
  #progress = element("span", "c-quiet");
  #announcement = element("span", { role: "status", class: "c-unseen" });
  #outdated = element("p", "c-outdated", outdatedText);
  #subject = () => "";
  /** What the output is about. @type {string | undefined} */
  #judged;
  controls = element("span", "c-running", this.#stop, this.#progress, this.#announcement);
  output = element("div", "c-output");

  /** @param {AbortSignal} pageSignal */
  constructor(pageSignal) {
    this.#stop.hidden = true;
    this.#pageSignal = pageSignal;
    pageSignal.addEventListener("abort", () => this.#job.abort());
  }

  /**
   * Names the text that the jobs judge. Their result stays while the student follows a link.
   * Call `followSubject` after each change of that text.
   * @param {string} key @param {() => string} subject
   */
  judges(key, subject) {
    this.#subject = subject;
    const left = leftBehind.get(`result/${key}`);
    this.#judged = left?.judged;
    fill(this.output, left?.nodes ?? []);
    this.followSubject();
    this.#pageSignal.addEventListener("abort", () => {
      this.#outdated.remove();
      leftBehind.set(`result/${key}`, { judged: this.#judged, nodes: [...this.output.children] });
    });
  }

  followSubject() {
    this.#outdated.remove();
    const isOutdated = this.#judged !== undefined && this.#judged !== this.#subject();
    if (!isOutdated || !this.output.hasChildNodes()) return;
    this.output.prepend(this.#outdated);
    if (this.#announcement.textContent !== outdatedText) fill(this.#announcement, outdatedText);
  }

  /**
   * Replaces the running job. With `scrolls`, its result is brought into view.
   * @param {(ask: Ask) => Promise<Child[]>} work
   * @param {{scrolls?: boolean, describe?: () => string}} options `describe` tells a screen reader
   *   what the job has changed outside the output.
   */
  async start(work, { scrolls = true, describe } = {}) {
    this.#job.abort();
    const job = (this.#job = new AbortController());
    const judged = this.#subject();
    const trigger = document.activeElement;
    /** @param {Progress} progress */
    const onProgress = ({ states }) =>
      fill(this.#progress, `Searching: ${states.toLocaleString("en")} states`);
    this.#setBusy(true);
    const result = await work((op, fields) =>
      askEngine(op, fields, { signal: job.signal, onProgress }),
    ).catch((error) => [
      job.signal.aborted
        ? notice("neutral", "Stopped before there was a result.")
        : notice("bad", "That did not work.", element("p", {}, error.message)),
    ]);
    if (job !== this.#job) return;
    if (document.activeElement === this.#stop && trigger instanceof HTMLElement) trigger.focus();
    this.#setBusy(false);
    if (this.#pageSignal.aborted) return;
    this.show(result, scrolls, describe?.());
    this.#judged = judged;
    this.followSubject();
  }

  /** @param {Child[]} result @param {boolean} scrolls @param {string} [description] */
  show(result, scrolls, description) {
    this.#judged = undefined;
    fill(this.output, result);
    const verdict = /** @type {HTMLElement | null} */ (this.output.querySelector(".c-notice"));
    const words = [description, verdict?.innerText].filter((it) => it !== undefined);
    fill(this.#announcement, words.length ? words.join(" ") : "Finished.");
    if (!scrolls || !this.output.hasChildNodes()) return;
    const { top, height } = this.output.getBoundingClientRect();
    scrollBy(0, Math.max(top + Math.min(height + 16, 220) - innerHeight, 0));
    verdict?.scrollIntoView({ block: "nearest" });
  }

  stop() {
    this.#job.abort();
  }

  /** A board is outdated meanwhile, so a move on it would replace the previous move. */
  get isBusy() {
    return !this.#stop.hidden;
  }

  /** @param {boolean} isBusy */
  #setBusy(isBusy) {
    this.#stop.hidden = !isBusy;
    this.output.setAttribute("aria-busy", String(isBusy));
    fill(this.#progress, isBusy && "Running…");
    fill(this.#announcement);
  }
}
