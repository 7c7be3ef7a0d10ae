/**
 * Property names as people see them. A renamed property keeps its first name as its id, because
 * JSON results, failure ids and stored failures contain it. Input accepts both.
 */

/** Display name by id, for the properties where the two differ. */
export const renamedProperties: ReadonlyMap<string, string> = new Map([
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

const ids = new Map([...renamedProperties].map(([id, name]) => [name, id]));

/** The name to print for a property id. */
export const propertyLabel = (id: string): string => renamedProperties.get(id) ?? id;

/** The id of a property, given either of its names. */
export const propertyId = (name: string): string => ids.get(name) ?? name;
