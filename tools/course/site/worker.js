// Runs the engine in a Web Worker. The first message is the module, and each later one a request.
// It posts the same messages as tools/course/engine_process.h prints.
/// <reference path="emscripten.d.ts" />
/* global createEngine */
{
  /** @type {Promise<EngineModule> | undefined} */
  let loading;
  let nextReport = 0;

  /** @param {string} json */
  const onProgress = (json) => {
    if (performance.now() < nextReport) return;
    nextReport = performance.now() + 100;
    postMessage(`{"progress":${json}}`);
  };

  addEventListener("message", async ({ data }) => {
    if (!loading) {
      loading = createEngine({ wasmBinary: data, onProgress });
      return;
    }
    try {
      const engine = await loading;
      const request = engine.stringToNewUTF8(data);
      postMessage(`{"response":${engine.UTF8ToString(engine._respond(request))}}`);
      engine._free(request);
    } catch (error) {
      reportError(error);
    }
  });
}
