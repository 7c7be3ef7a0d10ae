/**
 * Counts the decisions of the rules of nodes and clients. If a rule has always decided the same
 * way, the case that it guards against has not occurred. A hunt prefers plans with new decisions.
 */
import { kafkaNodeRules, type NodeRules } from '../../kafka/broker/node-rules.ts';
import { type ClientRules, clientRules as rightClientRules } from '../../kafka/client/rules.ts';

/** Rules that replace the correct ones, to see whether a trial detects them. */
export interface RulesOnTrial {
  readonly rules: Partial<NodeRules>;
  /** For producers and consumers. The admin client and the final reader keep the correct rules. */
  readonly clientRules: Partial<ClientRules>;
}

type Rule = (...inputs: unknown[]) => unknown;

interface Decision {
  /** Such as `controller.isSameBroker: false`. */
  readonly name: string;
  times: number;
}

export class Decisions {
  readonly #taken: Decision[] = [];

  /** Returns the same rules, wrapped so that each decision is counted. */
  counting({ rules = {}, clientRules = {} }: Partial<RulesOnTrial>): RulesOnTrial {
    const rooms = Object.entries({ ...kafkaNodeRules, ...rules }).map(([room, own]) => {
      return [room, this.#counting(room, own)] as const;
    });
    return {
      rules: Object.fromEntries(rooms),
      clientRules: this.#counting('client', { ...rightClientRules, ...clientRules }),
    };
  }

  /** The list can have several entries with the same name. */
  get taken(): readonly Readonly<Decision>[] {
    return this.#taken;
  }

  #counting<Rules extends object>(room: string, rules: Rules): Rules {
    const all = Object.entries(rules).map(([name, rule]: [string, Rule]) => {
      const known = new Map<unknown, Decision>();
      const decide: Rule = (...inputs) => {
        const answer = rule.apply(rules, inputs);
        const key = keyOf(answer, inputs);
        let decision = known.get(key);
        if (decision === undefined) {
          decision = { name: `${room}.${name}: ${inWords(answer, inputs)}`, times: 0 };
          known.set(key, decision);
          this.#taken.push(decision);
        }
        decision.times++;
        return answer;
      };
      return [name, decide];
    });
    return Object.fromEntries(all) as Rules;
  }
}

/** Array results of this length or longer count as the same decision. */
const most = 3;

/**
 * A cheap key that is nearly always equal for results with the same text. Formatting each result
 * would be slow, because a trial makes a million decisions.
 */
function keyOf(answer: unknown, inputs: readonly unknown[]): unknown {
  if (typeof answer === 'number') return equality(answer, inputs);
  if (typeof answer !== 'object' || answer === null) return answer;
  if (Array.isArray(answer)) return Math.min(answer.length, most);
  let key = 1;
  for (const name in answer) {
    const value = (answer as Record<string, unknown>)[name];
    key = key * 1_024 + (typeof value === 'number' ? equality(value, inputs) % 1_024 : 0);
  }
  return key;
}

/** A bit mask of the result's sign, and of which inputs and input fields equal the result. */
function equality(answer: number, inputs: readonly unknown[]): number {
  let bits = Math.sign(answer) + 1;
  let bit = 4;
  for (const input of inputs) {
    if (typeof input === 'number') {
      if (input === answer) bits += bit;
      bit *= 2;
    } else if (typeof input === 'object' && input !== null && !Array.isArray(input)) {
      for (const name in input) {
        if ((input as Record<string, unknown>)[name] === answer) bits += bit;
        bit *= 2;
      }
    }
  }
  return bits;
}

function inWords(answer: unknown, inputs: readonly unknown[]): string {
  if (typeof answer === 'number') return equalTo(answer, inputs);
  // Ids differ from seed to seed.
  if (typeof answer === 'string') return /^[a-z-]+$/.test(answer) ? answer : 'an id';
  if (typeof answer !== 'object' || answer === null) return String(answer);
  if (Array.isArray(answer)) return `${Math.min(answer.length, most)} long`;
  return Object.entries(answer)
    .map(([name, value]) => `${name} ${typeof value === 'object' ? '…' : inWords(value, inputs)}`)
    .join(', ');
}

/** Describes a numeric result by the inputs that it equals, because its value differs by seed. */
function equalTo(answer: number, inputs: readonly unknown[]): string {
  const equals: string[] = [];
  for (const [index, input] of inputs.entries()) {
    if (input === answer) equals.push(`input ${index}`);
    if (typeof input !== 'object' || input === null || Array.isArray(input)) continue;
    for (const [name, value] of Object.entries(input)) if (value === answer) equals.push(name);
  }
  if (equals.length > 0) return equals.join(' and ');
  return answer <= 0 ? (answer < 0 ? 'negative' : '0') : 'another number';
}
