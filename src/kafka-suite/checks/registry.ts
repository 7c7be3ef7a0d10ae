/** All built-in properties. A new one only needs to be exported from its subject's file. */
import * as general from '../../harness/check/properties.ts';
import type { About } from '../../harness/check/property.ts';
import { isProperty } from '../../harness/check/property.ts';
import * as admin from './admin/properties.ts';
import * as controller from './controller/properties.ts';
import * as delivery from './delivery/properties.ts';
import * as groups from './groups/properties.ts';
import * as liveness from './liveness/properties.ts';
import type { OwnProperty, Property } from './property.ts';
import { property } from './property.ts';
import * as quorum from './quorum/properties.ts';
import * as replication from './replication/properties.ts';
import * as services from './services/properties.ts';
import * as storage from './storage/properties.ts';
import * as transactions from './transactions/properties.ts';

const subjects = {
  delivery,
  replication,
  storage,
  quorum,
  controller,
  groups,
  transactions,
  admin,
  liveness,
  services,
  general,
};

type Exports = { [Name in keyof typeof subjects]: ValueOf<(typeof subjects)[Name]> };
type ValueOf<T> = T[keyof T];

/** The id of a built-in property, as results store it. */
export type PropertyName = Extract<ValueOf<Exports>, { readonly sentence: string }>['name'];

export type AnyProperty = Property<About, PropertyName>;

/** By subject, then by id. */
export const properties: readonly AnyProperty[] = Object.values(subjects).flatMap((exports) =>
  (Object.values(exports).filter(isProperty) as AnyProperty[])
    .map((one) => property(one))
    .sort((a, b) => (a.name < b.name ? -1 : 1)),
);
export const propertyNames: readonly PropertyName[] = properties.map(({ name }) => name);

const byName = new Map(properties.map((one) => [one.name, one]));

/** `own`: those that a scenario brings. */
export function propertyOf(name: PropertyName, own: readonly OwnProperty[] = []): AnyProperty {
  return byName.get(name) ?? (own.find((one) => one.name === name) as AnyProperty);
}
