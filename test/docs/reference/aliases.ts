import { formerPages } from '../../../src/cli/commands/docs.ts';
import { renamedProperties } from '../../../src/kafka-suite/checks/names.ts';
import { faultAliases } from '../../../src/kafka-suite/faults/aliases.ts';
import { code, type Parts, table } from './markdown.ts';

const renames = (pairs: Iterable<readonly [string, string]>): string =>
  table(
    ['old name', 'current name'],
    [...pairs].map((pair) => pair.map(code)),
  );

export const aliasesParts = (): Parts => ({
  faults: renames(Object.entries(faultAliases)),
  properties: renames(renamedProperties),
  pages: renames(formerPages),
});
