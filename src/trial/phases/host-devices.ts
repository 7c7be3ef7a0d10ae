/** Clock and disk faults cannot affect a real-time process, which uses the host's devices. */

import type { FaultRules } from '../../harness/faults/rules.ts';
import type { Experiment } from '../run/experiment.ts';

const onDisk = /-disk$|-sync$|^(read-error|wipe|slow-start|failed-directory)$/;

/**
 * Wraps `rules` so that clock and disk faults are skipped, with a reason, if they target a process
 * that runs in real time and so uses the host's clock and disk.
 */
export const withHostDevices = (rules: FaultRules, { commands }: Experiment): FaultRules => ({
  ...rules,
  place(fault, machines) {
    const { kind } = fault;
    const device = kind.startsWith('clock-') ? 'clock' : onDisk.test(kind) && 'disk';
    if (!device || !machines.some((one) => one in commands!.machines))
      return rules.place(fault, machines);
    const reason = `in real time, it has the host's ${device}`;
    return { counted: [], injected: [], affected: [], reason };
  },
});
