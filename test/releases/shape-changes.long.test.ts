/** Plants changes in the types of a small package, which has one entry point for each case. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fixtures } from './projects/project.ts';
import { notAdmitted } from './surface/admitted.ts';
import { shapeChanges } from './surface/shape-changes.ts';
import { readShapes, type Shapes } from './surface/shapes.ts';
import { Types } from './surface/types.ts';

/** A declaration in which `«before→after»` marks the change, and what the check must report. */
const breaking = [
  ['interface A { b: «string→any» }', 'A.b became any'],
  ['interface A { b: «string→unknown» }', 'A.b became unknown'],
  ['type A = { b: { c: { d: { e: { f: { g: «1→any» }[] } } } } }', 'A.b.c.d.e.f[].g became any'],
  ['function f(a: «string→any»): void', 'f(argument 1) became any'],
  ['function f(): Promise<«string→any»>', 'f()[] became any'],
  ['type A = Record<string, Map<string, «Date→any»>>', 'A[][1] became any'],
  ['interface A<T extends { c: «1→any» }> { b: T }', 'A.b.c became any'],
  [
    'class A<T> { map<U>(to: U): A<U[]>; size: «number→any» }',
    'A.size became any',
    'A.prototype.size became any',
    'A.map().size became any',
  ],
  ['interface A { b«→?»(): void }', 'A.b became optional'],
  ['function f(): { a«→?»: 1 }', 'f().a became optional'],
  ['function f(): string«→ | null»', 'f() became optional'],
  ['function f(on: (a«→?»: 1) => void): void', 'f(argument 1)(argument 1) became optional'],
  ['function f(a: string« | number→»): void', 'f(argument 1) became narrower: it lost number'],
  ['function f(a: «unknown→string»): void', 'f(argument 1) became narrower: it lost unknown'],
  ['function f(a: «readonly →»1[]): void', 'f(argument 1) became narrower: it lost ReadonlyArray'],
  ['interface A { b: «string→"c"» }', 'A.b became narrower: it lost string'],
  ['interface A { b: 1« | null→» }', 'A.b became narrower: it lost null'],
  ['type A = { is: "a" }« | { is: "b" }→»', 'A became narrower: it lost object'],
  ['type A = { is: "a"; n: 1 | 2 } | { is: "b"; n: 1« | 2→» }', 'A.n became narrower: it lost 2'],
  ['const f: { (a: 1): void; «(a: 2): void→» }', 'f(argument 1) became narrower: it lost 2'],
  ['interface A { b: 1; «c?: 1→» }', 'A.c is gone'],
  ['interface A { b: 1; «→c(): void» }', 'A.c became required'],
  ['interface A { b: B; «→c: 1» }; declare class B {}', 'A.c became required'],
  ['interface A { b: { c«?→»: 1 } }', 'A.b.c became required'],
  ['function f(a«?→»: 1): void', 'f(argument 1) became required'],
  ['function f(a: 1«→, b: 2»): void', 'f(argument 2) became required'],
];
const compatible = [
  'interface A { b: any; next: A; «→c?: 1» }',
  'type A = "a"«→ | "b"»',
  'type A = «→{ is: "b"; m: 1 } | »{ is: "a"; n: 1 }',
  'function f(a: 1«→, b?: 2, ...more: 3[]»): void',
  'function f(a: «"a"→string | null», b: «→readonly »1[]): void',
  'function f(a: { b«→?»: 1 }): void',
  'function f(): { a«?→»: 1; «→b: 2» }',
  'function f(): «void→number»',
  'function f(on: (a: 1«→, b: 2») => void): void',
  'const f: { «→(a: { c: 1 }): 2;» (a: { b: 1 }): 1 }',
  'class A { b: 1; «→c(): void» }',
  '«interface A→type A =» { b: 1 }«→; export const c = 1»',
];
const cases = [...breaking.map(([text]) => text), ...compatible];

function shapesWith(side: '$1' | '$2'): Shapes {
  const root = mkdtempSync(join(tmpdir(), 'ordeal-shapes-'));
  const write = (name: string, text: string): void => writeFileSync(join(root, name), text);
  const exports = Object.fromEntries(cases.map((_, at) => [`./${at}`, `./dist/${at}.js`]));
  write('package.json', JSON.stringify({ exports }));
  write('tsconfig.json', '{ "compilerOptions": { "strict": true, "lib": ["es2023"] } }');
  for (const [at, text] of cases.entries())
    write(`${at}.ts`, `export declare ${text.replace(/«(.*?)→(.*?)»/g, side)}`);
  const types = new Types(root, []);
  try {
    return types.shapes();
  } finally {
    types.close();
    rmSync(root, { recursive: true });
  }
}

const changes = shapeChanges(shapesWith('$1'), shapesWith('$2'));
const changesOf = (text: string): string[] =>
  changes
    .filter((one) => one.startsWith(`ordeal/${cases.indexOf(text)}:`))
    .map((one) => one.replace(/^\S+ (type|value) /, ''));

it.each(breaking)('reports %s', (text, ...expected) => expect(changesOf(text)).toEqual(expected));

it.each(compatible)('allows %s', (text) => expect(changesOf(text)).toEqual([]));

it('reports the members that 0.9.0 loosened', () => {
  const [before, after] = ['aa27e856', '6bb45ef1'].map((one) => readShapes(join(fixtures, one)));
  expect(notAdmitted('aa27e856', shapeChanges(before, after))).toEqual(
    expect.arrayContaining([
      'ordeal: type DependencyTrial.wrote became any',
      'ordeal: type DependencyTrial.wrote became optional',
      'ordeal: type DependencyTrial.context.messaging.waitsOf became any',
    ]),
  );
});
