/**
 * Counts the results of rules, the functions through which nodes and clients make critical
 * decisions. If a rule has always returned the same result, the case that it guards against has not
 * occurred. The coverage-guided search (`ordeal hunt`) prefers plans that produce new results.
 */
import { kafkaNodeRules, type NodeRules } from '../../kafka/broker/node-rules.ts';
import { type ClientRules, clientRules as rightClientRules } from '../../kafka/client/rules.ts';

/**
 * Replacements for the decision functions (rules) of nodes and clients. Faulty ones inject a bug,
 * to see whether a trial detects it.
 */
export interface RulesOnTrial {
  readonly rules: Partial<NodeRules>;
  /**
   * Replacement decision functions for producers and consumers. The admin client, and the reader
   * that audits the logs at the end, keep the correct ones.
   */
  readonly clientRules: Partial<ClientRules>;
}

type Rule = (...inputs: unknown[]) => unknown;

interface Decision {
  /** The decision function and its result, such as `controller.isSameBroker: false`. */
  readonly name: string;
  times: number;
}

export class Decisions {
  readonly #taken: Decision[] = [];

  /** Returns all decision functions, including the given overrides, wrapped to count results. */
  counting({ rules = {}, clientRules = {} }: Partial<RulesOnTrial>): RulesOnTrial {
    const rooms = Object.entries({ ...kafkaNodeRules, ...rules }).map(([room, own]) => {
      return [room, this.#counting(room, own)] as const;
    });
    return {
      rules: Object.fromEntries(rooms),
      clientRules: this.#counting('client', { ...rightClientRules, ...clientRules }),
    };
  }

  /** The counted results of all decision functions. Several entries can have the same name. */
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

/** Coverage tells array results apart by their length, up to this cap. */
const most = 3;

/**
 * Returns a cheap map key for a decision function's result. Results that would be formatted alike
 * nearly always get the same key. Formatting each result would be slow, because a trial makes a
 * million decisions.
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
  // Keep keywords, but collapse all ids into one label, because ids differ from seed to seed.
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
