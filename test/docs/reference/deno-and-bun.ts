import { bunSupported, bunUnsupported, bunVersion } from '../../../src/node-runtime/bun/members.ts';
import {
  denoSupported,
  denoUnsupported,
  denoVersion,
} from '../../../src/node-runtime/deno/members.ts';
import type { MemberGroups } from '../../../src/node-runtime/runtimes/unsupported.ts';
import { generatedNote } from './markdown.ts';

const rows = (groups: MemberGroups, heading: string): string =>
  [
    `| members | ${heading} |`,
    '|---|---|',
    ...groups.map(([names, text]) => `| \`${names.replaceAll(' ', '`, `')}\` | ${text} |`),
  ].join('\n');

const members = (supported: MemberGroups, unsupported: MemberGroups): string =>
  `${rows(supported, 'behaviour')}

These throw \`ERR_ORDEAL_REFUSED\` when they are called:

${rows(unsupported, 'remedy')}`;

export const denoAndBunPage = (): string => `# Deno and Bun services

${generatedNote}

A service written for Deno or Bun runs on [the simulated Node runtime](../node-runtime.md),
with its own global added.
The runtime that runs Ordeal does not matter: a seed has one digest on Node, Deno and Bun.

## Choosing the runtime

The first rule that applies decides.

| rule | runtime |
|---|---|
| The machine has \`runtime\`. | That value: \`'node'\`, \`'deno'\` or \`'bun'\`. |
| Your files import \`npm:\` or \`jsr:\`, or use \`Deno\` and never test whether it exists. | Deno |
| Your files import \`bun\`, or use \`Bun\` and never test whether it exists. | Bun |
| An import resolves only through the import map of a \`deno.json\`. | Deno |
| The service would not start on Node: its entry has \`if (import.meta.main)\`, it exports a \`fetch\` handler or a Hono app that nothing serves, or it uses Elysia without its Node adapter. | Deno if the project has a \`deno.json\`, Bun if it has a \`bunfig.toml\` or Bun's lock file |
| Otherwise. | Node |

A \`deno.json\` or \`bun.lock\` alone selects nothing. Set \`runtime: 'bun'\` for a service that needs Bun only to load its \`.env\` files.

## Deno ${denoVersion}

| import | source |
|---|---|
| \`imports\`, \`scopes\` and \`importMap\` | Every \`deno.json\` above the file, nearest first. |
| \`npm:\` | \`node_modules\`, in a version that matches. Set \`"nodeModulesDir": "auto"\` and run \`deno install\`. |
| \`jsr:\` | \`node_modules\`, after \`npx jsr add\`. |
| \`https:\` | Rejected. Map the URL to a local file. |

\`addEventListener\` and the \`on…\` properties receive \`load\`, \`unload\`, \`beforeunload\`, \`error\` and \`unhandledrejection\`.

${members(denoSupported, denoUnsupported)}

## Bun ${bunVersion}

${members(bunSupported, bunUnsupported)}

## Differences from the real runtimes

- \`fetch\`, \`console\`, timers and the \`node:\` modules behave as on Node.
- Packages load their Node build. The \`deno\` and \`bun\` export conditions are not used.
- Language built-ins are those of the runtime that runs Ordeal. Node 20 lacks iterator helpers and the \`Set\` operations.
- Importing text, TOML or another asset is rejected. Read the file with \`node:fs\`.
- There is no \`URLPattern\` or \`reportError\`. A Bun service has no global \`addEventListener\`, and its streams have no \`text()\` or \`json()\`.
- There is no \`WebSocket\`, and \`Deno.serve\` does not compress responses.
- Members of a Deno workspace cannot be imported by name. Add them to the import map.
- \`bunfig.toml\` is not read, so \`preload\` does not run. Import those files from the entry.
- In a Bun service, an ES module has \`import.meta.require\` but no \`require\` or \`__dirname\`.
`;
