/**
 * Makes docs/api.md out of what the package's entries export, with the comments that stand there,
 * and holds it to them. Made anew by `npx vitest run test/docs-api.test.ts --update`.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Node, SyntaxKind } from 'typescript/unstable/ast';
import { API, type Checker, type Symbol as Name, SymbolFlags } from 'typescript/unstable/sync';
import { expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '..');
const runsOnNode = !('Bun' in globalThis || 'Deno' in globalThis);

const introduction = `# Reference

What each import of the package has, with the comments of its sources.
[writing.md](writing.md) shows how it goes together, and [scenarios.md](scenarios.md) has the
fields of a scenario.
`;

/** What a declaration promises: its comment and its text, without what it does. */
function promised(node: Node): string {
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
    return [lines(node.pos, members!.at(0)!.pos), ...open.map(promised), '}'].join('\n');
  }
  if (body !== undefined) return `${lines(node.pos, body.pos)};`;
  if (initializer !== undefined && type !== undefined) return `${lines(node.pos, type.end)};`;
  return lines(node.pos, node.end);
}

function section(checker: Checker, exported: Name): string {
  const isAlias = (exported.flags & SymbolFlags.Alias) !== 0;
  const name = isAlias ? checker.getAliasedSymbol(exported) : exported;
  const declaration = name.declarations[0]!.resolve()!;
  const text = (inferred(checker, name, declaration) ?? promised(declaration))
    .replace(/^export /m, '')
    .replace(`type ${name.name} `, `type ${exported.name} `);
  return `\n### ${exported.name}\n\n\`\`\`ts\n${text}\n\`\`\`\n`;
}

/** Longer ones, such as a whole scenario's, nobody reads: their pages have tables. */
const longestType = 2_500;

/** What has its type from a value, such as a schema: the type itself; null where it is written. */
function inferred(checker: Checker, name: Name, declaration: Node): string | null {
  const isValue = declaration.kind === SyntaxKind.VariableDeclaration;
  if (!isValue && !/^export type \w+ = z\./m.test(declaration.getText())) return null;
  const type = isValue ? checker.getTypeOfSymbol(name)! : checker.getDeclaredTypeOfSymbol(name);
  const flags = 1 | 1024 | 8_388_608; // not cut off, a line for each field, not by its own name
  const told = checker.typeToString(type, declaration, flags).replaceAll('    ', '  ');
  if (told.length > longestType) return null;
  const comment = checker.getDocumentationCommentOfSymbol(name);
  const begins = isValue ? `const ${name.name}:` : `type ${name.name} =`;
  return `${comment === '' ? '' : `/** ${comment} */\n`}${begins} ${told};`;
}

it.runIf(runsOnNode)('the reference is what the entries of the package export', async () => {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const api = new API({ cwd: root });
  try {
    const openProject = join(root, 'tsconfig.build.json');
    const { checker, program } = api.updateSnapshot({ openProject }).getProject(openProject)!;
    const sections = Object.entries(exports as Record<string, { default: string }>).map(
      ([path, { default: built }]) => {
        const source = join(root, built.replace('/dist', '').replace('.js', '.ts'));
        const file = program.getSourceFile(source)!;
        const head = /^\/\*\*([\s\S]*?)\*\//.exec(file.text)![1]!.replaceAll(/\s+(\* )?/g, ' ');
        const names = checker.getExportsOfModule(checker.getSymbolAtLocation(file)!);
        const told = names.map((name) => section(checker, name)).join('');
        return `\n## ${path.replace('.', 'ordeal')}\n\n${head.trim()}\n${told}`;
      },
    );
    await expect(introduction + sections.join('')).toMatchFileSnapshot('../docs/api.md');
  } finally {
    api.close();
  }
});
