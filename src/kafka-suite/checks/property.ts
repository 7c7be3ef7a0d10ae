/** A property of Kafka applies only where the configuration gives its guarantee. */

import type { About, BaseProperty } from '../../harness/check/property.ts';
import type { MarkName } from '../../kafka/marks.ts';
import { refuseOldMembers } from '../../stored/names.ts';
import type { Applicability } from '../config/guarantees.ts';

/** What a violation is about. Reports build its story around these. */
export type ViolationSubject = {
  /** `orders-0`, or `orders-0#2` in the second topic of that name. */
  readonly partition?: string;
  readonly offset?: number;
  readonly group?: string;
};

export interface Property<Case extends About = About, Name extends string = string>
  extends BaseProperty<Case, Name> {
  /** The coverage mark by which a client or node reports that it reached `risk`. */
  readonly riskMark?: MarkName;
  /** The guarantee under which it applies. */
  readonly appliesWhen: Applicability;
  /** What a violation is about. Default: its facts named `partition`, `offset` and `group`. */
  subject?(about: NoInfer<Case>): ViolationSubject;
}

type Optional = 'risk' | 'appliesWhen';

/** The argument of `property()`. */
export type PropertyDefinition<Case extends About, Name extends string> = Omit<
  Property<Case, Name>,
  Optional
> &
  Partial<Pick<Property, Optional>>;

/** Defines a property. It applies to every configuration unless `appliesWhen` names a guarantee. */
export function property<const Name extends string, Case extends About>(
  definition: PropertyDefinition<Case, Name>,
): Property<Case, Name> {
  refuseOldMembers(definition, 'a property');
  return { risk: 'a trial runs', appliesWhen: 'always', ...definition };
}

/** A property of the cluster that clients rely on. A violation fails the trial. */
export const guarantee: typeof property = (given) => ({ ...property(given), tier: 'guarantee' });

/** A step that the cluster must not take. A violation is a suspicion. New checks start as these. */
export const diagnostic: typeof property = (given) => ({ ...property(given), tier: 'diagnostic' });

/** A custom property, whatever the facts of its violations. */
export type OwnProperty = Omit<Property, 'say' | 'subject'> & { say(about: never): string };

export function subjectOfViolation<Case extends About>(
  violated: Property<Case>,
  about: Case,
): ViolationSubject {
  const { partition, offset, group } = about;
  return (
    violated.subject?.(about) ?? {
      ...(typeof partition === 'string' ? { partition } : {}),
      ...(typeof offset === 'number' ? { offset } : {}),
      ...(typeof group === 'string' ? { group } : {}),
    }
  );
}

/** Shorthands for what follows from a loss or a repetition of records. */
export const fromLoss = ['acked-not-lost', 'lost-write'] as const;

export const truncatedAt = (c: { partition: string; to: number }): ViolationSubject => ({
  partition: c.partition,
  offset: c.to,
});

export const lastCommitted = (c: {
  partition: string;
  highWatermark: number;
}): ViolationSubject => ({ partition: c.partition, offset: c.highWatermark - 1 });
