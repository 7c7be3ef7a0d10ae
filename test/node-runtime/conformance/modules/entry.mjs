import { createRequire } from 'node:module';
import { isMain } from './typescript/main.ts';

await using _ = { [Symbol.asyncDispose]: async () => console.log('disposed') };
console.log(import.meta.main, isMain, Object.keys(import.meta).join());
console.log(createRequire(import.meta.url)('./typescript/plain.ts').answer);
import('./typescript/awaits.js');
