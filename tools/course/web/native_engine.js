// The engine of `fencepost course`. Closing the connection stops the run.

/** @type {import("./types").Transport} */
export async function callNative(body, { signal, onProgress }) {
  const reply = await fetch("engine", { method: "POST", body, signal }).catch(() => {
    throw new Error("The server does not respond. Is `fencepost course` still running?");
  });
  if (reply.status === 413) throw new Error("The scenario is larger than 1 MiB.");
  if (!reply.ok || !reply.body) throw new Error(await reply.text());
  const reader = reply.body.pipeThrough(new TextDecoderStream()).getReader();
  let unfinished = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = chunk.value.split("\n");
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? "";
    for (const line of lines.filter(Boolean)) {
      const { progress, response } = JSON.parse(line);
      if (response) return response;
      onProgress?.(progress);
    }
  }
  throw new Error("The engine ended without a result. The server's terminal may show why.");
}
