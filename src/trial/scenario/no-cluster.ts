/**
 * `cluster: false`: services without Kafka. Validated, it is an ordinary scenario with no nodes, no
 * topics and no built-in clients. Its plans have neither `cluster` nor `topics`.
 */

import { clusterSchema } from '../../kafka-suite/config/scenario.ts';
import type { Workload } from '../../kafka-suite/config/workload.ts';
import { workloadSchema } from '../../kafka-suite/config/workload.ts';
import type { Plan } from './plan.ts';
import type { Scenario, ScenarioInput } from './scenario.ts';

export const noWorkload: Workload = workloadSchema.parse({ producers: 0, consumers: 0 });

/** The fields that need Kafka, with their values in a validated scenario that has no cluster. */
export const withoutKafka = {
  cluster: { ...clusterSchema.parse({}), brokers: 0, controllers: 0 },
  topics: [],
  workload: noWorkload,
  activities: { script: [] },
  promises: [],
  limp: 'none',
  swarm: false,
  security: undefined,
  groupConfigs: undefined,
  requires: undefined,
  brokerChecks: undefined,
} satisfies Partial<Scenario>;

/** A scenario that runs services, their dependencies and an HTTP load, and no broker. */
export interface ServiceScenarioInput extends Omit<ScenarioInput, keyof typeof withoutKafka> {
  cluster: false;
}

export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

export const hasCluster = ({ cluster }: Scenario): boolean => cluster.brokers > 0;

export const isPlanWithoutKafka = ({ cluster, topics, workload }: Partial<Plan>): boolean =>
  cluster === undefined && topics === undefined && isSame(workload, noWorkload);
