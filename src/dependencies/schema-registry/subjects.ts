/** Finds, deletes and configures the versions of subjects. Each may throw a RegistryError. */
import { RegistryError } from './errors.ts';
import type { CompatibilityLevel, State, Version } from './state.ts';

export const latest = -1;

export const versionsOf = (state: State, subject: string, withDeleted = false): Version[] =>
  state.versions.filter((one) => one.subject === subject && (withDeleted || !one.isDeleted));

export function requireSubject(state: State, subject: string, withDeleted = false): Version[] {
  const versions = versionsOf(state, subject, withDeleted);
  if (versions.length === 0) throw new RegistryError(40401, `Subject '${subject}' not found.`);
  return versions;
}

export const findVersion = (versions: readonly Version[], version: number): Version | undefined =>
  versions.findLast((one) => (version === latest ? !one.isDeleted : one.version === version));

export function requireVersion(versions: readonly Version[], version: number): Version {
  const found = findVersion(versions, version);
  if (found === undefined) throw new RegistryError(40402, `Version ${version} not found.`);
  return found;
}

/** The ids of the schemas that refer to a version. */
export function referrersOf(state: State, { subject, version }: Version): number[] {
  const ids = new Set(state.versions.filter((one) => !one.isDeleted).map(({ id }) => id));
  return [...ids].filter((id) =>
    state.schemas[id - 1]!.references.some(
      (to) => to.subject === subject && to.version === version,
    ),
  );
}

export function deleteSubject(state: State, subject: string, isPermanent: boolean): number[] {
  const all = requireSubject(state, subject, true);
  const live = versionsOf(state, subject);
  if (!isPermanent && live.length === 0) throw softDeleted(40404, `Subject '${subject}'`);
  if (isPermanent && live.length > 0) throw notSoftDeleted(40405, `Subject '${subject}'`);
  return remove(state, isPermanent ? all : live);
}

export function deleteVersion(
  state: State,
  subject: string,
  version: number,
  isPermanent: boolean,
): number {
  const found = requireVersion(requireSubject(state, subject, true), version);
  const name = `Subject '${subject}' Version ${found.version}`;
  if (!isPermanent && found.isDeleted) throw softDeleted(40406, name);
  if (isPermanent && !found.isDeleted) throw notSoftDeleted(40407, name);
  return remove(state, [found])[0]!;
}

const softDeleted = (code: number, name: string): RegistryError =>
  new RegistryError(code, `${name} was soft deleted. Use permanent=true to remove it`);

const notSoftDeleted = (code: number, name: string): RegistryError =>
  new RegistryError(code, `${name} must be soft deleted before a permanent delete`);

/** Soft deletes live versions of one subject, and removes those that were soft deleted. */
function remove(state: State, versions: readonly Version[]): number[] {
  const { subject } = versions[0]!;
  const used = versions.find((one) => referrersOf(state, one).length > 0);
  if (used !== undefined)
    throw new RegistryError(42206, `A schema refers to version ${used.version} of '${subject}'`);
  state.versions = state.versions.filter((one) => !(one.isDeleted && versions.includes(one)));
  for (const one of versions) one.isDeleted = true;
  if (versionsOf(state, subject).length === 0) setLevel(state, subject, null);
  return versions.map(({ version }) => version);
}

export const ownLevelOf = (state: State, subject: string | null): CompatibilityLevel | undefined =>
  state.configs.find((one) => one.subject === subject)?.level;

export const levelOf = (state: State, subject: string | null): CompatibilityLevel =>
  ownLevelOf(state, subject) ?? ownLevelOf(state, null) ?? state.defaultLevel;

export function setLevel(
  state: State,
  subject: string | null,
  level: CompatibilityLevel | null,
): void {
  state.configs = state.configs.filter((one) => one.subject !== subject);
  if (level !== null) state.configs.push({ subject, level });
}
