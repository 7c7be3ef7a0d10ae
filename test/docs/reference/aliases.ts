import { formerPages } from '../../../src/cli/commands/docs.ts';
import { renamedProperties } from '../../../src/kafka-suite/checks/names.ts';
import { faultAliases } from '../../../src/kafka-suite/faults/aliases.ts';
import { code, page, table } from './markdown.ts';

const inCode: readonly (readonly [where: string, old: string, current: string])[] = [
  ['scenario', 'judge', 'checks'],
  ['scenario: `limp`, `faults.points`', "'drawn'", "'random'"],
  ['fault', "needs: 'whole'", "needs: 'healthy'"],
  ['fault', 'when.seen', 'when.event'],
  ['`lost-response`, `error-response`', 'answers', 'responses'],
  ['live fault kind', 'error-answer', 'error-response'],
  ['live fault kind', 'cut', 'disconnect'],
  ['`property()`', 'pledge', 'appliesWhen'],
  ['invariant', 'statements', 'onResponse'],
  ['invariant', 'demands', 'onRequest'],
  ['invariant', 'receipts', 'onReceive'],
  ['`ordeal/checkers`', 'seenEvidence', 'eventEvidence'],
  ['`ordeal/checkers`', 'Seen', 'ClusterEvent'],
  ['`faultKind()`', 'strike', 'inject'],
  ['`faultKind()`', 'draw', 'generate'],
  ['`faultKind()`', 'words', 'messages'],
  ['`faultKind()`', 'does', 'description'],
  ['`faultKind()`', 'seen', 'story'],
  ['`faultKind()`', 'notDrawn', 'notGenerated'],
  ['argument of `inject`', 'arena', 'context'],
  ['`context`', 'roster', 'topology'],
  ['`context`', 'wholeness', 'health'],
  ['`ordeal/cluster`', 'cluster.strike()', 'cluster.inject()'],
  ['`ordeal/cluster`', 'FaultInForce', 'InjectedFault'],
  ['wait condition, cluster state', 'isWhole', 'isHealthy'],
];

const renames = (pairs: Iterable<readonly [string, string]>): string =>
  table(
    ['old name', 'current name'],
    [...pairs].map((pair) => pair.map(code)),
  );

export const aliasesPage = (): string =>
  page(
    'Aliases',
    'Every old name still works, and both names give the same digest. JSON output keeps its field names, such as `struck` (affected machines) and `withheld` (why a fault was skipped).',
    '## In code',
    table(
      ['where', 'old name', 'current name'],
      inCode.map(([where, old, current]) => [where, code(old), code(current)]),
    ),
    '## Fault kinds, targets and trigger events',
    'A plan keeps the name that you wrote. Generated targets and events use the old name in JSON.',
    renames(Object.entries(faultAliases)),
    '## Properties',
    'Reports print the current name. `breaks` and `mayBreak` accept both. `violation.property`, JSON output and failure ids contain the old name.',
    renames(renamedProperties),
    '## Pages of ordeal docs',
    renames(formerPages),
  );
