/** The API reference: the supported exports of each entry, with their doc comments. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, SyntaxKind } from 'typescript/ast';
import { type Symbol as Name, SymbolFlags, type Type } from 'typescript/sync';
import { expect } from 'vitest';
import { supportedExports } from './exports.ts';
import type { Parts } from './markdown.ts';
import { root, type Sources } from './types.ts';

/** A declaration with its comment, without its implementation. */
function signature(node: Node): string {
  const { text } = node.getSourceFile();
  const { body, initializer, type, members } = node as Node & {
    readonly body?: Node;
    readonly initializer?: Node;
    readonly type?: Node;
    readonly members?: readonly Node[];
  };
  const lines = (from: number, to: number): string =>
    text
      .slice(from, to)
      .replace(/^\s*\n/, '')
      .trimEnd();
  if (node.kind === SyntaxKind.ClassDeclaration) {
    const open = members!.filter((member) => !/^(private|(async )?#)/.test(member.getText()));
    return [lines(node.pos, members!.at(0)!.pos), ...open.map(signature), '}'].join('\n');
  }
  if (body !== undefined) return `${lines(node.pos, body.pos)};`;
  if (initializer !== undefined && type !== undefined) return `${lines(node.pos, type.end)};`;
  return lines(node.pos, node.end);
}

/** Unions of many members, which have a table elsewhere. */
const tables: Readonly<Record<string, string>> = {
  'ordeal Fault': 'One fault of a plan. See [Faults](faults.md).',
  'ordeal FaultKindName': 'The name of a built-in [fault kind](faults.md#kinds).',
  'ordeal Scenario':
    'The result of `scenario()`: the [scenario fields](scenario.md) with their defaults.',
  'ordeal ScenarioInput': 'The argument of `scenario()`. See [Scenario fields](scenario.md).',
  'ordeal/cluster Fault': 'One fault on a live cluster. See [Live cluster](live.md#faults).',
};

/** Not truncated, and not by its own alias. */
const inFull = 1 | 8_388_608;
const longestInline = 200;

/** Writes out a type that is inferred from a value, such as a schema. */
function expanded(sources: Sources, type: Type, at: Node): string {
  const { checker } = sources;
  const text = checker.typeToString(type, at, inFull);
  return !text.startsWith('{') || type.isUnionType() ? text : fieldList(sources, type, at);
}

function fieldList(sources: Sources, type: Type, at: Node): string {
  const { checker } = sources;
  const fields = checker
    .getPropertiesOfType(type)
    .filter((field) => !field.name.includes('#'))
    .map((field) => {
      const comment = sources.comment(field);
      const own = checker
        .typeToString(checker.getTypeOfSymbol(field)!, at, inFull)
        .replaceAll(' | undefined', '');
      const short =
        own.length <= longestInline
          ? own
          : own.startsWith('((')
            ? '(…) => …'
            : own.endsWith('[]')
              ? '{ … }[]'
              : '{ … }';
      const mark = (field.flags & SymbolFlags.Optional) === 0 ? '' : '?';
      return `${comment === '' ? '' : `  /** ${comment} */\n`}  ${field.name}${mark}: ${short};\n`;
    });
  return `{\n${fields.join('')}}`;
}

const bases = 'Base|KindInput|Explanation|Cluster|cluster|History';
const inherits = new RegExp(`^export \\w+ (OwnChecks|\\w+(<[^{]*>)?\\s+extends (${bases}))`, 'm');

function declarationOf(sources: Sources, name: Name): string {
  const { checker } = sources;
  const node = name.declarations[0]!.resolve()!;
  // These inherit most of their fields from types that are not exported.
  if (inherits.test(node.getText())) {
    const fields = fieldList(sources, checker.getDeclaredTypeOfSymbol(name), node);
    const comment = sources.comment(name);
    return `${comment === '' ? '' : `/** ${comment} */\n`}interface ${name.name} ${fields}`;
  }
  // The last declaration of an overloaded function is its implementation.
  if (node.kind === SyntaxKind.FunctionDeclaration && name.declarations.length > 1) {
    const overloads = name.declarations.slice(0, -1).map((one) => signature(one.resolve()!));
    return overloads.join('\n').replaceAll(/^export /gm, '');
  }
  const isValue = node.kind === SyntaxKind.VariableDeclaration;
  if (!isValue && !/^export type \w+ =[^;{]*\bz\./m.test(node.getText())) return signature(node);
  const type = isValue ? checker.getTypeOfSymbol(name)! : checker.getDeclaredTypeOfSymbol(name);
  const comment = sources.comment(name);
  const start = isValue ? `const ${name.name}:` : `type ${name.name} =`;
  return `${comment === '' ? '' : `/** ${comment} */\n`}${start} ${expanded(sources, type, node)};`;
}

function section(sources: Sources, entry: string, exported: Name): string {
  const name = sources.original(exported);
  const described = tables[`${entry} ${exported.name}`];
  if (described !== undefined) return `### ${exported.name}\n\n${described}`;
  const text = declarationOf(sources, name)
    .replaceAll(/import\("[^"]*"\)\.|\bcluster\.(?=[A-Z])/g, '')
    .replace(/^export /m, '')
    .replace(new RegExp(`\\b(type|const|interface) ${name.name}\\b`), `$1 ${exported.name}`)
    .replaceAll(/^ *\/\/ biome-ignore .*\n/gm, '');
  return `### ${exported.name}\n\n\`\`\`ts\n${text}\n\`\`\``;
}

/** Types that the exports use, although no entry exports them: by name, their files. */
const supporting: Readonly<Record<string, string>> = {
  FaultKindInput: 'src/kafka-suite/faults/kind.ts',
  ActiveFault: 'src/harness/faults/kind.ts',
  PropertyDefinition: 'src/kafka-suite/checks/property.ts',
  StatementHandlers: 'src/kafka-suite/checks/requests.ts',
  DemandHandlers: 'src/kafka-suite/checks/requests.ts',
  ReceiptHandlers: 'src/kafka-suite/checks/requests.ts',
};

export function apiParts(sources: Sources): Parts {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const sections = Object.entries(exports as Record<string, { default: string }>).flatMap(
    ([path, { default: built }]) => {
      const entry = path.replace('.', 'ordeal');
      const source = built.replace('/dist', '').replace('.js', '.ts');
      const [, head] = /^\/\*\*([\s\S]*?)\*\//.exec(readFileSync(join(root, source), 'utf8'))!;
      const exported = new Map(sources.exportsOf(source).map((one) => [one.name, one]));
      const supported = supportedExports[entry].trim().split(/\s+/);
      expect([...exported.keys()].sort(), `the exports of ${entry}`).toEqual(supported.toSorted());
      return [
        `## ${entry}`,
        head!.replaceAll(/\s+(\* )?/g, ' ').trim(),
        ...supported.map((name) => section(sources, entry, exported.get(name)!)),
      ];
    },
  );
  const others = Object.entries(supporting).map(([name, file]) =>
    section(sources, '', sources.exportsOf(file).find((one) => one.name === name)!),
  );
  return { entries: sections.join('\n\n'), supporting: others.join('\n\n') };
}
