/** The API reference: the supported exports of each entry, with their doc comments. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Node } from 'typescript/ast';
import { type Symbol as Name, SignatureKind, SymbolFlags, type Type } from 'typescript/sync';
import { expect } from 'vitest';
import { shownMembers, supportedExports } from './exports.ts';
import { code, codeList, type Parts, table } from './markdown.ts';
import { root, type Sources } from './types.ts';

const words = (text: string): string[] => text.trim().split(/\s+/);

/** The only names that the page shows in a type. */
const publicTypes = new Set([
  ...Object.values(supportedExports).flatMap(words),
  ...['AbortSignal', 'Error', 'Promise', 'Record', 'Uint8Array', 'URL'],
]);
// Internal types and type parameters have these names too.
for (const name of ['Case', 'FaultReport']) publicTypes.delete(name);
const longestType = 60;

/** Empty for a type that is long or internal, which the comment must then describe. */
function typeText(sources: Sources, type: Type): string {
  const text = sources.checker
    .typeToString(type)
    .replaceAll(/ \| undefined|readonly |<ArrayBufferLike>/g, '')
    .replace(/^Readonly<(.*)>$/, '$1');
  const isPublic = (text.match(/(?<!")\b[A-Z]\w*/g) ?? []).every((name) => publicTypes.has(name));
  return isPublic && text.length <= longestType && !/__|void|unknown/.test(text) ? text : '';
}

const signaturesOf = ({ checker }: Sources, type: Type) =>
  checker.getSignaturesOfType(checker.getNonNullableType(type), SignatureKind.Call);

function parameterText(sources: Sources, parameter: Name, isNested: boolean): string {
  const { questionToken, initializer, dotDotDotToken } =
    parameter.declarations[0]!.resolve() as Node & Record<string, Node | undefined>;
  const name = parameter.name.startsWith('__') ? 'options' : parameter.name;
  if (questionToken ?? initializer) return `${name}?`;
  const type = sources.checker.getTypeOfSymbol(parameter);
  return `${dotDotDotToken ? '...' : ''}${name}${isNested ? '' : callOf(sources, type, true)}`;
}

/** The parameters by name, also those of a callback. Of several overloads, the shortest call. */
function callOf(sources: Sources, type: Type, isNested = false): string {
  const required = (texts: string[]): number => texts.filter((one) => !one.endsWith('?')).length;
  const [shortest] = signaturesOf(sources, type)
    .map((one) => one.getParameters().map((each) => parameterText(sources, each, isNested)))
    .sort((a, b) => required(a) - required(b));
  return shortest === undefined ? '' : `(${shortest.join(', ')})`;
}

/** `name?: type`, or `name?(parameters): type`. */
function usage(sources: Sources, name: string, symbol: Name): string {
  const { checker } = sources;
  const type = checker.getTypeOfSymbol(symbol);
  const [signature, overload] = signaturesOf(sources, type);
  const result = signature === undefined ? type : checker.getReturnTypeOfSignature(signature);
  const text = overload === undefined ? typeText(sources, result) : '';
  const mark = (symbol.flags & SymbolFlags.Optional) === 0 ? '' : '?';
  return `${name}${mark}${callOf(sources, type)}${text === '' ? '' : `: ${text}`}`;
}

function membersOf({ checker }: Sources, type: Name, names: string): readonly Name[] {
  const own = checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(type));
  if (names === '*') return own.filter(({ name }) => /^[a-z]\w*$/i.test(name));
  const isClass = (type.flags & SymbolFlags.Class) !== 0;
  const all = [
    ...own,
    ...(isClass ? checker.getPropertiesOfType(checker.getTypeOfSymbol(type)) : []),
  ];
  return words(names).map((name) => {
    const member = all.find((one) => one.name === name);
    expect(member, `${type.name}.${name}`).toBeDefined();
    return member!;
  });
}

/** A member gets no row if it has no doc comment, or if the table of another type has it. */
function typeSection(sources: Sources, name: string, type: Name, explained: Set<string>): string[] {
  const rows: string[][] = [];
  const others: string[] = [];
  for (const member of membersOf(sources, type, shownMembers[name]!)) {
    const comment = sources.comment(member);
    const key = `${member.name} ${comment}`;
    if (comment === '') others.push(usage(sources, member.name, member));
    else if (explained.has(key)) others.push(member.name);
    else rows.push([code(usage(sources, member.name, member)), comment]);
    explained.add(key);
  }
  const rest = `${rows.length > 0 ? 'Other members' : 'Members'}: ${codeList(others)}.`;
  return [
    `### ${name}`,
    sources.comment(type),
    rows.length > 0 ? table(['member', 'meaning'], rows) : '',
    others.length > 0 ? rest : '',
  ].filter(Boolean);
}

function entrySection(
  sources: Sources,
  entry: string,
  source: string,
  done: Set<string>,
): string[] {
  const [, head] = /^\/\*\*([\s\S]*?)\*\//.exec(readFileSync(join(root, source), 'utf8'))!;
  const exported = new Map(
    sources.exportsOf(source).map((one) => [one.name, sources.original(one)]),
  );
  const supported = words(supportedExports[entry]);
  expect([...exported.keys()].sort(), `the exports of ${entry}`).toEqual(supported.toSorted());

  const isValue = (name: string): boolean =>
    (exported.get(name)!.flags & (SymbolFlags.Function | SymbolFlags.Variable)) !== 0;
  const values = supported.filter(isValue).map((name) => {
    const comment = sources.comment(exported.get(name)!);
    expect(comment, `the comment of ${name}`).not.toBe('');
    return [code(usage(sources, name, exported.get(name)!)), comment];
  });
  const shown = Object.keys(shownMembers).filter((name) => exported.has(name) && !done.has(name));
  for (const name of shown) done.add(name);
  const others = supported.filter((name) => !isValue(name) && !shown.includes(name)).sort();
  const explained = new Set<string>();
  return [
    `## ${entry}`,
    head!
      .replaceAll(/\s+(\* )?/g, ' ')
      .trim()
      .replace(/^`[^`]+`: (.)/, (_, first) => first.toUpperCase()),
    table(['export', 'meaning'], values),
    ...(others.length > 0 ? [`Other types and classes: ${codeList(others)}.`] : []),
    ...shown.flatMap((name) => typeSection(sources, name, exported.get(name)!, explained)),
  ];
}

export function apiParts(sources: Sources): Parts {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const done = new Set<string>();
  const sections = Object.entries(exports as Record<string, { default: string }>).flatMap(
    ([path, { default: built }]) => {
      const source = built.replace('/dist', '').replace('.js', '.ts');
      return entrySection(sources, path.replace('.', 'ordeal'), source, done);
    },
  );
  expect([...done].sort()).toEqual(Object.keys(shownMembers).sort());
  const input = sources
    .exportsOf('src/kafka-suite/faults/kind.ts')
    .find(({ name }) => name === 'FaultKindInput')!;
  const names = 'name description fields inject generate notGenerated harm messages story';
  return {
    entries: sections.join('\n\n'),
    'fault-kind': table(
      ['field', 'meaning'],
      membersOf(sources, input, names).map((one) => [
        code(usage(sources, one.name, one)),
        sources.comment(one),
      ]),
    ),
  };
}
