import { bunSupported, bunVersion } from '../../../src/node-runtime/bun/members.ts';
import { denoSupported, denoVersion } from '../../../src/node-runtime/deno/members.ts';
import type { MemberGroups } from '../../../src/node-runtime/runtimes/unsupported.ts';
import { codeList, type Parts, table } from './markdown.ts';

const members = (groups: MemberGroups): string =>
  table(
    ['members', 'behaviour'],
    groups.map(([names, text]) => [codeList(names.split(' ')), text]),
  );

export const denoAndBunParts = (): Parts => ({
  'deno-version': `## Deno ${denoVersion}`,
  deno: members(denoSupported),
  'bun-version': `## Bun ${bunVersion}`,
  bun: members(bunSupported),
});
