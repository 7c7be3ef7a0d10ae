/** Learns a record that the consumers of a topic act on, and sends a series of them. */

import { KafkaClient } from '../../kafka/client/client.ts';
import { encodeRecord } from '../../kafka-services/load/load.ts';
import type { KafkaProcess } from '../../kafka-services/observe/process-state.ts';
import { fields } from '../read/repository.ts';
import { valuesOf } from '../run/outputs.ts';
import type { Session } from '../run/session.ts';
import { errorAfterRecord } from '../run/start-up.ts';
import type { CapturedRecord } from '../samples/captures.ts';
import { recordIn } from '../samples/handlers.ts';
import type { Samples } from '../samples/samples.ts';
import { typesIn } from '../samples/types.ts';
import { valueFor } from '../samples/values.ts';
import { filled, marked, markings, Slot, written } from '../template.ts';
import { inTurn } from './captured.ts';
import { learn, writesOf } from './learn.ts';
import type { InputTemplate } from './reads.ts';
import { type Candidate, seriesLength } from './series.ts';

/** Digits, because a key may be stored as a number. */
const key = new Slot('String(100 + (n % 8))', (n) => String(100 + (n % 8)));

/** `index` tells the marks of several topics apart. */
export async function sendRecords(
  session: Session,
  { shapes }: Samples,
  topic: string,
  index: number,
  captured: readonly CapturedRecord[],
): Promise<Candidate> {
  const { watcher, experiment } = session;
  const spelling = (name: string): string => name.toLowerCase().replace(/[^a-z]|s$/g, '');
  const shape = shapes.find(({ name }) => spelling(name).startsWith(spelling(topic)));
  const readers = session.running.filter((one) => session.topicsReadBy(one).includes(topic));
  const sources = readers.flatMap((one) => (one.command ? session.sourcesOf(one) : []));
  const declared = recordIn(typesIn(sources), sources, topic);
  const { headers } = declared ?? {};
  const prefix = index === 0 ? 'o' : `o${index}-`;
  const id = new Slot(`\`${prefix}\${n}\``, (n) => `${prefix}${n}`);
  const templateOf = (body: unknown): object => {
    const value = fields(marked(body, markings[2]!, 800 + index));
    // Only a value of its own shows which writes of a real process a record has caused.
    const isConstant = declared && written(filled(value, 1)) === written(filled(value, 2));
    return {
      key,
      headers,
      value: fields(body).id === 'o0' || isConstant ? { ...value, id } : value,
    };
  };
  const inputOf = (record: { key: string; value: unknown }): Candidate['inputs'][number] => ({
    key: record.key,
    values: valuesOf(
      typeof record.value === 'string' ? record.value : JSON.stringify(record.value),
    ),
    respondedUs: 0,
  });
  const send = (records: { key: string; value: unknown }[]): Promise<unknown> =>
    session.run((host) => {
      const { bootstrap } = experiment.cluster;
      const client = new KafkaClient({ host, clientId: 'init', bootstrap });
      const producer = client.producer({});
      const sent = records.map((one) => producer.sendAsync({ topic, ...encodeRecord(one) }));
      return Promise.all(sent).finally(() => client.close());
    });
  const latestOf = (): KafkaProcess[] => readers.map((one) => session.processesOf(one).at(-1)!);
  const waitUntil = async (isDone: (one: KafkaProcess) => boolean): Promise<void> => {
    for (let left = 45; left > 0 && !latestOf().every(isDone); left--) await session.wait(1);
  };
  let hasFailed = false;
  // An error can stop a consumer for good. It then reads each earlier attempt as the latest one.
  const restart = async (): Promise<void> => {
    for (const one of readers) session.restart(one);
    await session.wait(1);
    await waitUntil(({ positions, isJoining }) => positions.size > 0 && !isJoining);
  };
  const start = { body: declared && !shape ? declared.body : { id: 'o0', ...fields(shape?.body) } };
  let learned: { input: InputTemplate } = { input: start };
  const latest = (): string => JSON.stringify(filled(learned.input.body, 0));
  const attempts: Candidate['inputs'][number][] = [];
  const isCaptured = captured.length > 0;
  if (!isCaptured)
    learned = await learn(session, [start], valueFor, async (reads) => {
      learned = reads;
      const sinceUs = session.now;
      if (hasFailed) await restart();
      const [sentUs, writes] = [session.now, writesOf(session)];
      const record = { key: '100', headers, value: filled(reads.input.body, 0) };
      watcher.corrected.set(JSON.stringify(record.value), latest);
      await send([record]);
      await waitUntil(({ deliveredUs, end }) => deliveredUs >= sentUs || end !== null);
      await session.wait(2);
      attempts.push(inputOf({ ...record, value: filled(reads.input.body, 0) }));
      const errors = readers.flatMap((one) =>
        session.processesOf(one).flatMap((own) => errorAfterRecord(own, sinceUs) ?? []),
      );
      const statements = experiment.history.observed
        .of('sql')
        .filter(({ atUs }) => atUs >= sinceUs);
      // Class 22 is invalid data, and 23502 a missing value.
      errors.push(
        ...statements.flatMap(({ error }) => (/^(22|23502)/.test(error ?? '') ? error! : [])),
      );
      // A consumer that parses no JSON shows nothing that another attempt could use.
      hasFailed = errors.length > 0 && reads.wasParsed;
      // A consumer may drop what its validator rejects, without an error.
      const isDropped = reads.missed.length > 0 && writesOf(session) === writes;
      return { isAccepted: !hasFailed && !isDropped, error: errors.join('\n') };
    });
  const { input } = learned;
  if (hasFailed) await restart();
  session.learnedUs = session.now;
  const template = isCaptured ? inTurn(captured, 800 + index) : templateOf(input.body);
  // The attempts have used the number 0.
  const records = Array.from({ length: seriesLength }, (_, n) =>
    filled<{ key: string; value: object }>(template, n + 1),
  );
  await send(records);
  const inputs = records.map(inputOf);
  const todo = isCaptured
    ? null
    : 'This record has the fields that the service read. Check their values.';
  return {
    name: topic,
    end: { topic },
    inputs,
    all: [...attempts, ...inputs],
    load: {
      kind: 'topic',
      target: topic,
      source: written(template),
      needsSetUp: false,
      isCaptured,
      todo,
    },
    steps: 0,
    reachesKafka: true,
    writes: true,
  };
}
