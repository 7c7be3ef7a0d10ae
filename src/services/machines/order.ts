/** The order of first starts: servers, set-up programs and services, each after its `dependsOn`. */

import type { HasMachines, OwnMachine } from '../context/machines.ts';

const stages = ['a server', 'a set-up program', 'a service'];

const stageOf = ({ dependency, server, setUp }: OwnMachine): number =>
  dependency || server ? 0 : setUp ? 1 : 2;

/** The entries of `machines`. Those that `dependsOn` does not order stay as they were written. */
export function startOrderOf({ machines }: HasMachines): string[] {
  const [seen, order] = [new Set<string>(), [] as string[]];
  const visit = (name: string): void => {
    if (seen.has(name) || !Object.hasOwn(machines, name)) return;
    seen.add(name);
    machines[name]!.dependsOn?.forEach(visit);
    order.push(name);
  };
  Object.keys(machines)
    .sort((a, b) => stageOf(machines[a]!) - stageOf(machines[b]!))
    .forEach(visit);
  return order;
}

export function* orderProblems({ machines }: HasMachines): Iterable<string> {
  const order = startOrderOf({ machines });
  for (const [name, machine] of Object.entries(machines))
    for (const other of machine.dependsOn ?? []) {
      const field = `machines.${name}.dependsOn`;
      const [own, awaited] = [stageOf(machine), order.includes(other) && stageOf(machines[other]!)];
      if (awaited === false)
        yield `${field}: ${JSON.stringify(other)} is not in machines: use one of ${order.join(', ')}`;
      else if (awaited > own)
        yield `${field}: ${stages[own]} starts before ${stages[awaited]} such as ${other}: remove it`;
      else if (order.indexOf(other) >= order.indexOf(name))
        yield `${field}: ${name} and ${other} wait for each other: remove one of the two`;
    }
}
