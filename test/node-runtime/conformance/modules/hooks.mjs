import Module, { createRequire } from 'node:module';
import { value } from './fixtures/value.mjs';

console.log(value, eval('value + 1'));
await import('./fixtures/missing.mjs').catch((error) => console.log(error.name));
const original = Module.prototype.require;
Module.prototype.require = function (id) {
  console.log('hook', Module._resolveFilename(id, this));
  return original.call(this, id);
};
console.log(createRequire(import.meta.url)('path').sep);
