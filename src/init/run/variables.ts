/** Gives a service that does not work values for the unset variables that it has read. */

import type { Env } from '../../formats/shell.ts';
import type { DraftService } from '../draft.ts';
import { guess, settingFor } from '../read/variables/guess.ts';
import { token } from '../samples/values.ts';
import type { Session } from './session.ts';

/** A name without an underscore counts only in quotes or as `${NAME}`. */
const variableName = /\b[A-Z][A-Z\d]*(_[A-Z\d]+)+\b|\bPORT\b|(?<=['"{])[A-Z]{3,}(?=['"}])/g;

/** Packages read many more, such as DEBUG. Those count only if `error` names them. */
export function unsetOf(session: Session, service: DraftService, error = ''): string[] {
  const named: string[] = error.match(variableName) ?? [];
  const { unset, isSet } = session.watcher.variablesOf(service.name);
  // A validator may have read a copy of the environment.
  const inCode = [...unset, ...named].filter((name) => session.mentions(name));
  const all = new Set([...named.filter((name) => unset.has(name)), ...inCode]);
  return [...all].filter(
    (name) => !isSet(name) && !service.guessed?.includes(name) && !/^(ERR_|NODE_ENV$)/.test(name),
  );
}

/**
 * Returns whether it has set any. A value may override a default that works, so it sets only the
 * first of these groups that has a member: the variables that `error` names, those with a word of
 * it, addresses and secrets, and the rest if the error speaks of a missing value.
 */
export function supplyVariables(session: Session, service: DraftService, error: string): boolean {
  if (error.trim() === '') return false;
  const unset = unsetOf(session, service, error);
  if (error.includes('NODE_UNIQUE_ID') && !service.env.NODE_UNIQUE_ID)
    return set(service, { NODE_UNIQUE_ID: '1' });
  const guessing = {
    service,
    peers: session.draft.services,
    names: new Set([...unset, ...Object.keys(service.env)]),
  };
  const known = unset.filter((name) => guess(name, guessing) !== undefined);
  const isDemanded = /requir|missing|must|not (defined|set|resolve)|invalid/i.test(error);
  const isHinted = (name: string): boolean =>
    name
      .split('_')
      .some(
        (word) =>
          /^(TOPIC|GROUP|CLIENT|PORT|SECRET|BROKER)/.test(word) &&
          new RegExp(`\\b${word.replace(/S$/, '')}`, 'i').test(error),
      );
  const [names = []] = [
    (isDemanded ? unset : known).filter((name) => error.includes(name)),
    known.filter(isHinted),
    /sasl/i.test(error)
      ? unset.filter((name) => /KAFKA|SASL/.test(name) && /USER|PASS/.test(name))
      : [],
    known.filter((name) => settingFor(name, guessing) === undefined),
    isDemanded || /undefined|NaN/.test(error) ? known : [],
  ].filter((group) => group.length > 0);
  const values = names.map((name) => [name, guess(name, guessing) ?? anyValue(name)]);
  return names.length > 0 && set(service, Object.fromEntries(values));
}

function set(service: DraftService, values: Env): true {
  Object.assign(service.env, values);
  Object.assign(service, { guessed: [...(service.guessed ?? []), ...Object.keys(values)] });
  return true;
}

function anyValue(name: string): string {
  if (/SSL|TLS|ENABLE|DISABLE|DEBUG/.test(name)) return 'false';
  if (/UR[LI]$|ENDPOINT$/.test(name))
    return `http://${name.toLowerCase().replaceAll('_', '-')}.example`;
  if (/INTERVAL|DELAY|PERIOD/i.test(name)) return '1000';
  if (/(MS|TIMEOUT|TTL|PORT)$/.test(name)) return '5000';
  if (/LOG_?LEVEL$/.test(name)) return 'info';
  return /(^|_)(MAX|MIN|NUM|COUNT|SIZE|LIMIT|RETRIES|PARTITIONS|FACTOR|SECONDS)(_|$)/.test(name)
    ? '3'
    : /KEY|PASS|SECRET/.test(name)
      ? token
      : 'sample';
}
