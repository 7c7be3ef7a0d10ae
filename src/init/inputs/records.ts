/** Learns a record that the consumers of a topic act on, and sends a series of them. */

import { KafkaClient } from '../../kafka/client/client.ts';
import { encodeRecord, type WithSchema } from '../../kafka-services/load/load.ts';
import type { KafkaProcess } from '../../kafka-services/observe/process-state.ts';
import { addObstacle } from '../draft.ts';
import { attempt, fields } from '../read/repository.ts';
import { valuesOf } from '../run/outputs.ts';
import type { Session } from '../run/session.ts';
import { errorAfterRecord } from '../run/start-up.ts';
import type { CapturedRecord } from '../samples/captures.ts';
import { type Fixture, fixturesFor } from '../samples/fixtures.ts';
import type { Samples } from '../samples/samples.ts';
import { decoded } from '../samples/schema-files.ts';
import { valueFor } from '../samples/values.ts';
import { captureRecords } from '../steps.ts';
import { filled, marked, markings, Slot, written } from '../template.ts';
import { inTurn } from './captured.ts';
import { learn, writesOf } from './learn.ts';
import type { InputTemplate } from './reads.ts';
import { type Candidate, seriesLength } from './series.ts';

/** Digits, because a key may be stored as a number. */
const key = new Slot('String(100 + (n % 8))', (n) => String(100 + (n % 8)));

/** `index` tells the marks of several topics apart. Undefined if no record fits the schema. */
export async function sendRecords(
  session: Session,
  { shapes, fixtures }: Samples,
  topic: string,
  index: number,
  captured: readonly CapturedRecord[],
): Promise<Candidate | undefined> {
  const { watcher, experiment } = session;
  const codec = experiment.observer.topicCodecs.get(`${topic} value`);
  const withSchema: WithSchema = (part, given) =>
    part === 'value' && given !== null ? codec?.encode(given) : undefined;
  const spelling = (name: string): string => name.toLowerCase().replace(/[^a-z]|s$/g, '');
  const shape = shapes.find(({ name }) => spelling(name).startsWith(spelling(topic)));
  const readers = session.running.filter((one) => session.topicsReadBy(one).includes(topic));
  const hasRealReader = readers.some(({ command }) => command);
  const prefix = index === 0 ? 'o' : `o${index}-`;
  const id = new Slot(`\`${prefix}\${n}\``, (n) => `${prefix}${n}`);
  const templateOf = (body: unknown): object => {
    const value = fields(marked(body, markings[2]!, 800 + index));
    // Only a value of its own shows which writes of a real process a record has caused.
    const isConstant = hasRealReader && written(filled(value, 1)) === written(filled(value, 2));
    return {
      key,
      value: fields(body).id === 'o0' || isConstant ? { ...value, id } : value,
    };
  };
  const inputOf = (record: { key: string; value: unknown }): Candidate['inputs'][number] => ({
    key: record.key,
    values: valuesOf(
      typeof record.value === 'string' || Buffer.isBuffer(record.value)
        ? String(record.value)
        : JSON.stringify(record.value),
    ),
    respondedUs: 0,
  });
  const send = (records: { key: string; value: unknown }[]): Promise<unknown> =>
    session.run((host) => {
      const { bootstrap } = experiment.cluster;
      const client = new KafkaClient({ host, clientId: 'init', bootstrap });
      const producer = client.producer({});
      const sent = records.map((one) =>
        producer.sendAsync({ topic, ...encodeRecord(one, withSchema) }),
      );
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
  const start = { body: { id: 'o0', ...fields(shape?.body) } };
  let learned: { input: InputTemplate } = { input: start };
  const latest = (): string => JSON.stringify(filled(learned.input.body, 0));
  const attempts: Candidate['inputs'][number][] = [];
  /** Returns the errors that the readers reported, and whether the record caused a write. */
  const deliver = async (record: { key: string; value: unknown }): Promise<[string[], boolean]> => {
    const sinceUs = session.now;
    if (hasFailed) await restart();
    const [sentUs, writes] = [session.now, writesOf(session)];
    watcher.corrected.set(
      typeof record.value === 'string' ? record.value : JSON.stringify(record.value),
      latest,
    );
    await send([record]);
    await waitUntil(({ deliveredUs, end }) => deliveredUs >= sentUs || end !== null);
    await session.wait(2);
    const errors = readers.flatMap((one) =>
      session.processesOf(one).flatMap((own) => errorAfterRecord(own, sinceUs) ?? []),
    );
    return [errors, writesOf(session) > writes];
  };
  const slotOf = (records: readonly CapturedRecord[]): Slot =>
    inTurn(codec ? records.map((one) => decoded(one, codec)) : records, 800 + index, !!codec);
  const firstThatWrites = async (): Promise<Fixture | undefined> => {
    for (const one of fixturesFor(fixtures, topic, (word) => session.mentions(word))) {
      const record = attempt(() =>
        filled<{ key: string; value: unknown }>(slotOf([one.record]), 0),
      );
      if (record === undefined) continue;
      learned = { input: { body: codec ? record.value : JSON.parse(String(record.value)) } };
      const [errors, hasWritten] = await deliver(record);
      attempts.push(inputOf(record));
      hasFailed = errors.length > 0;
      if (hasWritten && !hasFailed) return one;
    }
    learned = { input: start };
    return undefined;
  };
  const isCaptured = captured.length > 0;
  const fixture = isCaptured ? undefined : await firstThatWrites();
  const given = fixture ? [fixture.record] : captured;
  if (given.length === 0 && !codec)
    learned = await learn(session, [start], valueFor, async (reads) => {
      learned = reads;
      const sinceUs = session.now;
      const record = { key: '100', value: filled(reads.input.body, 0) };
      const [errors, hasWritten] = await deliver(record);
      attempts.push(inputOf({ ...record, value: filled(reads.input.body, 0) }));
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
      const isDropped = reads.missed.length > 0 && !hasWritten;
      return { isAccepted: !hasFailed && !isDropped, error: errors.join('\n') };
    });
  const { input } = learned;
  if (hasFailed) await restart();
  session.learnedUs = session.now;
  let template: object;
  try {
    template = given.length > 0 ? slotOf(given) : templateOf(input.body);
    encodeRecord(filled(template, 1), withSchema);
  } catch (error) {
    const problem = `No record for ${topic} fits its schema: ${(error as Error).message}`;
    addObstacle(session.draft, null, problem, captureRecords(topic));
    return undefined;
  }
  // The attempts have used the number 0.
  const records = Array.from({ length: seriesLength }, (_, n) =>
    filled<{ key: string; value: object }>(template, n + 1),
  );
  await send(records);
  const inputs = records.map(inputOf);
  const advice = fixture
    ? `This record comes from ${JSON.stringify(fixture.path)}. Check that it is a usual input.`
    : hasRealReader
      ? 'This record is a guess. Replace it with a real one.'
      : 'This record has the fields that the service read. Check their values.';
  const todo = isCaptured ? null : advice;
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
