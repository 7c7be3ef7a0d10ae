/** `ordeal/streams` as a service imports it in a trial: the same library, on its simulated machine. */
import type { Host } from '../../host/host.ts';
import type { ClientRules } from '../../kafka/client/rules.ts';
import type { Topology } from '../../kafka/streams/contract.ts';
import { type Place, StreamsApplication } from '../../kafka/streams/driver/application.ts';
import { type StreamsConfig, StreamsError } from '../../kafka/streams/driver/config.ts';
import * as dsl from '../../kafka/streams/dsl/index.ts';
import type { Realm } from '../../node-runtime/process/realm.ts';

export function streamsModule(realm: Realm, rules: Partial<ClientRules>): object {
  const { timers } = realm.host;
  // Entering the realm tells it that the user's callbacks are in no endless loop.
  const host: Host = {
    ...realm.host,
    timers: {
      after: (delayUs, callback) => timers.after(delayUs, () => realm.enter(callback)),
      soon: (callback) => timers.soon(callback),
    },
  };
  const open = ({ applicationId, stateDir = 'ordeal-streams' }: StreamsConfig): Place => ({
    host,
    rules,
    folder: encodeURIComponent(`${stateDir}/${applicationId}`),
    warn: (message) => realm.output('stderr', `${message}\n`),
    release: realm.beginOperation(),
  });
  class KafkaStreams extends StreamsApplication {
    constructor(topology: Topology, config: StreamsConfig) {
      super(topology, config, open);
    }
  }
  return { ...dsl, KafkaStreams, StreamsError };
}
