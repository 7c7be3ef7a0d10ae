/** Applies a configuration's guarantees to what the checks exercise and find. */
import type { RiskPlace } from '../../base/mark.ts';
import type { BaseReport } from '../../harness/check/check.ts';
import type { Promises } from '../../harness/check/ledger.ts';
import { type Guarantees, type Promisee, whyNotPromised } from '../config/guarantees.ts';
import type { Report } from './contract.ts';
import { type Property, subjectOfViolation } from './property.ts';
import { properties } from './registry.ts';

type Place = Promisee & { readonly partition?: string | null };

/** The setting that allows a violation there; null if the property is guaranteed. */
function allowedBy(
  { name, pledge = 'always' }: Pick<Property, 'name'> & Partial<Pick<Property, 'pledge'>>,
  guarantees: Guarantees,
  place: Place = {},
): string | null {
  if (pledge === 'always' || guarantees.asked === name) return null;
  return whyNotPromised(pledge, guarantees, place.partition ?? null, place);
}

/** Passes findings to the harness, and marks those that the configuration allows. */
export const reportUnder =
  (guarantees: Guarantees, report: BaseReport): Report =>
  (violated, finding) => {
    const { about, atUs, partition, evidence, excusedBy = null } = finding;
    report(violated, {
      ...{ about, atUs, scope: partition, evidence, excusedBy },
      subject: subjectOfViolation(violated, about),
      allowedBy: allowedBy(violated, guarantees, finding),
    });
  };

const markedRisks: Promises['markedRisks'] = new Map(
  properties.flatMap((one) => (one.riskMark === undefined ? [] : [[one.riskMark, one]])),
);

export const promisesOf = (guarantees: Guarantees): Promises => ({
  markedRisks,
  isGuaranteed: (property, place: RiskPlace | undefined) =>
    allowedBy(property, guarantees, place) === null,
});
