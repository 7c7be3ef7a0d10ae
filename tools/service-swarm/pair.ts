/** A generated service and its twin, which has one defect that loses records or stops it. */

import seedrandom from 'seedrandom';
import { checkedNote } from '../../src/report/checked-note.ts';
import { violationInWords } from '../../src/report/text/words.ts';
import { oncePer } from '../../src/services/context/end.ts';
import { timedTrial } from '../../src/sweep/trial/timed-trial.ts';
import { type Defect, type DefectName, defects } from './defects.ts';
import { type Description, describeService } from './description.ts';
import { Ledger } from './ledger.ts';
import { proofOf, scenarioWith } from './pair-scenario.ts';

export const styles = [
  'plain',
  'deduplicates',
  'caches',
  'parks',
  'coalesces',
  'retries-later',
] as const;

export type Check = 'flow' | 'handled';

export interface Variant extends Description {
  readonly variant: (typeof styles)[number] | DefectName;
  /** The defect of the pair. Only the twin has it as its `variant`. */
  readonly defect: DefectName;
  readonly idIn: 'value' | 'key' | 'header' | 'binary';
  readonly hasOldDrivers: boolean;
  readonly isRealProcess: boolean;
  /** A second, correct service on the same topic. */
  readonly neighbor: 'none' | 'commits' | 'never-commits';
}

/** Consecutive seeds go through the defects. */
export function describePair(seed: number): { correct: Variant; twin: Variant } {
  const random = seedrandom(`pair ${seed}`);
  const pick = <const T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  const names = Object.keys(defects) as DefectName[];
  const [style, defect] = [pick(...styles), names[seed % names.length]!];
  const { fits }: Defect = defects[defect];
  let service: Description;
  // A transaction and a stream leave no room for these defects. A write to the last two outputs
  // cannot fail, or is not visible to `handled`.
  do service = describeService(random.int32());
  while (
    service.client === 'streams' ||
    fits?.(service) === false ||
    ['transaction', 'report', 'dependency'].includes(service.output)
  );
  const { input, output, client, hasRegistry } = service;
  // Ordeal does not see the files of a real process, and the native clients are not built.
  const canBeReal = (client ?? 'kafkajs') === 'kafkajs' && output !== 'file' && style !== 'parks';
  const common = {
    ...service,
    seed,
    defect,
    handlesSigterm: true,
    idIn: input === 'http' || hasRegistry ? 'value' : pick('value', 'key', 'header', 'binary'),
    hasOldDrivers: random() < 0.3,
    isRealProcess: canBeReal && random() < 0.1,
    neighbor:
      input === 'topic' && service.createsTopics !== 'all' && random() < 0.15
        ? pick('commits', 'never-commits')
        : 'none',
  } as const;
  return { correct: { ...common, variant: style }, twin: { ...common, variant: defect } };
}

/** Only a trial with a ledger has its totals and `isFalsePass`. */
export interface Measured extends Partial<Ledger['totals']> {
  /** `threw` if the trial gave no verdict. */
  readonly verdict: string;
  /** The violations in words, or the reason. */
  readonly why: string;
  readonly wallMs: number;
  /** It failed in a way that the pair's defect explains. */
  readonly showsDefect: boolean;
  /** It passed and says that outputs were checked, although the ledger shows a loss. */
  readonly isFalsePass?: boolean;
}

/** One object for all seeds, so that they share a baseline. */
const scenarios = oncePer((service: Variant) =>
  oncePer((checks: readonly Check[]) => scenarioWith(service, checks)),
);

const loss = /^(flow-at-least-once|input-handled)$/;
const standstill = /^(flow-.*|input-handled|service-makes-progress|service-recovers)$/;

/** Runs a default seed or the pair's proof. A ledger needs a trace, which slows the trial. */
export async function measure(
  service: Variant,
  checks: readonly Check[],
  seed: number | 'proof',
  hasLedger = false,
): Promise<Measured> {
  const startedMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startedMs);
  const { getsStuck, proof }: Defect = defects[service.defect];
  const symptom = getsStuck ? standstill : loss;
  const ledger = hasLedger ? new Ledger() : null;
  try {
    const usual = scenarios(service)(checks);
    const given = seed === 'proof' ? proofOf(usual, proof(service)) : usual;
    const options = { trace: ledger, brokerChecks: false };
    const { record } = await timedTrial(given, String(seed), options);
    const { verdict, violations, reason } = record;
    // If the note has gaps only for the other service, billing counts as checked.
    const saysChecked = (): boolean =>
      verdict === 'pass' && !/unexplained|billing|not outputs/.test(checkedNote([record]) ?? '');
    return {
      verdict,
      why:
        violations.map((one) => `${one.property}: ${violationInWords(one)}`).join('; ') ||
        (reason ?? ''),
      wallMs: elapsedMs(),
      showsDefect: verdict === 'fail' && violations.some(({ property }) => symptom.test(property)),
      ...(ledger && { ...ledger.totals, isFalsePass: ledger.totals.lost > 0 && saysChecked() }),
    };
  } catch (error) {
    return { verdict: 'threw', why: String(error), wallMs: elapsedMs(), showsDefect: false };
  }
}
