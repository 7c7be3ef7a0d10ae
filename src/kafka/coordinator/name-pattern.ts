/**
 * Topics and transactional ids by pattern (Kafka's brokers have RE2's): it has to match a whole
 * name, and costs time that is linear in it, whatever the pattern. What is matched against is
 * bounded by the names there are; the pattern itself by the size of its compiled form.
 */
import { RE2JS } from 're2js';

/** The longest string of the protocol. */
const maxBytes = 32_767;
/** A repetition is compiled to copies, so that a short pattern can take much memory. */
export const maxPatternSize = 250_000;
const maxProblemLength = 300;

/** The names that match, ascending; or, as a text, why there is no such pattern. */
export function matchingNames(pattern: string, names: Iterable<string>): string[] | string {
  const regex = compiled(pattern);
  if (typeof regex === 'string') return regex;
  const found: string[] = [];
  for (const name of names) if (regex.matches(name)) found.push(name);
  return found.sort();
}

export function patternProblem(pattern: string): string | null {
  const regex = compiled(pattern);
  return typeof regex === 'string' ? regex : null;
}

function compiled(pattern: string): RE2JS | string {
  if (new TextEncoder().encode(pattern).length > maxBytes) {
    return `the pattern is longer than ${maxBytes} bytes`;
  }
  if (expandedSize(pattern) > maxPatternSize) {
    return `the pattern has more than ${maxPatternSize} elements with its repetitions written out`;
  }
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    return (error instanceof Error ? error.message : String(error)).slice(0, maxProblemLength);
  }
}

const token = new RegExp(
  [
    /\{(\d{1,4})(?:,(\d{0,4}))?\}/, // a counted repetition
    /\\Q.*?(?:\\E|$)/, // quoted text
    /\\x\{\w{1,8}\}|\\./, // an escape
    /\[\^?\]?(?:\[:\^?\w{1,8}:\]|\\.|[^\]])*\]?/, // a character class
    /./,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gs',
);

/** The number of elements if every counted repetition is written out. */
function expandedSize(pattern: string): number {
  const groupStarts: number[] = [];
  let size = 0;
  let lastStart = 0;
  for (const [text, least, most] of pattern.matchAll(token)) {
    if (least !== undefined) {
      size += (size - lastStart) * Math.max(0, Number(most || least) - 1);
      if (size > maxPatternSize) break;
      continue;
    }
    if (text === '(') groupStarts.push(size);
    lastStart = text === ')' ? (groupStarts.pop() ?? 0) : size;
    size += text.startsWith('\\Q') ? text.length : 1;
  }
  return size;
}
