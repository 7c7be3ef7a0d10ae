/** The edits that turn the real files into what the simulated disk has after a loss. */

import { dirname } from 'node:path/posix';
import { Directory, type TreeNode } from '../../sim/disk-journal.ts';
import { type Attributes, type Edit, type Piece, typeOf } from './messages.ts';
import { RealFile } from './real-file.ts';

/** A file, a link or an empty directory, as it was when it lost a name. */
export interface Removed extends Attributes {
  readonly size: number;
  readonly pieces: readonly Piece[];
}

export interface Entry {
  readonly parent: Directory;
  readonly name: string;
  readonly node: TreeNode;
  readonly path: string;
}

/** A directory comes before what is in it. */
export const entriesOf = (parent: Directory, above = ''): Entry[] =>
  [...parent.entries].flatMap(([name, node]) => {
    const path = `${above}/${name}`;
    return [
      { parent, name, node, path },
      ...(node instanceof Directory ? entriesOf(node, path) : []),
    ];
  });

/** Files that the disk does not know stay in their directories, and move with them. */
export function* editsBetween(
  before: readonly Entry[],
  root: Directory,
  removed: WeakMap<TreeNode, Removed>,
): Iterable<Edit> {
  const after = entriesOf(root);
  const pathsAfter = new Map([
    [root, ''] as const,
    ...after.map((one) => [one.node, one.path] as const),
  ]);
  const stays = ({ parent, name, node }: Entry): boolean =>
    pathsAfter.has(parent) && parent.entries.get(name) === node;
  const staying = new Map(
    before.filter(stays).map((one) => [`${pathsAfter.get(one.parent)}/${one.name}`, one.node]),
  );
  const leaving = before.filter((one) => !stays(one));
  const leavingPaths = new Set(leaving.map(({ path }) => path));
  /** Where a node waits for its name: on its mount, in a directory that does not move. */
  const parked = new Map<TreeNode, string>();
  for (const { node, path } of leaving.reverse()) {
    if (!pathsAfter.has(node) || parked.has(node)) {
      yield { kind: 'remove', path };
      continue;
    }
    let top = path;
    for (let at = path; at !== '/'; at = dirname(at)) if (leavingPaths.has(at)) top = at;
    parked.set(node, `${dirname(top)}/.ordeal-${parked.size}`);
    yield { kind: 'rename', source: path, path: parked.get(node)! };
  }
  const placed = new Map([...staying].map(([path, node]) => [node, path]));
  const arriving = after.filter(({ path }) => !staying.has(path));
  // A hard link needs the directories of both names.
  const rankOf = ({ node }: Entry): number => (node instanceof Directory ? 0 : 1);
  for (const { node, path } of arriving.sort((a, b) => rankOf(a) - rankOf(b))) {
    if (parked.has(node)) yield { kind: 'rename', source: parked.get(node)!, path };
    else if (placed.has(node)) yield { kind: 'link', source: placed.get(node)!, path };
    else yield* recreating(path, removed.get(node)!);
    parked.delete(node);
    placed.set(node, path);
  }
  for (const path of parked.values()) yield { kind: 'remove', path };
  for (const { node, path } of after)
    if (node instanceof RealFile) for (const edit of node.edits.splice(0)) yield { ...edit, path };
}

function* recreating(path: string, { mode, user, group, size, pieces }: Removed): Iterable<Edit> {
  const source = typeOf(mode) === 'link' ? Buffer.from(pieces[0]!.bytes).toString('latin1') : '';
  yield { kind: 'create', path, source, mode, user, group };
  if (typeOf(mode) !== 'file') return;
  yield { kind: 'resize', path, position: size };
  for (const piece of pieces) yield { kind: 'write', path, ...piece };
}
