// The playground. Each example and each shared link has its own draft, so opening one loses nothing.
import { content, exampleAddress } from "./content.js";
import { button, download, element, fill, notice } from "./dom.js";
import { Editor } from "./editor.js";
import { showRun, showSearch } from "./results.js";
import { Runner } from "./runner.js";
import { packText, unpackText } from "./share.js";

const firstScenario = `title: My scenario
topics:
  orders: {}
always: [aborted_records_stay_hidden, all_or_nothing]
explore: {lost_replies: 1}
steps:
  - P.init_producer_id: shop
  - P.produce: {to: orders-0, key: order-1, value: paid}
  - R.read: {from: orders-0, isolation: read_committed}
  - P.end_txn: commit
  - R.read: {from: orders-0, isolation: read_committed}
`;

/** @param {string} current */
function examplePicker(current) {
  const options = Object.keys(content.scenarios).map((name) => new Option(name, name));
  const select = element(
    "select",
    { "aria-label": "Scenario to open" },
    new Option("My scenario", ""),
    options,
  );
  select.value = current;
  const open = () => (location.hash = select.value ? exampleAddress(select.value) : "#/playground");
  return element("span", "c-picker", select, button("Open", open));
}

/** @param {string} text */
async function showLink(text) {
  const link = new URL(`#/playground?shared=${await packText(text)}`, location.href).href;
  const field = element("input", {
    readonly: "",
    value: link,
    "aria-label": "Link to this scenario",
  });
  field.addEventListener("focus", () => field.select());
  const isCopied = await navigator.clipboard?.writeText(link).then(
    () => true,
    () => false,
  );
  const isLocal = !content.isStatic || location.protocol === "file:";
  const advice =
    "On another computer, put the part from # onwards after that computer's address of the course.";
  return [
    notice(
      "neutral",
      isCopied ? "Link copied." : "Copy this link.",
      field,
      isLocal && element("p", {}, advice),
    ),
  ];
}

/** @param {URLSearchParams} query @param {AbortSignal} signal */
export async function playgroundPage(query, signal) {
  const example = query.get("example") ?? "";
  const shared = query.get("shared");
  if (example && !Object.hasOwn(content.scenarios, example))
    throw new Error(`There is no example "${example}".`);
  const original = shared
    ? await unpackText(shared)
    : (content.scenarios[example] ?? firstScenario);
  const runner = new Runner(signal);
  /** @returns {Promise<void>} */
  const run = () => runner.start((ask) => showRun(ask, editor.text));
  const key = `playground/${shared ?? example}`;
  const link = element("div", { role: "status" });
  const edited = notice(
    "neutral",
    "This is your edit of the shared scenario. ",
    button("Show the sender's", () => editor.reset()),
  );
  const onChange = () => {
    runner.followSubject();
    fill(link);
    edited.hidden = !shared || editor.text === original.replace(/\r\n?/g, "\n");
  };
  /** @type {Editor} */
  const editor = new Editor({ key, original, signal, onRun: run, onChange });
  runner.judges(key, () => editor.text);
  onChange();
  const share = async () => {
    link.ariaBusy = "true";
    fill(link, await showLink(editor.text));
    link.ariaBusy = "false";
  };
  const reference = element("a", { href: "#/reference" }, "reference");
  return [
    element(
      "div",
      "c-heading",
      element("h1", {}, shared ? "Shared scenario" : "Playground"),
      examplePicker(example),
    ),
    element(
      "p",
      "c-quiet",
      "Run plays the steps in order. Explore tries every order. The ",
      reference,
      " lists all steps.",
    ),
    edited,
    editor.node,
    element("div", "c-toolbar", [
      button("Run", run, "c-primary"),
      button("Explore", () => runner.start((ask) => showSearch(ask, editor.text))),
      runner.controls,
      button("Share", share),
      button("Download", () =>
        download(`${example.split("/").pop() || "scenario"}.yaml`, editor.text),
      ),
      button("Reset", () => editor.reset()),
      editor.bringBack,
    ]),
    link,
    runner.output,
  ];
}
