/** Small pieces of text that several reporters use. */
/** `t=12.408 s` from virtual milliseconds. */
export const atSecond = (ms: number): string => `t=${(ms / 1000).toFixed(3)} s`;

/** `1:02:03`, `2:03` or `3.4 s`, whichever reads best. */
export function duration(ms: number): string {
  if (ms < 60_000) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1000);
  const [h, m, s] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  const two = (n: number): string => String(n).padStart(2, '0');
  return h > 0 ? `${h}:${two(m)}:${two(s)}` : `${m}:${two(s)}`;
}

/** `48 213`: thousands apart by a thin gap that needs no locale. */
export function grouped(n: number): string {
  return String(Math.round(n)).replace(/\B(?=(\d{3})+$)/g, ' ');
}

/** `1 run`, `2 runs`. */
export const counted = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

/** Up to this many nodes, each is named and drawn in full. */
export const mostNodesInFull = 16;

/** A long list becomes its first names and a count, such as `b1`, `b2`, `b3`, `97 more`. */
export const shortened = (names: readonly string[]): readonly string[] =>
  names.length <= mostNodesInFull ? names : [...names.slice(0, 3), `${names.length - 3} more`];

/** A story of many kinds of faults names the first of them. */
export function inShort(story: string): string {
  const kinds = story.split(' + ');
  return kinds.length <= 5
    ? story
    : `${kinds.slice(0, 4).join(' + ')} and ${kinds.length - 4} other kinds`;
}

/** Rows of cells as columns as wide as their widest cell; numbers to the right. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = header.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => row[column]!.length)),
  );
  const numeric = header.map((_, column) =>
    rows.every((row) => /^[\d.,: ×xs%/]*$/.test(row[column]!)),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, column) =>
        numeric[column] ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!),
      )
      .join('  ')
      .trimEnd();
  return [
    line(header),
    widths.map((width) => '─'.repeat(width)).join('  '),
    ...rows.map(line),
  ].join('\n');
}

/** `m2` of `m2-1334f348-afd7-46b3-a9c8-740feddb2a62`. */
export const memberName = (memberId: string): string =>
  memberId.replace(/-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/, '');

/** Outside a git repository, results store the commit as `unknown`. */
export const isCommit = (commit: string): boolean => commit !== 'unknown';

export const atCommit = (commit: string): string => (isCommit(commit) ? ` @ ${commit}` : '');

/** `a, b and 3 more`. */
export const firstFew = (all: readonly string[], most: number): string =>
  all.length > most + 1
    ? `${all.slice(0, most).join(', ')} and ${all.length - most} more`
    : all.join(', ');
