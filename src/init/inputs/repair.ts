/** Corrects an input from what validators and databases say about its fields. */
import { formats } from '../samples/values.ts';
import { filled, mapLeaves, type Path, valueAt, withValue } from '../template.ts';
import type { InputTemplate, Vocabulary } from './reads.ts';

/** Each has the groups `field` and, in or around it, `text`. Quotes have been removed. */
const complaints = [
  // zod and express-validator
  /\{(?=[^{}]*?\b(?:path|param|field): ?(?<field>\[[^\]]+\]|[\w.[\]]+))(?<text>[^{}]*)\}/g,
  // Ajv
  /(?:body|querystring|data)(?<field>[\w/]* must have required property \w+)/g,
  // class-validator, Joi and Yup
  new RegExp(
    String.raw`(?<field>[a-zA-Z][\w./[\]]*) (?<text>(?:is (?:a )?required|is not allowed|is missing|` +
      String.raw`should|must)(?:, (?!\w+ (?:is|should|must))|[^,\n}])*)`,
    'g',
  ),
  // zod's flatten()
  /(?<field>\w+): ?\[(?<text>(?:Required|Invalid|Expected|Too )[^\]]*)\]/g,
  /null value in column (?<field>\w+)/g,
  /column (?<field>\w+) of relation \w+ (?<text>does not exist)/g,
  /(?<text>Unrecognized) key(?:\(s\) in object)?: (?<field>\w+)/g,
];

/** The first that matches decides. `now` is the present value, or else a sample. */
const corrections: readonly [RegExp, (found: string, now: unknown) => unknown][] = [
  [/(?:should|does) not exist|is not allowed(?! to)|Unrecognized/, () => undefined],
  [
    /(?:one of(?: the following values)?|options|values|literal value, expected|enum value\. Expected):? ?\[? ?(?!the allowed)([\w.-]+)/,
    (first) => first,
  ],
  [/\barray\b/i, (_, now) => (Array.isArray(now) && now.length > 0 ? now : [{}])],
  [
    /(?:be an?|expected:?) ?(?:non-empty )?object|either object/i,
    (_, now) => (typeof now === 'object' ? now : {}),
  ],
  [/\b[gu]uid\b/i, () => formats.uuid],
  [/\b(?:an|valid|format:?) ?email\b/i, () => formats.email],
  [/\bur[li]\b/i, () => formats.url],
  [/\bdate(?:-?time)?\b|iso ?8601/i, () => formats.datetime],
  [/phone/i, () => formats.phone],
  [/\bboolean\b/i, () => true],
  [
    /(?:at least|longer than or equal to|>=|fewer than) ?(\d{1,3}) char/,
    (least, now) => String(now).padEnd(Number(least), 'x'),
  ],
  [/(?:not be less than|greater than(?: or equal to)?|>=?) ?(\d+)/, (least) => Number(least) + 1],
  [/number string/, () => '10'],
  [
    /(?:be(?: an?)?|expected:?) ?(?:number|int|positive)/i,
    (_, now) => (typeof now === 'number' ? now : 1),
  ],
  [
    /(?:be(?: an?)?|expected:?) ?string/i,
    (_, now) => (typeof now === 'object' ? 'sample' : String(now)),
  ],
  [
    /(?:at most|shorter than or equal to|<=) ?(\d+) char/,
    (most, now) => String(now).slice(0, Number(most)),
  ],
];

const spelling = (name: string): string => name.replaceAll('_', '').toLowerCase();

/** `missed` are the fields that packages asked for. They show how a column's field is spelled. */
export function repaired(
  input: InputTemplate,
  error: string,
  missed: readonly Path[],
  sampleFor: Vocabulary['sampleFor'],
): InputTemplate {
  const text = error
    .slice(0, 20_000)
    .replace(/pattern\\*": ?\\*".*?",/g, '')
    .replace(/\\+n|\s+(?=\s)/g, ' ')
    .replace(/[\\"'`]|&quot;|&#39;/g, '');
  const known = [...missed];
  mapLeaves(input, (_, path) => known.push(path));
  const byField = new Map<string, string>();
  for (const { groups } of complaints.flatMap((pattern) => [...text.matchAll(pattern)])) {
    const names = groups!.field!.replace('must have required property', '').match(/[\w-]+/g) ?? [];
    if (/^(body|querystring|query)$/.test(names[0] ?? '')) names.shift();
    const same = known.findLast(
      (path) => names.length === 1 && spelling(path.at(-1)!) === spelling(names[0]!),
    );
    const path = String(same ?? [input.body === undefined ? 'query' : 'body', ...names]);
    if (names.length > 0) byField.set(path, `${byField.get(path) ?? ''} ${groups!.text ?? ''}`);
  }
  let result = input;
  for (const [key, complaint] of byField) {
    const path = key.split(',');
    const now = valueAt(result, path) ?? sampleFor(path.findLast((name) => !/^\d+$/.test(name))!);
    const [pattern, correct] = corrections.find(([one]) => one.test(complaint)) ?? [];
    const value = correct ? correct(pattern!.exec(complaint)![1] ?? '', filled(now, 0)) : now;
    result = withValue(result, path, value === filled(now, 0) ? now : value);
  }
  // PostgreSQL names the value, not the field.
  const [, type, wrong] =
    /invalid input syntax for (?:type )?(\w+)[\w ]*: \\*"([^"\\]*)/.exec(error) ?? [];
  const right =
    type === 'uuid' ? formats.uuid : /time|date/.test(type ?? '') ? formats.datetime : 1;
  return mapLeaves(result, (leaf) =>
    type && String(leaf) === wrong ? right : leaf,
  ) as InputTemplate;
}
