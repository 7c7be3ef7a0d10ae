/** Page names and links live on in scripts, stored reports and generated AGENTS.md files. */
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { docs } from '../../src/cli/commands/docs.ts';
import { anchorsOf, filesIn, read } from './pages.ts';

const list = (text: string): string[] => text.trim().split(/\s+/);

/** The pages of release 0.7.0, the names of earlier releases, and later pages that have moved. */
const releasedNames = list(`
  architecture clients concepts data-directory design/broker design/coordinators design/harness
  design/simulator getting-started guides/apache-kafka guides/audit guides/ci-service guides/ci
  guides/custom-checks guides/debug guides/fix-bugs guides/live-cluster guides/own-dependency
  guides/real-processes guides/search guides/security guides/simulate-your-service
  guides/size-and-change guides/streams limits node-runtime performance reference/aliases
  reference/api reference/bugs reference/cli reference/deno-and-bun reference/explore
  reference/faults reference/flow-ends reference/formats reference/guarantees reference/init
  reference/kafka-differences reference/live reference/node-modules reference/postgres
  reference/properties reference/real-servers reference/scenario reference/schema-registry
  reference/settings reference/stand-ins reference/streams reference/warnings results upgrading
  internals configs differences foreign-code museum scale scenarios searching seeing-why sweeps
  testing-your-app writing reference/liveness-probes reference/ci-service reference/image-cache
  reference/linux
`);

/** The sections to which the reports of release 0.7.0 link. */
const releasedAnchors = list(`
  commit-order ignored-errors settings dual-write overlapping-transactions early-response
  deduplication retries-and-order shutdown zombies poison-records
`);

describe('ordeal docs', () => {
  it.each(releasedNames)('accepts each form of the released name %s', (name) => {
    for (const form of [name, basename(name), `docs/${name}.md`]) expect(docs(form)).toMatch(/^# /);
  });

  it('prefers a guide to a reference page of the same name', () => {
    expect(docs('streams')).toBe(docs('guides/streams'));
  });

  it.each([
    ['clients', '## Bugs in npm clients'],
    ['debug', '## Keep it as a regression'],
    ['real-processes', '## Isolation'],
    ['simulate-your-service', '## Flows'],
  ])('prints the section for which messages name %s', (name, heading) => {
    expect(docs(name)).toContain(heading);
  });

  it('accepts each name in the sources and templates', () => {
    const names = filesIn('src', 'templates').flatMap(
      (file) => read(file).match(/(?<=ordeal docs )[\w/-]+/g) ?? [],
    );
    expect(names).toContain('debug');
    for (const name of names) expect(docs(name)).toMatch(/^# /);
  });

  it('lists the pages in the order of the README', () => {
    const parts = read('README.md').split('## Manual')[1]!.split('| Reference |')[0]!;
    const linked = parts.match(/(?<=\(docs\/)[\w/-]+/g)!;
    const listed = docs(undefined).match(/(?<=^ordeal docs )\S+/gm)!;
    expect(listed.slice(0, linked.length)).toEqual(linked);
  });
});

it('the manual keeps the sections to which stored reports link', () => {
  expect(anchorsOf('docs/guides/fix-bugs.md')).toEqual(expect.arrayContaining(releasedAnchors));
});
