// Prints the type of each global, each export of a built-in module, and each method of an exported
// class. The arguments name the globals and the modules; without them, it lists the runtime's own.
const [globals, modules] = process.argv[2]
  ? JSON.parse(process.argv[2])
  : [Object.getOwnPropertyNames(globalThis), require('node:module').builtinModules];
const types = {};

function addMethods(owner, prototype) {
  for (let at = prototype; at && at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    for (const key of [...Object.getOwnPropertyNames(at), Symbol.dispose, Symbol.asyncDispose]) {
      const isMethod = typeof Object.getOwnPropertyDescriptor(at, key)?.value === 'function';
      if (isMethod && !/^(_|constructor$)/.test(String(key)))
        types[`${owner}#${String(key)}`] = 'function';
    }
  }
}

/** Only a refusal is called, which is recognized by its code: a real function might do harm. */
function refusalOf(value) {
  const isPlain = /new RefusedError\(/.test(Function.prototype.toString.call(value));
  const isProxy = require('node:util').types.isProxy(value) && value.anyName !== undefined;
  try {
    if (isProxy || (isPlain && value.length === 0)) value();
  } catch (error) {
    if (error.code === 'ERR_ORDEAL_REFUSED') return `refused: ${error.call}`;
  }
}

function add(name, value) {
  const refusal = process.argv[2] && typeof value === 'function' && refusalOf(value);
  types[name] = refusal || (value === null ? 'null' : typeof value);
  if (typeof value === 'function' && /(^|\.)[A-Z]\w*$/.test(name))
    addMethods(name, value.prototype);
}

for (const name of globals) if (name in globalThis) add(name, globalThis[name]);
for (const name of modules) {
  const module = require(name);
  const keys = process.argv[2] ? Object.getOwnPropertyNames(module) : Object.keys(module);
  for (const key of keys.filter((one) => !/^(caller|arguments)$/.test(one)))
    add(`${name}.${key}`, module[key]);
}
console.log(JSON.stringify({ globals, modules, types }));
