/** Members of a group that read while brokers fail, and what is owed to those who send. */
import { property, type ScenarioInput } from 'ordeal';
import { type Checker, reportEvidence, sendEvidence } from 'ordeal/checkers';

interface Unread {
  readonly partition: string;
  readonly offset: number;
}

const skipsNothing = property({
  name: 'skips-nothing',
  sentence: 'a group read on behind a record that none of its members was given',
  say: ({ partition, offset }: Unread) => `nobody read offset ${offset} of ${partition}`,
});

const readsOn = property({
  name: 'reads-on',
  sentence: 'long after all was whole again a group had not read to the end',
  say: ({ partition, offset }: Unread) => `${partition} was not read from offset ${offset} on`,
});

/** Faults end at 25 s. A record that is sent later must be read within 15 s. */
const healedUs = 25_000_000;
const readWithinUs = 15_000_000;

const checkReaders: Checker = ({ history }, report) => {
  const furthest = new Map<string, (typeof history.processes.reports)[number]>();
  const readAt = new Map<string, number>();
  for (const one of history.processes.reports) {
    const partition = `orders-${one.facts.partition}`;
    const place = `${partition}:${one.facts.offset}`;
    if (!readAt.has(place)) readAt.set(place, one.atUs);
    const before = furthest.get(partition)?.facts.offset ?? -1;
    if (Number(one.facts.offset) > Number(before)) furthest.set(partition, one);
  }
  for (const send of history.sends) {
    const { partition, offset, outcome, completedUs: atUs } = send;
    if (partition === null || outcome !== 'ok') continue;
    const readUs = readAt.get(`${partition}:${offset}`);
    if (readUs !== undefined && (atUs < healedUs || readUs - atUs <= readWithinUs)) continue;
    const last = furthest.get(partition);
    const isBehind =
      readUs === undefined && last !== undefined && Number(last.facts.offset) > offset;
    const others = last === undefined ? [] : [reportEvidence(last)];
    const evidence = [sendEvidence(send), ...others] as const;
    report(isBehind ? skipsNothing : readsOn, {
      about: { partition, offset },
      atUs,
      partition: null,
      evidence,
    });
  }
};

export const readersOf = (name: string, env: { CLIENT: string }) =>
  ({
    name,
    description: 'Two members of a group read while they and the brokers fail.',
    topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
    workload: { producers: 1, consumers: 0, recordsPerSecond: 10 },
    machines: { reader: { entry: new URL('./reader.mjs', import.meta.url), env, count: 2 } },
    phases: { chaosMs: 20_000, calmMs: 15_000 },
    faults: {
      random: {
        everyMs: 3_000,
        kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response'],
        durationMs: [200, 8_000],
        targets: ['reader1', 'reader2', 'leader of orders-0', 'leader of orders-1', 'controller'],
      },
    },
    checks: { properties: [skipsNothing, readsOn], checkers: [checkReaders] },
  }) satisfies ScenarioInput;
