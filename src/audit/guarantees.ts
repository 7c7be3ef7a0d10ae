/** The rows of the matrix, and what one trial says about each. */
import { nodeSettings } from '../kafka-suite/config/settings.ts';
import { violationInWords } from '../report/text/words.ts';
import type { TrialResult } from '../trial/run/result.ts';
import type { Model } from './settings/model.ts';

/** What a fault can put at risk. `availability` needs an outage that outlasts a failover. */
export type Subject = 'records' | 'offsets' | 'processing' | 'availability';

export interface Guarantee {
  readonly id: string;
  readonly title: string;
  readonly subject: Subject;
  /** The properties that check it. */
  readonly properties: readonly string[];
  meaning(model: Model): string;
  /** Why trials cannot show whether it holds for this configuration; null if they can. */
  whyUntestable?(model: Model): string | null;
}

/**
 * How long writes may stall: the controller fences the leader after its session, and the producer
 * may lose one request to that leader and one to stale metadata.
 */
export function failoverBoundMs({ configuration: { cluster, workload } }: Model): number {
  const { brokerSessionTimeoutMs } = nodeSettings(cluster.settings);
  return Math.min(3_600_000, brokerSessionTimeoutMs + 2 * workload.requestTimeoutMs + 5_000);
}

const needsAcks = ({ configuration }: Model): string | null =>
  configuration.workload.acks === 0 ? 'with acks=0 no write is acknowledged' : null;

const needsRetries = (model: Model): string | null =>
  needsAcks(model) ?? (model.retries ? null : 'retries=0 is not modelled');

export const noLoss: Guarantee = {
  id: 'no-loss',
  title: 'no acknowledged write lost',
  subject: 'records',
  properties: ['acked-not-lost', 'lost-write'],
  meaning: () => 'Every acknowledged record is still in the log after recovery.',
  whyUntestable: needsAcks,
};

export const guarantees: readonly Guarantee[] = [
  noLoss,
  {
    id: 'order',
    title: 'order',
    subject: 'records',
    properties: ['record-order'],
    meaning: () => "A producer's records with one key are stored in the order sent.",
    whyUntestable: needsRetries,
  },
  {
    id: 'no-duplicates',
    title: 'no duplicates',
    subject: 'records',
    properties: ['duplicate'],
    meaning: () => 'No record is stored twice. A consumer may still process a record again.',
    whyUntestable: needsRetries,
  },
  {
    id: 'offsets-durable',
    title: 'offsets durable',
    subject: 'offsets',
    properties: ['committed-offset-durable'],
    meaning: () => 'An acknowledged offset commit is not lost.',
  },
  {
    id: 'at-least-once',
    title: 'processed at least once',
    subject: 'processing',
    properties: ['processed-at-least-once'],
    meaning: () => 'The group skips no record that is in the log.',
    whyUntestable: ({ resets }) =>
      resets ? null : 'only auto.offset.reset=earliest and latest are modelled',
  },
  {
    id: 'available',
    title: 'available',
    subject: 'availability',
    properties: ['availability-promised'],
    meaning: (model) =>
      `Writes succeed again within ${failoverBoundMs(model) / 1000} s, while the fault lasts.`,
    whyUntestable: needsAcks,
  },
];

export interface Finding {
  readonly property: string;
  readonly message: string;
  /** The property that a replay reports: this one, or the cause that it is listed under. */
  readonly reportedAs: string;
  readonly atMs: number;
}

/** What broke the guarantee, whether or not the configuration had promised it; null if nothing. */
export function findingOf(result: TrialResult, guarantee: Guarantee): Finding | null {
  const finding = anomalyOf(result, guarantee);
  return finding !== null && isEffectOfLoss(result, guarantee) ? null : finding;
}

/**
 * After a loss, new records reuse the offsets of lost ones. A reader then sees records twice or out
 * of order, although the log does not store them so.
 */
export const isEffectOfLoss = (result: TrialResult, guarantee: Guarantee): boolean =>
  guarantee.subject === 'records' && guarantee !== noLoss && anomalyOf(result, noLoss) !== null;

function anomalyOf(result: TrialResult, { properties }: Guarantee): Finding | null {
  // The audit is not strict, so the violation of a diagnostic is listed as a suspicion.
  const found = [...result.violations, ...(result.suspicions ?? [])];
  for (const property of properties) {
    const violation = found.find((one) => one.property === property);
    if (violation !== undefined)
      return {
        property,
        reportedAs: property,
        atMs: violation.at,
        message: violationInWords(violation),
      };
    const allowed = result.anomalies?.find((a) => a.property === property && a.kind === 'allowed');
    if (allowed !== undefined)
      return {
        property,
        reportedAs: property,
        atMs: allowed.first.at,
        message: allowed.first.message,
      };
    const cause = found.find(({ brokeWith }) => brokeWith.some((p) => p === property));
    if (cause !== undefined) {
      const message = `${property} follows from this: ${violationInWords(cause)}`;
      return { property, reportedAs: cause.property, atMs: cause.at, message };
    }
  }
  return null;
}

/** Whether the check was exercised and saw no anomaly, not even an excused one. */
export const isConfirmed = (result: TrialResult, guarantee: Guarantee): boolean =>
  guarantee.properties.some((property) => (result.exercised?.[property]?.times ?? 0) > 0) &&
  anomalyOf(result, guarantee) === null &&
  !result.anomalies?.some(({ property }) => guarantee.properties.includes(property));
