/** Whether the code that is loading a module is prepared for the load to fail. */

import type { AnyNode, Position } from 'acorn';
import { fileCache } from '../../base/project-cache.ts';
import { readSource } from '../source/source.ts';
import { callerFrames } from '../source/stacks.ts';
import { childrenOf, parseTree } from '../source/syntax-tree.ts';
import { formatByTrial } from './compile.ts';
import { isFile } from './package-files.ts';

type Lines = readonly [first: number, last: number];

const blocksByFile = fileCache<readonly Lines[]>();
/** The loader that napi-rs generates catches errors only to try another binary. */
const napiLoader = 'Failed to load native binding';

/** Whether a caller is inside `try … catch`. Engines disagree about columns, so lines decide. */
export function isInsideTry(): boolean {
  return callerFrames().some(({ file, line }) => {
    const blocks = blocksByFile.get(file) ?? (isFile(file) ? tryBlocksOf(file) : []);
    blocksByFile.set(file, blocks);
    return blocks.some(([first, last]) => first <= line && line <= last);
  });
}

function tryBlocksOf(file: string): Lines[] {
  const { source, format } = readSource(file);
  const { code } = source;
  if (!/\bcatch\b/.test(code) || code.includes(napiLoader)) return [];
  const lineOf = ({ line, column }: Position): number =>
    source.original(line, column + 1)?.line ?? line;
  const blocks: Lines[] = [];
  const visit = (node: AnyNode): void => {
    if (node.type === 'TryStatement' && node.handler) {
      blocks.push([lineOf(node.loc!.start), lineOf(node.handler.loc!.start)]);
    }
    childrenOf(node).forEach(visit);
  };
  visit(parseTree(code, format === 'unsaid' ? formatByTrial(source) : format));
  return blocks;
}
