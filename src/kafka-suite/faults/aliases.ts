/**
 * Former names of fault kinds, targets and trigger events. Both spellings are
 * accepted everywhere, and a plan keeps the one that was written. Digests always use the former
 * spelling, so renaming a fault in a scenario does not change its trials.
 */

/** Former name to current name. */
export const faultAliases = {
  'lost-answer': 'lost-response',
  'cut-link': 'link-partition',
  'who asked': 'trigger client',
  'who was seen': 'trigger node',
  'last struck': 'previous target',
  'fetch-answered': 'fetch-response',
  'produce-answered': 'produce-response',
  'join-answered': 'join-group-response',
  'sync-answered': 'sync-group-response',
  'offsets-answered': 'offset-fetch-response',
  'commit-answered': 'offset-commit-response',
  'producer-id-answered': 'init-producer-id-response',
  'end-answered': 'end-txn-response',
} as const;

const current = new Map<string, string>(Object.entries(faultAliases));
const former = new Map([...current].map(([old, name]) => [name, old]));

/** The name to show to a user. Any other text is returned unchanged. */
export const currentName = (name: string): string => current.get(name) ?? name;

/** The name used in digests, coverage counts and generated plans. */
export const storedName = (name: string): string => former.get(name) ?? name;
