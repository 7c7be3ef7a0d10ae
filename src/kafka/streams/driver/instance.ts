import type { Offset } from '../../../base/ids.ts';
import type { Host } from '../../../host/host.ts';
import type { ConsumedRecord } from '../../client/consume/consumer-types.ts';
import type { ClientRules } from '../../client/rules.ts';
import type { DropReason, Topology } from '../contract.ts';
import type { Settings } from './config.ts';

/** What the sessions of one running application share. */
export interface Instance {
  readonly host: Host;
  readonly topology: Topology;
  readonly settings: Settings;
  readonly rules: ClientRules;
  /** The same after a restart. It is the client id and the transactional id. */
  readonly id: string;
  /** Its folder on the host's disk. */
  readonly folder: string;
  /** By changelog partition, the offset after the last record that this process wrote. */
  readonly written: Map<string, Offset>;
  dropped(reason: DropReason, record: ConsumedRecord): void;
  warn(message: string): void;
}
