globalThis.limit = 7;
created = 'bare';
const before = setTimeout;
globalThis.setTimeout = () => 'replaced';
console.log(limit, globalThis.created, setTimeout(), before === setTimeout);
console.log(typeof Temporal, typeof Deno, 'Bun' in globalThis, typeof Iterator);
