/** Decides what becomes of each container of a Compose project. */

import { mostInstances, mostMachines } from '../../services/context/machines.ts';
import { usableName } from '../draft.ts';
import { uniqueNames } from '../read/read-project.ts';
import { repositoryOf } from '../write/project-files.ts';
import { type Container, containerOf, type FindImage } from './container.ts';
import { type Kind, kindOf } from './kinds.ts';
import type { Notes } from './notes.ts';
import type { ComposeProject } from './project.ts';
import { orderOf, type Role, roles, rolesOf } from './roles.ts';
import { type Created, createdBy } from './topics.ts';

export interface Drafting {
  readonly project: ComposeProject;
  readonly notes: Notes;
  /** The folder that gets the scenario. */
  readonly root: string;
  readonly repository: string;
  /** The containers that Compose would start. */
  readonly kinds: ReadonlyMap<Container, Kind>;
  readonly created: ReadonlyMap<Container, Created>;
  /** The containers that become machines, in the order of their start. */
  readonly roles: ReadonlyMap<Container, Role>;
  readonly names: ReadonlyMap<Container, string>;
  readonly order: ReadonlyMap<Container, readonly Container[]>;
  /** By name, the containers that should run and cannot, each with why. */
  readonly leftOut: ReadonlyMap<string, string>;
  /** The name for the machine of the schema registry. */
  readonly registry: string;
}

const imageName = /^[\w./][\w./:@+-]*(?<![:/@])$/;

export const ofKind = ({ kinds }: Pick<Drafting, 'kinds'>, ...wanted: Kind[]): Container[] =>
  [...kinds].flatMap(([one, kind]) => (wanted.includes(kind) ? one : []));

export function draftingOf(
  root: string,
  project: ComposeProject,
  find: FindImage,
  notes: Notes,
): Drafting {
  const started = [...project.services].flatMap(([name, { profiles = [], deploy, scale }]) => {
    const isEnabled = project.profiles.some((one) => one === '*' || profiles.includes(one));
    if (profiles.length > 0 && !isEnabled)
      notes.unused(name, '', `Its profile is off: pass --profile ${profiles[0]}.`);
    else if (Number(deploy?.replicas ?? scale) === 0) notes.unused(name, '', 'It has no replicas.');
    else return containerOf(project, name, find);
    return [];
  });
  const created = new Map(started.map((one) => [one, createdBy(one)]));
  const kinds = new Map(
    started.map((one) => [one, kindOf(one, created.get(one)!.topics.length > 0)]),
  );
  for (const { name } of ofKind({ kinds }, 'console'))
    notes.unused(name, '', 'It is a console, a dashboard or a monitor.');
  for (const { name } of ofKind({ kinds }, 'topics'))
    notes.unused(name, '', 'The scenario creates its topics. Its other commands do not run.');
  const leftOut = new Map<string, string>();
  const runnable = ofKind({ kinds }, 'other').filter(({ name, image }) => {
    if (!imageName.test(image))
      leftOut.set(name, `${JSON.stringify(image)} is not the name of an image`);
    return !leftOut.has(name);
  });
  const all = rolesOf(runnable, ofKind({ kinds }, 'kafka', 'registry'));
  const kept = new Map<Container, Role>();
  // One place is for the schema registry.
  let room = mostMachines - 1;
  for (const [one, role] of roles.flatMap((role) => [...all].filter(([, its]) => its === role))) {
    room -= countOf(one, role);
    if (room >= 0) kept.set(one, role);
    else leftOut.set(one.name, `a scenario has at most ${mostMachines} machines`);
  }
  for (const [name, why] of leftOut) notes.unused(name, '', `It cannot run: ${why}.`);
  const [registry = 'registry'] = ofKind({ kinds }, 'registry').map(({ name }) => name);
  const take = nameTaker();
  // A name that is valid already must keep leading to its own container.
  const byValidity = [...kept].sort(([a], [b]) => Number(isPlain(b)) - Number(isPlain(a)));
  const names = new Map(byValidity.map(([one, role]) => [one, take(one.name, countOf(one, role))]));
  return {
    project,
    notes,
    root,
    repository: repositoryOf(root),
    kinds,
    created,
    roles: kept,
    names,
    order: orderOf(kept, notes),
    leftOut,
    registry: take(registry, 1),
  };
}

export const countOf = ({ replicas }: Container, role: Role): number =>
  role === 'service' ? Math.min(replicas, mostInstances) : 1;

const isPlain = ({ name, replicas }: Container): boolean =>
  /^[a-z][a-z\d-]*$/.test(name) && replicas === 1;

/** Gives names that differ from each other, and from those of the instances. */
function nameTaker(): (wanted: string, count: number) => string {
  const taken = new Set<string>();
  return (wanted, count) => {
    const base = usableName(uniqueNames()(wanted));
    for (let name = base, number = 2; ; name = `${base}-${number++}`) {
      const all = [
        name,
        ...Array.from({ length: count > 1 ? count : 0 }, (_, at) => name + (at + 1)),
      ];
      if (all.some((one) => taken.has(one))) continue;
      for (const one of all) taken.add(one);
      return name;
    }
  };
}
