/** The gaps that a trial of any system can have. */

import { describeFailedCheck, type Gap } from './result.ts';
import type { Trial } from './trial.ts';

export const faultWithoutEffect = 'fault-without-effect';
const checkThrew = 'check-threw';

export const generalGapNames: readonly string[] = [faultWithoutEffect, checkThrew];

export const generalGaps = (trial: Trial): Gap[] => [...idleFaults(trial), ...thrownChecks(trial)];

/** Scripted faults without effect. Generated or mutated faults do not count. */
function idleFaults(trial: Trial): Gap[] {
  const scripted = new Set(trial.given.faults?.script.map((one) => JSON.stringify(one)));
  const reports = trial.faultReports();
  return trial.plan.faults.flatMap((fault, id) => {
    const own = reports.filter((one) => one.id === id);
    if (!scripted.has(JSON.stringify(fault)) || own.some(({ tookEffect }) => tookEffect)) return [];
    const why = own[0]
      ? (own[0].skipped ?? 'it met nothing to act on')
      : 'the chaos phase ended before it was due';
    const { kind } = fault;
    return {
      name: faultWithoutEffect,
      outcome: 'fault-not-tested',
      subject: kind,
      message: `the scripted ${kind} on ${fault.target} at ${fault.atMs} ms had no effect: ${why}`,
      remedy: "Change the fault's time, target or trigger",
    };
  });
}

/** The scenario's own diagnostics. With `complete: false`, their exceptions are only suspicions. */
const thrownChecks = ({ checks, system }: Trial): Gap[] =>
  checks.failedChecks
    .filter(
      ({ isDiagnostic, properties }) =>
        isDiagnostic && properties.some((name) => !system.builtInProperties.includes(name)),
    )
    .map((one) => ({
      name: checkThrew,
      outcome: 'not-observed',
      subject: one.check,
      message: describeFailedCheck(one),
      remedy: 'Fix the check',
    }));
