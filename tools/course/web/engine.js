// The pages' one way to the engine. tools/course/engine defines the operations.
import { content } from "./content.js";
import { callNative } from "./native_engine.js";
import { callWasm } from "./wasm_engine.js";

/** @type {import("./types").Ask} */
export async function askEngine(op, fields, options = {}) {
  const call = content.isStatic ? callWasm : callNative;
  const response = await call(JSON.stringify({ op, ...fields }), options);
  options.signal?.throwIfAborted();
  if (response.error) throw new Error(response.error);
  return response;
}

/** Browsers compile WebAssembly on first use. This lets them do it while the student reads. */
export function warmUpEngine() {
  if (content.isStatic)
    askEngine("run", { text: content.scenarios["02-two-owners"] }).catch(console.error);
}
