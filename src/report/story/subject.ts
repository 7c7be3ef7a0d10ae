/** What a story follows: the violation's subject, and the records and clients of its evidence. */

import type { Evidence } from '../../kafka-suite/checks/evidence.ts';
import type { ViolationReport } from '../../trial/run/result.ts';

/** A record that stands, or stood, at a place. */
export interface RecordSubject {
  /** Null where only the place is known. */
  readonly value: number | null;
  readonly partition: string;
  /** 2 for the second topic of that name. */
  readonly topic: number;
  /** −1 where the story is of the partition and none of its records. */
  readonly offset: number;
  /** It was written after this. */
  readonly fromUs: number;
  readonly acknowledged: { readonly atUs: number; readonly to: string } | null;
  /** `offset 3 of orders-0`, where it is what a group made of that. */
  readonly resultOf: string | null;
}

export interface Wait {
  readonly machine: string;
  readonly fromUs: number;
  readonly untilUs: number;
}

export interface Subject {
  readonly records: readonly RecordSubject[];
  readonly partition: string | null;
  readonly group: string | null;
  /** When clients of the case had something to wait for. */
  readonly waits: readonly Wait[];
  /** When the first reader took the record; endless where none is told of. */
  readonly takenUs: number;
  /** When the promise was seen to be broken. */
  readonly atUs: number;
  /** When the last of what proves it happened. */
  readonly untilUs: number;
}

type Of<Is extends Evidence['is']> = Extract<Evidence, { is: Is }>;

const mostRecords = 3;
/** Its story is that of the quorum. */
const metadataPartition = '__cluster_metadata-0';

export function subjectOf({ subject = {}, evidence, at }: ViolationReport): Subject {
  const ofKind = <Is extends Evidence['is']>(is: Is): Of<Is>[] =>
    evidence.filter((one): one is Of<Is> => one.is === is);
  const sends = ofKind('send');
  const records = [
    ...sends.filter(({ outcome, offset }) => outcome === 'ok' && offset >= 0).map(sent),
    ...ofKind('read').flatMap((read) => readAgain(read, sends)),
  ];
  const results = ofKind('read').flatMap(resultRead);
  const [seen] = ofKind('observation').map(({ observation }) => observation);
  const named =
    subject.partition ?? records[0]?.partition ?? (seen as { partition?: string })?.partition;
  const partition = named === metadataPartition ? null : plainName(named);
  if (records.length === 0 && partition !== null) {
    const { offset = -1 } = subject;
    const read = ofKind('read').find((one) => one.partition === partition && one.offset === offset);
    records.push(placed({ value: read?.value ?? null, partition: named, offset }));
  }
  const times = evidence.flatMap((one) => ('atUs' in one ? [one.atUs] : []));
  const untilUs = Math.max(at * 1000 + 1000, ...times);
  const fromUs = Math.min(...times, at * 1000);
  const members = ofKind('member').map(({ by: machine }) => ({ machine, fromUs, untilUs }));
  const taken = [
    ...ofKind('read').filter(({ resultOf }) => resultOf === undefined),
    ...ofKind('member').filter(({ does }) => does === 'processed'),
  ];
  return {
    records: uniquePlaces([...records, ...results]).slice(0, mostRecords),
    partition,
    group: subject.group ?? ofKind('member')[0]?.group ?? null,
    waits: [...sends.map(waitOf), ...members],
    takenUs: Math.min(...taken.map(({ atUs }) => atUs)),
    atUs: at * 1000,
    untilUs,
  };
}

function waitOf(send: Of<'send'>): Wait {
  const { atUs: fromUs, completedUs } = send;
  const untilUs = completedUs < fromUs ? Number.POSITIVE_INFINITY : completedUs;
  return { machine: producerOf(send), fromUs, untilUs };
}

const producerOf = ({ producer }: Of<'send'>): string => `p${producer}`;

function sent(send: Of<'send'>): RecordSubject {
  const { value, partition, offset, atUs: fromUs, completedUs: atUs } = send;
  const acknowledged = { atUs, to: producerOf(send) };
  return { ...placed({ value, partition, offset }), fromUs, acknowledged };
}

interface Placed {
  readonly value: number | null;
  /** `orders-0#2` in the second topic of that name. */
  readonly partition: unknown;
  readonly offset: number;
}

function placed({ value, partition, offset }: Placed): RecordSubject {
  const [, nth = 1] = /#(\d+)$/.exec(String(partition)) ?? [];
  const place = { value, partition: plainName(partition)!, topic: Number(nth), offset };
  return { ...place, fromUs: 0, acknowledged: null, resultOf: null };
}

/** A value that was sent once and read at another place stands there too. */
function readAgain({ value, partition, offset }: Of<'read'>, sends: Of<'send'>[]): RecordSubject[] {
  const send = sends.find((one) => one.value === value);
  if (send === undefined) return [];
  return [{ ...placed({ value, partition, offset }), fromUs: send.atUs }];
}

function resultRead({ value, partition, offset, resultOf }: Of<'read'>): RecordSubject[] {
  if (resultOf === undefined) return [];
  return [{ ...placed({ value, partition, offset }), resultOf }];
}

function uniquePlaces(records: readonly RecordSubject[]): RecordSubject[] {
  const byPlace = new Map<string, RecordSubject>();
  for (const record of records) {
    const place = `${record.partition}@${record.offset}`;
    if (!byPlace.has(place)) byPlace.set(place, record);
  }
  return [...byPlace.values()];
}

/** `orders-0` also for the second topic of that name, `orders-0#2`. */
const plainName = (name: unknown): string | null =>
  typeof name === 'string' && name !== '' ? name.replace(/#\d+$/, '') : null;
