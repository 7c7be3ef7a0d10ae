/**
 * Verifies that the records of services fit the scenario's `schemas`, or the registered schema that
 * their value names. It does not verify the load's records, which may be malformed, or their copies.
 */

import { noCase } from '../../harness/check/exit.ts';
import { flowContent } from '../../services/checks/properties.ts';
import { brief } from '../../services/story/brief.ts';
import { labelOf, Story } from '../../services/story/story.ts';
import type { KafkaContext } from '../context.ts';
import { loadMachine } from '../load/load.ts';
import { decoderOf } from '../load/schemas.ts';
import { SpoiledRecords } from '../load/spoiled.ts';
import type { ProduceEvent } from '../observe/observed.ts';
import { tellProduce } from '../record-trail.ts';

interface Mismatch {
  readonly service: string;
  readonly write: ProduceEvent;
  /** The record's index in the write. */
  readonly at: number;
  readonly part: 'key' | 'value';
}

export function checkSchemas(context: KafkaContext): void {
  const { observer, history, processes } = context;
  if (observer.topicCodecs.size === 0 && !observer.codec) return noCase;
  const spoiled = new SpoiledRecords(context);
  const malformedInputs = new Set<string>();
  const found: Mismatch[] = [];
  for (const write of history.observed.of('produce'))
    for (const part of ['key', 'value'] as const) {
      const { machine, topic, records } = write;
      const hasFile = observer.topicCodecs.has(`${topic} ${part}`);
      // A key that is a big-endian number can look like a header.
      if (!hasFile && part === 'key') continue; // no case
      const decode = decoderOf(observer, topic);
      const service = processes.on(machine)[0]?.service;
      for (const [at, record] of records.entries()) {
        const [bytes, text] = [record[`${part}Bytes`], record[part] ?? ''];
        // Only a record that was left undecoded can be a mismatch. One that was decoded may not
        // decode again, because a wiped registry can give its schema id to another schema.
        const namesSchema = bytes && text.startsWith('\0') && observer.codec?.isRegistered?.(bytes);
        if (!hasFile && !namesSchema) continue; // no case
        if (!bytes || decode(part, bytes) !== null) continue; // holds
        if (machine === loadMachine) malformedInputs.add(text);
        else if (service && !malformedInputs.has(text) && !spoiled.isBadValue(text))
          found.push({ service, write, at, part });
      }
    }
  // No reader gets a record that was rejected or aborted.
  const stored = found.filter(
    ({ write }) => context.logs()(write.partition).fateOf(write) === 'committed',
  );
  for (const all of Map.groupBy(stored, (one) => `${one.service} ${one.write.topic}`).values())
    report(context, all[0]!, all.length);
}

function report(
  context: KafkaContext,
  { service, write, at, part }: Mismatch,
  count: number,
): void {
  const record = write.records[at]!;
  const about = {
    service,
    cause: 'undecodable' as const,
    flow: write.topic,
    id: labelOf(record),
    to: write.topic,
    count,
    expected: `a ${part} that fits the schema, so its readers cannot decode it`,
    actual: brief(JSON.stringify(record[part]), 200),
  };
  context.findings.violation(flowContent, about, () => {
    const story = new Story(context);
    story.blame(tellProduce(story, write, about.id, write.offset + at, 'committed'));
    return { story };
  });
}
