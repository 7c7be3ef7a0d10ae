import { expect, it } from 'vitest';
import { buildBatch } from '../../src/kafka/records/builder.ts';
import { Contents, contentWith } from '../../src/kafka-services/observe/contents.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
const large = 'é'.repeat(2_000);
const asText = (): null => null;

const batchOf = (values: readonly string[], compression = 'none'): Uint8Array =>
  buildBatch({
    compression,
    records: values.map((one) => ({
      key: encode('k'),
      value: encode(one),
      timestamp: 1,
      headers: [],
    })),
  });

it.each(['none', 'gzip'])('reads small and large values after the request is gone: %s', (codec) => {
  const bytes = batchOf(['small', large], codec);
  const contents = new Contents().of(bytes, asText);
  bytes.fill(0);
  contents[1]!.valueBytes!.fill(0);
  expect(contents.map((one) => ({ ...one }))).toEqual(
    ['small', large].map((value) => ({
      key: 'k',
      value,
      headers: {},
      keyBytes: encode('k'),
      valueBytes: encode(value),
    })),
  );
});

it('reads a large value from the stored batch, also for a retry and a copy of the content', () => {
  const contents = new Contents();
  const [first, retry] = [1, 2].map(() => contents.of(batchOf([large]), asText));
  const copy = contentWith(first![0]!, { offset: 7 });
  const stored = batchOf([large]);
  contents.share(retry!, () => stored);
  // A real log never changes. This shows which bytes are read.
  stored.set(encode('ab'), stored.length - 3);
  expect([first![0]!, retry![0]!, copy].map(({ value }) => value!.slice(-2))).toEqual([
    'ab',
    'ab',
    'ab',
  ]);
});

it('keeps its own bytes if the stored batch has other records', () => {
  const contents = new Contents();
  const records = contents.of(batchOf([large]), asText);
  contents.share(records, () => batchOf(['è'.repeat(2_000)]));
  expect(records[0]!.value).toBe(large);
});

it('keeps the text of a value that a schema has decoded', () => {
  let hasSchema = true;
  const [content] = new Contents().of(batchOf([large]), () => (hasSchema ? '{"id":1}' : null));
  hasSchema = false;
  expect(content!.value).toBe('{"id":1}');
});
