/** Identifies a source line independently of its line number and of the project's directory. */

import { fnv1a } from '../../../base/fnv.ts';
import { chainOf } from '../../../node-runtime/probe/call-chain.ts';
import type { SourceSite } from '../../../node-runtime/probe/probe.ts';
import { sourceText } from '../../../node-runtime/source/sites.ts';
import { brief } from '../../story/brief.ts';
import type { Point } from '../point.ts';

const occurrences = new WeakMap<SourceSite, number>();

/**
 * Identifies a source line by its file, its text and which occurrence of that text it is. The file
 * is relative to the folder of `entry`, the real path of the service's entry file.
 */
export function lineOf(
  site: SourceSite | null,
  entry: string,
): Omit<Point, 'effect' | 'operation'> {
  if (site === null) return { file: '', code: '', occurrence: 1 };
  if (!occurrences.has(site)) {
    const earlier = (sourceText(site.file) ?? '').split('\n').slice(0, site.line - 1);
    occurrences.set(
      site,
      1 + earlier.filter((one) => one.trim().slice(0, 200) === site.text).length,
    );
  }
  const [from, to] = [entry.split('/').slice(0, -1), site.file.split('/')];
  const shared = to.findIndex((name, at) => name !== from[at]);
  const file = '../'.repeat(from.length - shared) + to.slice(shared).join('/');
  return { file, code: site.text, occurrence: occurrences.get(site)! };
}

const via = ', via ';
const mostPlaceLength = 500;

/**
 * Returns a name for the code path to a request: its source line, that line's caller in another
 * file, and the outermost caller.
 */
export function placeOf(site: SourceSite, entry: string): string {
  const named = (one: SourceSite): string => {
    const { file, code, occurrence } = lineOf(one, entry);
    return `${file.slice(-100)}: ${brief(code)}${occurrence > 1 ? ` (${occurrence})` : ''}`;
  };
  const line = `at ${[site, site.caller ?? []].flat().map(named).join(' from ')}`;
  const others = chainOf(site)
    .slice(1)
    .filter((one) => one !== site.caller);
  if (others.length === 0) return line;
  const names = others.map(named);
  // The calls in between would fill a screen, so only their hash is included.
  const between = names.length > 1 ? ` [${fnv1a(names.join()).toString(36)}]` : '';
  return (line + via + names.at(-1)).slice(0, mostPlaceLength - between.length) + between;
}

/**
 * Removes the call chain from the name of a code path, which leaves the form used for a line with
 * only one chain. Fault plans of release 0.8.0 have only this form.
 */
export const withoutChain = (place: string): string => place.split(via, 1)[0]!;
