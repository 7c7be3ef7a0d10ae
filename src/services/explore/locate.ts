/** Names a line of a service in a way that does not depend on its number or the project's place. */

import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import { sourceText } from '../../node-runtime/source/sites.ts';
import { brief } from '../story/brief.ts';
import type { Point } from './point.ts';

const occurrences = new WeakMap<SourceSite, number>();

/** `entry` is the real path of the service's entry file. */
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

/** The line of an effect, and the line that called it if it is in a shared helper. */
export const placeOf = (site: SourceSite, entry: string): string =>
  [site, site.caller ?? []]
    .flat()
    .map((one) => {
      const { file, code, occurrence } = lineOf(one, entry);
      return `${file.slice(-100)}: ${brief(code)}${occurrence > 1 ? ` (${occurrence})` : ''}`;
    })
    .join(' from ');
