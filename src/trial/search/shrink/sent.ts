import { microsToMs } from '../../../base/time.ts';
import type { ScriptedRecord } from '../../../kafka-suite/config/workload.ts';
import { probeKey } from '../../../kafka-suite/workload/values.ts';
import type { TrialOutcome } from '../../run/outcome.ts';

/** What the producers of a trial sent, as a script that has them send it again. */
export function sentIn({ history, chaosUs }: Pick<TrialOutcome, 'history' | 'chaosUs'>) {
  const sends = history.sends.filter(({ key }) => key !== probeKey);
  return sends.map(
    ({ producer, topic, key, invokedUs }): ScriptedRecord => ({
      by: `p${producer}`,
      atMs: microsToMs(invokedUs - chaosUs),
      topic,
      // `p1-7`: the producer's key number 7.
      key: key === null ? null : Number(key.slice(key.indexOf('-') + 1)),
    }),
  );
}
