/** The faults that cannot hit a process which has the host's clock and disk. */

import type { FaultRules } from '../../harness/faults/rules.ts';
import type { Experiment } from '../run/experiment.ts';

const onDisk = /-disk$|-sync$|^(read-error|wipe|slow-start|failed-directory)$/;

/** A fault of the clock or the disk of a process in real time is reported as without effect. */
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
