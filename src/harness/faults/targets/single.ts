/** Targets that mean one machine, by its name or by what it is in the cluster. */
import type { RandomStream } from '../../../host/random.ts';
import type { Topology } from '../topology.ts';
import { type BaseTarget, plainTarget } from './target.ts';

const machineName = /^(?!controller$)[a-z][a-z0-9-]*$/;

/** Machines by their names, of one sort. */
function named(form: string, means: string, sort: (topology: Topology) => readonly string[]) {
  const target: BaseTarget = {
    form,
    means,
    many: false,
    match: (text) => (machineName.test(text) ? text : null),
    names: ({ topology }) => sort(topology),
    resolve: (name) => [name],
    candidates: (name) => [name],
    generate({ topology }, random: RandomStream) {
      const machines = sort(topology);
      return machines.length === 0 ? null : machines[random.int(machines.length)]!;
    },
  };
  return target;
}

export const node = named(
  '<node>',
  'a broker (`b1`) or dedicated controller (`k1`) by name',
  (r) => r.nodes,
);
export const client = named(
  '<client>',
  'one of your `machines` (`billing1`), or a built-in producer (`p1`), consumer (`c1`) or group member (`m1`)',
  (r) => [...r.clients],
);

/** For repeats: whoever had the role when the fault before hit, may have lost it by it. */
export const previousTarget = plainTarget('previous target', {
  means: 'the machines that the previous fault was injected on',
  many: true,
  resolve: (stage) => stage.previousTarget,
  candidates: (topology) => [...topology.nodes, ...topology.clients],
  generated: false,
});

/** The moment of a trigger is most dangerous to whoever has just done what was seen. */
export const whoWasSeen = plainTarget('trigger node', {
  means: 'the node that the trigger event is about, such as the newly elected leader',
  many: false,
  resolve: (stage) => stage.seen,
  candidates: (topology) => topology.nodes,
  generated: false,
});

export const whoAsked = plainTarget('trigger client', {
  means:
    'the client or service that a `*-response` trigger event is addressed to. It has not received the response yet',
  many: false,
  resolve: (stage) => stage.asked ?? [],
  candidates: (topology) => topology.clients,
  generated: false,
});

/** Whether it means anybody only in a fault with a trigger. */
export const isOfTrigger = (target: string): boolean =>
  whoWasSeen.match(target) !== null || whoAsked.match(target) !== null;
