// The engine of the static site. Each request has a worker to itself, and ending that stops the run.
import { element, globals } from "./dom.js";

/** @type {Promise<{script: string, wasm: ArrayBuffer}> | undefined} */
let engineFiles;
/** @type {Worker[]} */
const idleWorkers = [];
const idleWorkersMax = 2;

async function loadEngineFiles() {
  await new Promise((resolve, reject) => {
    const script = document.head.appendChild(element("script", { src: "engine.js" }));
    script.onload = resolve;
    script.onerror = () => {
      engineFiles = undefined;
      reject(new Error("The file engine.js could not be loaded."));
    };
  });
  const { worker, wasm } = globals.courseEngine;
  const packed = await fetch(`data:application/gzip;base64,${wasm}`);
  return {
    script: URL.createObjectURL(new Blob([worker], { type: "text/javascript" })),
    wasm: await new Response(
      packed.body?.pipeThrough(new DecompressionStream("gzip")),
    ).arrayBuffer(),
  };
}

/** @param {{script: string, wasm: ArrayBuffer}} files */
function startWorker({ script, wasm }) {
  const worker = new Worker(script);
  worker.postMessage(wasm);
  return worker;
}

/** @type {import("./types").Transport} */
export async function callWasm(request, { signal, onProgress }) {
  const files = await (engineFiles ??= loadEngineFiles());
  signal?.throwIfAborted();
  const worker = idleWorkers.pop() ?? startWorker(files);
  return new Promise((resolve, reject) => {
    /** @param {Event} event */
    const fail = (event) => {
      worker.terminate();
      reject(new Error(event instanceof ErrorEvent ? event.message : "The engine stopped."));
    };
    signal?.addEventListener("abort", fail);
    worker.onerror = fail;
    worker.onmessage = ({ data }) => {
      if (signal?.aborted) return;
      const { progress, response } = JSON.parse(data);
      if (progress) return onProgress?.(progress);
      signal?.removeEventListener("abort", fail);
      if (idleWorkers.length < idleWorkersMax && !response.error) idleWorkers.push(worker);
      else worker.terminate();
      resolve(response);
    };
    worker.postMessage(request);
  });
}
