/**
 * Verifies that each planned addition or removal of a broker completes once the faults have ended.
 * It does not verify how evenly the replicas are spread.
 */
import { atRisk } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import { reported } from '../../../harness/check/exit.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { brokerChangeCompletes } from './properties.ts';

export async function brokerChangesComplete(trial: ClusterSetting): Promise<void> {
  const { membership, model, report, scenario, world } = trial;
  const { healWithinMs: withinMs } = scenario.phases;
  if (membership.changes.length > 0) atRisk(brokerChangeCompletes);
  const pending = membership.changes.filter(({ isDone }) => !isDone);
  for (const change of pending) {
    await trial.runWhile(() => !change.isDone, world.now + msToMicros(withinMs));
    if (change.isDone) continue; // holds
    const { kind, broker, step } = change;
    report(brokerChangeCompletes, {
      about: { kind, broker, step, withinMs },
      atUs: world.now,
      partition: null,
      evidence: model.standing.proof(null),
    });
    return reported;
  }
  if (pending.length > 0) await trial.awaitHealth('the last change of brokers');
}
