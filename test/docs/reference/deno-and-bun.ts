import { bunSupported, bunUnsupported, bunVersion } from '../../../src/node-runtime/bun/members.ts';
import {
  denoSupported,
  denoUnsupported,
  denoVersion,
} from '../../../src/node-runtime/deno/members.ts';
import type { MemberGroups } from '../../../src/node-runtime/runtimes/unsupported.ts';
import { codeList, type Parts, table } from './markdown.ts';

const members = (groups: MemberGroups, heading: string): string =>
  table(
    ['members', heading],
    groups.map(([names, text]) => [codeList(names.split(' ')), text]),
  );

export const denoAndBunParts = (): Parts => ({
  'deno-version': `## Deno ${denoVersion}`,
  deno: members(denoSupported, 'behaviour'),
  'deno-unsupported': members(denoUnsupported, 'remedy'),
  'bun-version': `## Bun ${bunVersion}`,
  bun: members(bunSupported, 'behaviour'),
  'bun-unsupported': members(bunUnsupported, 'remedy'),
});
