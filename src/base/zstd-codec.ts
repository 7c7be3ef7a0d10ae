/**
 * Loads the WebAssembly zstd codec synchronously, once per process (5 ms). The package's own
 * `init()` is asynchronous, and a top-level await would make `require('ordeal')` impossible.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

interface EmscriptenModule {
  instantiateWasm?(imports: object, receive: (instance: object) => void): object;
  init(): void;
}

declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: object };
};

const require = createRequire(import.meta.url);
const folder = dirname(require.resolve('@bokuweb/zstd-wasm'));
const { Module } = require(join(folder, 'module.js')) as { Module: EmscriptenModule };

// A second copy of Ordeal in this process shares the codec, and must not replace its memory.
if (Module.instantiateWasm === undefined) {
  Module.instantiateWasm = (imports, receive) => {
    const compiled = new WebAssembly.Module(readFileSync(join(folder, 'zstd.wasm')));
    const instance = new WebAssembly.Instance(compiled, imports);
    receive(instance);
    return instance.exports;
  };
  Module.init();
}

export const { compress, decompress }: typeof import('@bokuweb/zstd-wasm') =
  require('@bokuweb/zstd-wasm');
