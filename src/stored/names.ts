/**
 * Maps the names that earlier releases stored to today's names. Old names may appear only in this
 * folder of the source code.
 */

/** The old and new names of fault kinds, fault targets and trigger events. */
const faultNames = new Map([
  ['lost-answer', 'lost-response'],
  ['cut-link', 'link-partition'],
  ['who asked', 'trigger client'],
  ['who was seen', 'trigger node'],
  ['last struck', 'previous target'],
  ['fetch-answered', 'fetch-response'],
  ['produce-answered', 'produce-response'],
  ['join-answered', 'join-group-response'],
  ['sync-answered', 'sync-group-response'],
  ['offsets-answered', 'offset-fetch-response'],
  ['commit-answered', 'offset-commit-response'],
  ['producer-id-answered', 'init-producer-id-response'],
  ['end-answered', 'end-txn-response'],
]);

const propertyNames = new Map([
  ['answers-in-epoch', 'responds-in-current-epoch'],
  ['answers-what-is-kept', 'responds-after-replication'],
  ['asked-before-elected', 'pre-vote-before-election'],
  ['chores-done', 'background-tasks-complete'],
  ['claims-what-it-got', 'owned-partitions-match-generation'],
  ['complete-when-marked', 'completes-after-markers'],
  ['copies-its-leader', 'follower-matches-leader'],
  ['cuts-what-differs', 'truncates-only-divergent'],
  ['deleted-returns', 'deleted-data-returned'],
  ['fences-the-stale', 'stale-requests-fenced'],
  ['gives-up-committed', 'commits-before-revoking'],
  ['heeds-a-former-life', 'stale-broker-epoch-accepted'],
  ['in-sync-lives', 'no-fenced-broker-in-isr'],
  ['lists-what-is-committed', 'list-offsets-within-committed'],
  ['metadata-made-up', 'uncommitted-metadata-returned'],
  ['never-spins', 'no-busy-loop'],
  ['numbers-in-order', 'sequence-numbers-in-order'],
  ['prompt-when-calm', 'low-latency-after-recovery'],
  ['quiet-at-rest', 'stable-when-idle'],
  ['serves-when-calm', 'available-after-recovery'],
  ['serves-without', 'available-when-degraded'],
  ['shows-what-is-committed', 'reads-stop-at-high-watermark'],
  ['shows-what-is-decided', 'reads-stop-at-lso'],
  ['tells-what-is', 'admin-api-consistent'],
  ['transaction-goes-on', 'legal-transaction-transitions'],
  ['unclean-return-noticed', 'unclean-restart-detected'],
]);

/** Returns today's name of a fault kind, target or trigger event. Other text stays unchanged. */
export const faultNameOf = (stored: string): string => faultNames.get(stored) ?? stored;

export const propertyNameOf = (stored: string): string => propertyNames.get(stored) ?? stored;

const anyName = new RegExp(
  `(?<![\\w-])(${[...faultNames.keys(), ...propertyNames.keys()].join('|')})(?![\\w-])`,
  'g',
);

/**
 * Replaces every old name with today's in a text that Ordeal has composed, such as
 * `lost-answer on who asked`.
 */
export const namesIn = (stored: string): string =>
  stored.replace(anyName, (name) => propertyNameOf(faultNameOf(name)));

/**
 * The old and new names of fields and values in scenarios, faults and checks. These appeared only
 * in users' code, never in stored files.
 */
const programNames = new Map([
  ['judge', 'checks'],
  ['drawn', 'random'],
  ['whole', 'healthy'],
  ['isWhole', 'isHealthy'],
  ['seen', 'event'],
  ['answers', 'responses'],
  ['error-answer', 'error-response'],
  ['cut', 'disconnect'],
  ['pledge', 'appliesWhen'],
  ['statements', 'onResponse'],
  ['demands', 'onRequest'],
  ['receipts', 'onReceive'],
  ['strike', 'inject'],
  ['draw', 'generate'],
  ['words', 'messages'],
  ['does', 'description'],
  ['notDrawn', 'notGenerated'],
]);

const upgradeStep = (old: string, name: string): string => `write "${name}" in place of "${old}"`;

/** If the error message `problem` rejects a name that has been renamed, appends the new name. */
export function withUpgradeStep(problem: string): string {
  const rejected = /(?:, not |keys?: |^|: )"([\w -]+)"(?=$|[,;]| is not| matches nothing)/.exec(
    problem,
  );
  const old = rejected?.[1] ?? '';
  const name = programNames.get(old) ?? faultNames.get(old) ?? propertyNames.get(old);
  return name === undefined ? problem : `${problem} (since 0.11.0, ${upgradeStep(old, name)})`;
}

const oldMembers = {
  'a property': ['pledge'],
  'an invariant': ['statements', 'demands', 'receipts'],
  'a fault kind': ['strike', 'draw', 'words', 'does', 'seen', 'notDrawn'],
};

/**
 * Throws a TypeError that gives the new name if `given` has a member with an old name. That member
 * would otherwise be silently ignored.
 */
export function refuseOldMembers(given: object, of: keyof typeof oldMembers): void {
  const old = oldMembers[of].find((name) => name in given);
  if (old === undefined) return;
  const name = old === 'seen' ? 'story' : programNames.get(old)!;
  throw new TypeError(`${of} has no member "${old}" since 0.11.0: ${upgradeStep(old, name)}`);
}
