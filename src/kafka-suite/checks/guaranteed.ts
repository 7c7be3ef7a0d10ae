/** Applies the guarantees in force to what the checks exercise and find. */

import type { Micros } from '../../base/ids.ts';
import type { RiskPlace } from '../../base/mark.ts';
import type { BaseReport } from '../../harness/check/check.ts';
import type { Promises } from '../../harness/check/ledger.ts';
import type { About } from '../../harness/check/property.ts';
import { type Guarantees, whyNotPromised } from '../config/guarantees.ts';
import type { Finding, Report } from './contract.ts';
import type { Conditional, Course, Place } from './given-up.ts';
import { lostLeaderSince, risksUncleanElection, whyGivenUp } from './given-up.ts';
import { type Property, subjectOfViolation } from './property.ts';
import { syncedWhenAcknowledged } from './storage/properties.ts';

/** Whether nothing can give the property up. The check of syncs follows `flush.messages` itself. */
const isUnconditional = (
  { name, appliesWhen = 'always' }: Conditional,
  { asked }: Guarantees,
): boolean => appliesWhen === 'always' || asked === name || name === syncedWhenAcknowledged.name;

/** The producer's `acks` setting, if the property needs `acks=all` and does not have it. */
function weakAcks(
  { appliesWhen }: Conditional,
  { producer }: Place,
  guarantees: Guarantees,
): string | null {
  if (appliesWhen !== 'acknowledged-stays') return null;
  const { acks } = guarantees.producers.get(producer ?? -1) ?? guarantees;
  return acks === 'all' ? null : `acks=${acks}`;
}

/** The latest time that a finding refers to. Some are dated by the first of two events. */
const latestUs = ({ atUs, evidence }: Finding<About>): Micros =>
  Math.max(
    atUs,
    ...evidence.map((one) => ('atUs' in one ? one.atUs : 0)),
    ...evidence.map((one) => ('completedUs' in one ? one.completedUs : 0)),
  );

/** When the first send of a finding was invoked; 0 if it has none. */
function sentUs({ evidence }: Finding<About>): Micros {
  const times = evidence.flatMap((one) => (one.is === 'send' ? one.atUs : []));
  return times.length === 0 ? 0 : Math.min(...times);
}

/** Passes findings to the harness, and marks those that the configuration allows. */
export function reportUnder(guarantees: Guarantees, course: Course, report: BaseReport): Report {
  const withoutFailures = { ...guarantees, faulty: false };
  const allowedBy = (property: Conditional, finding: Finding<About>): string | null => {
    if (isUnconditional(property, guarantees)) return null;
    const { partition } = finding;
    const acks = weakAcks(property, finding, guarantees);
    const isAcks = acks !== null && lostLeaderSince(partition, sentUs(finding), course);
    return (
      whyNotPromised(property.appliesWhen, withoutFailures, partition, finding) ??
      whyGivenUp(property, finding, latestUs(finding), guarantees, course) ??
      (isAcks ? acks : null)
    );
  };
  return (violated, finding) => {
    const { about, partition } = finding;
    report(violated, {
      ...finding,
      scope: partition,
      subject: subjectOfViolation(violated, about),
      allowedBy: finding.allowedBy ?? allowedBy(violated, finding),
    });
  };
}

/** A property counts as guaranteed only where no failure could give it up. */
export function promisesOf(
  guarantees: Guarantees,
  course: Course,
  properties: readonly Property[],
): Promises {
  const withoutFailures = { ...guarantees, faulty: false };
  const isGuaranteed = (property: Conditional, place: Place): boolean =>
    isUnconditional(property, guarantees) ||
    (whyNotPromised(property.appliesWhen, withoutFailures, place.partition ?? null, place) ===
      null &&
      weakAcks(property, place, guarantees) === null &&
      !(course.settings.wasUncleanEverAllowed && risksUncleanElection(property, place, course)));
  return {
    markedRisks: new Map(
      properties.flatMap((one) => (one.riskMark === undefined ? [] : [[one.riskMark, one]])),
    ),
    isGuaranteed: (property, place: RiskPlace = nowhere) =>
      isGuaranteed(property as Conditional, place),
  };
}

const nowhere: Place = {};
