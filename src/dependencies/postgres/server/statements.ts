/**
 * Gives each session its own prepared statements. The backend has one statement per name, so before
 * a message uses a name, the backend's statement is replaced if it is not the session's.
 */
import type { Engine } from '../engine/engine.ts';
import { type Message, messageOf, stringsOf, typeOf } from '../wire.ts';
import type { Session } from './session.ts';

const has = (responses: readonly Message[], type: string): boolean =>
  responses.some((one) => typeOf(one) === type);

export class Statements {
  /** The Parse messages that the backend has. */
  readonly loaded = new Map<string, Message>();
  readonly #engine: Engine;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  execute({ statements }: Session, message: Message): Message[] {
    const name = statementNameOf(message);
    if (name === undefined) return this.#engine.execute(message);
    const replacesUnnamed = name === '' && 'PQ'.includes(typeOf(message));
    const errors = replacesUnnamed ? [] : this.#load(name, statements.get(name));
    const responses = this.#engine.execute(message);
    for (const known of [statements, this.loaded]) {
      if (has(responses, '1')) known.set(name, message);
      else if (has(responses, '3') || replacesUnnamed) known.delete(name);
    }
    return [...errors, ...responses];
  }

  /** Returns the error if the statement is no longer valid. */
  #load(name: string, wanted: Message | undefined): Message[] {
    const present = this.loaded.get(name);
    if (present === wanted || (present && wanted && Buffer.compare(present, wanted) === 0))
      return [];
    // After an error, the backend ignores messages until the next Sync.
    if (has(this.#engine.execute(messageOf('C', `S${name}`)), '3')) this.loaded.delete(name);
    if (wanted === undefined) return [];
    const responses = this.#engine.execute(wanted);
    if (has(responses, '1')) this.loaded.set(name, wanted);
    return responses.filter((one) => typeOf(one) === 'E');
  }
}

/** The prepared statement that a message defines, uses or drops. */
export function statementNameOf(message: Message): string | undefined {
  const type = typeOf(message);
  if (type === 'Q') return '';
  if (type === 'P') return stringsOf(message, 1)[0];
  if (type === 'B') return stringsOf(message, 2)[1];
  const [target = ''] = 'DC'.includes(type) ? stringsOf(message, 1) : [];
  return target[0] === 'S' ? target.slice(1) : undefined;
}
