/**
 * Verifies that on a healthy cluster each prepared transaction completes, and that each running
 * transactional producer of the built-in workload gets ready for its next transaction. It does not
 * verify how soon that happens during faults.
 */

import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros, secondsToMicros } from '../../../base/time.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { isPrepared } from './coordinator/state.ts';
import { preparedCompletes, producerProgresses } from './properties.ts';

/** Enough for several requests that run into their timeout. */
const withinUs = secondsToMicros(120);

/** Call it last in a trial. It takes no time unless something is unfinished. */
export async function transactionsFinish(experiment: ClusterSetting): Promise<void> {
  const { view, history, world, plan, model, report } = experiment;
  if (view.transactions.size === 0 && history.transactions.waiting.size === 0) return noCase;
  const prepared = () => [...view.transactions.values()].filter(isPrepared);
  const waiting = () =>
    [...history.transactions.waiting].filter(([by]) => world.machine(by).state === 'running');
  const fromUs = world.now;
  const limitUs = fromUs + withinUs + msToMicros(plan.workload.deliveryTimeoutMs);
  const isUnfinished = (): boolean => prepared().length + waiting().length > 0;
  if (isUnfinished()) await experiment.runWhile(isUnfinished, limitUs);
  const atUs = world.now;
  const ms = Math.round(microsToMs(atUs - fromUs));
  for (const { coordinator: partition } of view.transactions.values())
    atRisk(preparedCompletes, { partition });
  if (history.transactions.all.length > 0) atRisk(producerProgresses);
  const open = prepared().map(({ transactionalId, status, coordinator: partition }) => {
    const evidence = model.standing.proof(partition);
    return { about: { transactionalId, status, ms }, atUs, partition, evidence };
  });
  const blocked = waiting().map(([by, call]) => {
    return { about: { by, call, ms }, atUs, partition: null, evidence: model.standing.proof(null) };
  });
  const overdue = open.length > 0 ? preparedCompletes : producerProgresses;
  const isLate = await experiment.recovers(overdue, limitUs - fromUs, isUnfinished);
  for (const finding of open) report(preparedCompletes, { ...finding, isLate });
  for (const finding of blocked) report(producerProgresses, { ...finding, isLate });
}
