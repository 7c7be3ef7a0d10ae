/** Plausible values for fields of which only the name is known. */
import { isCredential, upperSnake } from '../../services/secret-names.ts';

export const password = 'Str0ng!Passw0rd';
export const token = 'placeholder-00000000000000000000';

/** By the formats of JSON Schema, in lower case and without hyphens. */
export const formats: Readonly<Record<string, string>> = {
  email: 'user@example.com',
  uuid: '3f2b8c1e-5d4a-4b6f-9a7c-1e2d3c4b5a69',
  url: 'https://example.com/sample',
  uri: 'https://example.com/sample',
  date: '2030-01-15',
  datetime: '2030-01-15T10:00:00.000Z',
  ipv4: '192.0.2.1',
  phone: '+14155552671',
};

/** Each pattern matches the last words of a name. The first match wins. */
const byName: readonly (readonly [RegExp, unknown])[] = (
  [
    ['(IS|HAS)_.*|ACTIVE|ENABLED|COMPLETED|PUBLISHED|AVAILABLE|VERIFIED', true],
    ['PASSWORD(_CONFIRM\\w*|\\d)?|PASSWD|PASS|PWD', password],
    ['E?MAIL(_ADDRESS)?|RECIPIENT', formats.email],
    ['UUID|GUID', formats.uuid],
    ['IDS', [1]],
    // Text suits most columns, and is a valid record key.
    ['ID', '1'],
    ['QUANTITY|QTY|COUNT|VERSION|PAGE|RATING|PRIORITY', 1],
    [
      'PRICE|AMOUNT|TOTAL|COST|VALUE|CENTS|SCORE|WEIGHT|LIMIT|DURATION|TEMPERATURE|LAT|LNG|LON|LATITUDE|LONGITUDE',
      10,
    ],
    ['STOCK|BALANCE|CAPACITY', 1000],
    ['AGE', 30],
    ['YEAR', 2020],
    ['ITEMS|PRODUCTS|LINES|CART', [{}]],
    ['TAGS|CATEGORIES|LABELS|MESSAGES', ['sample']],
    ['DATA|PAYLOAD|METADATA|PROPERTIES', { name: 'sample' }],
    ['(PHONE|MOBILE)(_NUMBER)?', formats.phone],
    ['URL|URI|LINK|IMAGE|AVATAR|WEBSITE', formats.url],
    ['DOB|BIRTH(_?DATE|DAY)?', '1990-01-15'],
    ['AT|DATE|TIME|TIMESTAMP|DEADLINE', formats.datetime],
    ['IP(_ADDRESS)?', formats.ipv4],
    ['ADDRESS|STREET', '1 Main Street'],
    ['ZIP(_?CODE)?|POSTAL_CODE', '94105'],
    ['CURRENCY', 'USD'],
    ['COUNTRY(_CODE)?', 'US'],
    ['STATUS', 'pending'],
    ['ROLE', 'user'],
    ['DESCRIPTION|CONTENT|MESSAGE|TEXT|BODY|COMMENT', 'A sample text for this field'],
  ] as const
).map(([words, value]) => [new RegExp(`(^|_)(${words})$`), value]);

/** A fresh JSON value. A name that says nothing gets a short string. */
export function valueFor(fieldName: string): unknown {
  const name = upperSnake(fieldName);
  const value = byName.find(([pattern]) => pattern.test(name))?.[1];
  return structuredClone(value) ?? (isCredential(name) ? token : 'sample');
}
