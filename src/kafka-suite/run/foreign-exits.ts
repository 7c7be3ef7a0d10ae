/**
 * Verifies that no process of third-party code is stopped for a busy loop, and records how each
 * ends. It does not verify other exits, which `runs.ts` does.
 */

import { atRisk } from '../../base/mark.ts';
import { noBusyLoop } from '../../harness/check/properties.ts';
import { spinning } from '../../node-runtime/process/spinning.ts';
import { property } from '../checks/property.ts';
import type { ClusterSetting } from './setting.ts';

/** The busy loop of a service is reported by the checks of services, with its source line. */
export const onForeignExit =
  ({ world, history, report }: ClusterSetting, machine: string, isService = false) =>
  (code: number, reason: string): void => {
    const atUs = world.now;
    atRisk(noBusyLoop);
    history.processes.ends.push({ machine, atUs, code, reason });
    if (reason !== spinning || isService) return;
    const ended = { is: 'exception', atUs, machine, name: 'ended', message: reason } as const;
    report(property(noBusyLoop), {
      about: { machine },
      atUs,
      partition: null,
      evidence: [ended],
    });
  };
