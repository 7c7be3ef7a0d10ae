/**
 * Warns of the records of services that do not fit the scenario's `schemas`, or the registered
 * schema that their value names. Checks see such a record as plain text. The load may send
 * malformed records, and a service may forward those.
 */

import { noCase } from '../../harness/check/exit.ts';
import type { KafkaContext } from '../context.ts';
import { loadMachine } from '../load/load.ts';
import { decoderOf } from '../load/schemas.ts';
import { SpoiledRecords } from '../load/spoiled.ts';

export function noteSchemaMismatches(context: KafkaContext): void {
  const { observer, history, processes, findings } = context;
  if (observer.topicCodecs.size === 0 && !observer.codec) return noCase;
  const spoiled = new SpoiledRecords(context);
  const malformedInputs = new Set<string>();
  for (const { machine, topic, records } of history.observed.of('produce'))
    for (const part of ['key', 'value'] as const) {
      const hasFile = observer.topicCodecs.has(`${topic} ${part}`);
      // A key that is a big-endian number can look like a header.
      if (!hasFile && part === 'key') continue; // no case
      const decode = decoderOf(observer, topic);
      const service = processes.on(machine)[0]?.service;
      const message = `${service} wrote a ${part} to ${topic} that does not fit its schema, so no check could read its fields`;
      for (const record of records) {
        const [bytes, text] = [record[`${part}Bytes`], record[part] ?? ''];
        // Only a record that was left undecoded can be a mismatch. One that was decoded may not
        // decode again, because a wiped registry can give its schema id to another schema.
        const namesSchema = bytes && text.startsWith('\0') && observer.codec?.isRegistered?.(bytes);
        if (!hasFile && !namesSchema) continue; // no case
        if (!bytes || decode(part, bytes) !== null) continue; // holds
        if (machine === loadMachine) malformedInputs.add(text);
        else if (service && !malformedInputs.has(text) && !spoiled.isBadValue(text))
          findings.warnings.add('schema-mismatch', service, message, 1, topic);
      }
    }
}
