import { isDeepStrictEqual } from 'node:util';
import { type Exhibit, swapped } from '../../kafka-suite/bugs/exhibit.ts';
import type { RulesOnTrial } from '../../kafka-suite/search/coverage/decisions.ts';

type Rule = (...inputs: unknown[]) => unknown;
type Room = Record<string, Rule>;

/**
 * The right rules, beside which the wrong ones of exhibits are asked and not obeyed. Rules are
 * pure: under an exhibit that never answers otherwise the trial is the same, event by event.
 */
export class Dissent {
  readonly rules: RulesOnTrial;
  /** Of the exhibits that would have decided something otherwise. */
  readonly ids = new Set<string>();

  constructor(exhibits: readonly Exhibit[]) {
    const { nodes, clients } = swapped({});
    const rooms: Record<string, object> = { ...nodes, client: clients };
    for (const { id, rules } of exhibits) {
      for (const [room, wrong] of Object.entries(rules)) this.#ask(id, wrong, rooms[room] as Room);
    }
    this.rules = { rules: nodes, clientRules: clients };
  }

  #ask(id: string, wrongRules: Room, room: Room): void {
    for (const [name, wrong] of Object.entries(wrongRules)) {
      const right = room[name]!;
      room[name] = (...inputs) => {
        const answer = right.apply(room, inputs);
        if (this.ids.has(id)) return answer;
        const other = wrong.apply(room, inputs);
        if (other !== answer && !isDeepStrictEqual(other, answer)) this.ids.add(id);
        return answer;
      };
    }
  }
}
