/**
 * Whom a fault on a live cluster means: as in a plan, or a client by the id that it gives itself.
 */

import { transactionCoordinatorOf } from '../../kafka-suite/faults/targets/group-roles.ts';
import {
  resolveTarget,
  targetKinds,
  targetProblem,
} from '../../kafka-suite/faults/targets/registry.ts';
import type { Stage } from '../../kafka-suite/faults/targets/target.ts';
import type { Affected } from './kind.ts';

const client = /^client (.+)$/;

/** In a trial clients are known by their machines, and transactional ids are their names. */
const transactions = {
  form: 'transaction coordinator of <transactional id>',
  means: 'the coordinator of that transactional id',
};

/** What a live cluster adds to the targets of a trial. */
export const clientTarget = {
  form: 'client <client id>',
  means: 'the connections of every client with this `client.id`',
};

/** Throws a RangeError that says what targets there are. */
export function affectedBy(target: string, stage: Stage): Affected {
  const { topology, view } = stage;
  const id = client.exec(target)?.[1];
  if (id !== undefined) return { machines: topology.brokers, client: id };
  const transactional = transactionCoordinatorOf.match(target);
  if (transactional !== null) {
    return { machines: transactionCoordinatorOf.resolve(transactional, stage), client: null };
  }
  const problem = targetProblem(target, { topology, partitions: [...view.partitions.keys()] });
  if (problem !== null) throw new RangeError(`${problem}, or ${clientTarget.form}`);
  return { machines: resolveTarget(target, stage), client: null };
}

const ofTrialsOnly = /<client>|<process>|member of|^rack|trigger client/;

export const liveTargets = [
  ...targetKinds.filter(({ form }) => !ofTrialsOnly.test(form)),
  transactions,
  clientTarget,
];
