/** The globals that a process takes from the runtime. Whatever is not listed does not exist. */
export const passedGlobals: readonly string[] = [
  ...['Object', 'Array', 'Number', 'Boolean', 'String', 'Symbol', 'BigInt', 'Promise'],
  ...['RegExp', 'JSON', 'Proxy', 'Map', 'Set', 'WeakMap', 'WeakSet', 'Error', 'AggregateError'],
  ...['EvalError', 'RangeError', 'ReferenceError', 'SyntaxError', 'TypeError', 'URIError'],
  ...['Infinity', 'NaN', 'undefined', 'parseFloat', 'parseInt', 'isFinite', 'isNaN'],
  ...['decodeURI', 'decodeURIComponent', 'encodeURI', 'encodeURIComponent', 'escape', 'unescape'],
  ...['ArrayBuffer', 'SharedArrayBuffer', 'DataView', 'Uint8Array', 'Int8Array'],
  ...['Uint16Array', 'Int16Array', 'Uint32Array', 'Int32Array', 'Float32Array', 'Float64Array'],
  ...['Uint8ClampedArray', 'BigUint64Array', 'BigInt64Array', 'Buffer', 'atob', 'btoa'],
  ...['URL', 'URLSearchParams', 'TextEncoder', 'TextDecoder', 'DOMException'],
  ...['EventTarget', 'MessagePort', 'Crypto', 'CryptoKey', 'SubtleCrypto'],
  ...['Iterator', 'Float16Array', 'SuppressedError', 'DisposableStack', 'AsyncDisposableStack'],
];

/** Node shows these in `Object.keys(globalThis)`. */
export const enumerableGlobals: ReadonlySet<string> = new Set([
  ...['global', 'clearImmediate', 'setImmediate', 'clearInterval', 'clearTimeout', 'setInterval'],
  ...['setTimeout', 'queueMicrotask', 'structuredClone', 'atob', 'btoa', 'performance', 'fetch'],
  ...['crypto', 'navigator', 'sessionStorage'],
]);

/** Globals of Deno or Bun that Node lacks. They are hidden in the same way on every runtime. */
export const runtimeSpecificGlobals: ReadonlySet<string> = new Set([
  ...['Deno', 'Bun', 'window', 'self', 'location', 'name', 'close', 'Worker', 'EventSource'],
  ...['caches', 'gc', 'reportError', 'postMessage', 'addEventListener', 'FileReader', 'alert'],
  ...['confirm', 'prompt'],
]);

/** Globals that are also exports of a built-in module, by module. */
export const globalsOfModules: Readonly<Record<string, readonly string[]>> = {
  'stream/web': [
    'ReadableStream',
    ...['ReadableStreamDefaultReader', 'ReadableStreamBYOBReader', 'ReadableStreamBYOBRequest'],
    ...['ReadableByteStreamController', 'ReadableStreamDefaultController', 'TransformStream'],
    ...['TransformStreamDefaultController', 'WritableStream', 'WritableStreamDefaultWriter'],
    ...['WritableStreamDefaultController', 'ByteLengthQueuingStrategy', 'CountQueuingStrategy'],
    ...['TextEncoderStream', 'TextDecoderStream', 'CompressionStream', 'DecompressionStream'],
  ],
  perf_hooks: [
    ...['performance', 'Performance', 'PerformanceEntry', 'PerformanceMark', 'PerformanceMeasure'],
    ...['PerformanceObserver', 'PerformanceObserverEntryList', 'PerformanceResourceTiming'],
  ],
};
