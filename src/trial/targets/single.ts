/** Targets that mean one machine, by its name or by what it is in the cluster. */
import type { RandomStream } from '../../host/random.ts';
import type { Roster } from '../arena/roster.ts';
import { plainTarget, type TargetKind } from './target.ts';

const machineName = /^(?!controller$)[a-z][a-z0-9-]*$/;

/** Machines by their names, of one sort. */
function named(form: string, means: string, sort: (roster: Roster) => readonly string[]) {
  const target: TargetKind = {
    form,
    means,
    many: false,
    match: (text) => (machineName.test(text) ? text : null),
    names: ({ roster }) => sort(roster),
    resolve: (name) => [name],
    candidates: (name) => [name],
    draw({ roster }, random: RandomStream) {
      const machines = sort(roster);
      return machines.length === 0 ? null : machines[random.int(machines.length)]!;
    },
  };
  return target;
}

export const node = named('<node>', 'the machine of that name, `b1` or `k1`', (r) => r.nodes);
export const client = named(
  '<client>',
  'a client: `p1` a producer, `c1` a consumer, `m1` a member of a group, or one of the `machines`',
  (r) => [...r.clients],
);

export const controller = plainTarget('controller', {
  means: 'the leader of the quorum',
  many: false,
  resolve: ({ view, roster }) => (view.controller < 0 ? [] : [roster.machineOf(view.controller)]),
  candidates: (roster) => roster.voters,
  drawn: true,
});

/** For repeats: whoever had the role when the fault before struck, may have lost it by it. */
export const lastStruck = plainTarget('last struck', {
  means: 'the machines that the fault before struck',
  many: true,
  resolve: (stage) => stage.lastStruck,
  candidates: (roster) => [...roster.nodes, ...roster.clients],
  drawn: false,
});

/** The moment of a trigger is most dangerous to whoever has just done what was seen. */
export const whoWasSeen = plainTarget('who was seen', {
  means: 'the node that the trigger of the fault was about: who has just voted, registered or led',
  many: false,
  resolve: (stage) => stage.seen,
  candidates: (roster) => roster.nodes,
  drawn: false,
});

export const whoAsked = plainTarget('who asked', {
  means:
    'the client whose answer the trigger of the fault has seen, and which has not heard it yet',
  many: false,
  resolve: (stage) => stage.asked ?? [],
  candidates: (roster) => roster.clients,
  drawn: false,
});

/** Whether it means anybody only in a fault with a trigger. */
export const isOfTrigger = (target: string): boolean =>
  target === whoWasSeen.form || target === whoAsked.form;
