// What Emscripten provides to imports.js and worker.js.
interface EngineModule {
  _respond(request: number): number;
  _free(pointer: number): void;
  stringToNewUTF8(text: string): number;
  UTF8ToString(pointer: number): string;
}
interface EngineOptions {
  wasmBinary: ArrayBuffer;
  onProgress(json: string): void;
}
declare function createEngine(options: EngineOptions): Promise<EngineModule>;
declare function addToLibrary(functions: object): void;
declare function UTF8ToString(pointer: number, size: number): string;
declare const Module: EngineOptions;
