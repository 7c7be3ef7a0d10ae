/** The node that a machine of a live cluster runs: Kafka's, with the orders in force about it. */

import type { Program } from '../../host/host.ts';
import { kafkaNode } from '../../kafka/broker/node.ts';
import type { NodeConfig } from '../../kafka/config.ts';
import type { Observe } from '../../kafka/observation.ts';
import type { NodeMeter } from '../metrics/node-meter.ts';
import type { Disturbances } from './disturbances.ts';
import { fillable } from './full-disk.ts';
import { disturbed } from './requests.ts';

export function disturbedNode(
  config: NodeConfig,
  observe: Observe,
  disturbances: Disturbances,
  meter: NodeMeter,
): Program {
  return (host) => {
    const intercept = disturbed(host, disturbances, meter);
    const metered: Observe = (observation) => {
      meter.observe(observation);
      observe(observation);
    };
    const program = kafkaNode(config, metered, {}, intercept);
    return program({ ...host, disk: fillable(host.disk, disturbances) });
  };
}
