/** A lag monitor that does not set `require_stable`, which the built-in clients always set. */

import type { ProcessTrial } from 'ordeal';
import type { Host, RunningProgram } from 'ordeal/sim';
import { firstPartitionOf, send, string } from './wire.ts';

const partition = firstPartitionOf('orders');
const offsetFetch = { key: 9, version: 2, body: [...string('billing'), ...partition] };

/** Asks each broker for billing's offset of orders-0, four times a second. */
export function offsetMonitor(host: Host, trial: ProcessTrial): RunningProgram {
  let highest = -1;
  const poll = (): void => {
    const before = highest;
    for (const broker of ['b1', 'b2', 'b3'])
      send(host, broker, offsetFetch, (response) => {
        // The response ends with the error codes of the partition and of the group.
        if (response.getInt32(response.byteLength - 4) !== 0) return;
        const offset = Number(response.getBigInt64(partition.length));
        trial.always?.('a fetched offset is not rolled back', offset >= before, {
          broker,
          offset,
          before,
        });
        host.log('info', `${broker} returns offset ${offset}`);
        highest = Math.max(highest, offset);
      });
    if (!trial.finished()) host.timers.after(250_000, poll);
  };
  poll();
  return { stop: () => host.exit(0, 'stopped') };
}
