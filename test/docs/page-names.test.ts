/** Page names and links live on in scripts, stored reports and generated AGENTS.md files. */
import { describe, expect, it } from 'vitest';
import { docs } from '../../src/cli/commands/docs.ts';
import { anchorsOf, filesIn, pages, read } from './pages.ts';

const list = (text: string): string[] => text.trim().split(/\s+/);

/** The sections to which the reports of release 0.7.0 link. */
const releasedAnchors = list(`
  commit-order ignored-errors settings dual-write overlapping-transactions early-response
  deduplication retries-and-order shutdown zombies poison-records
`);

describe('ordeal docs', () => {
  it('accepts a page with or without its folder and ending', () => {
    for (const form of ['guides/debug', 'debug', 'docs/guides/debug.md'])
      expect(docs(form)).toMatch(/^# /);
  });

  it('prefers a guide to a reference page of the same name', () => {
    expect(docs('streams')).toBe(docs('guides/streams'));
  });

  it.each([
    ['clients', '## Bugs in npm clients'],
    ['debug', '## Keep it as a regression'],
    ['languages', '## What the service sees'],
    ['simulate-your-service', '## Flows'],
  ])('prints the section for which messages name %s', (name, heading) => {
    expect(docs(name)).toContain(heading);
  });

  it('prints each page that it lists, also those beside the code', () => {
    const listed = docs(undefined).match(/(?<=^ordeal docs )\S+/gm)!;
    expect(listed).toContain('kafka-findings');
    for (const name of listed) expect(docs(name)).toMatch(/^# /);
  });

  it('accepts each name in the sources, the templates and the manual', () => {
    const names = [...filesIn('src', 'templates'), ...pages].flatMap(
      (file) => read(file).match(/(?<=ordeal}? docs )[\w/-]+/g) ?? [],
    );
    expect(names).toContain('debug');
    for (const name of names) expect(docs(name)).toMatch(/^# /);
  });

  it('lists the pages in the order of the README', () => {
    const parts = read('README.md').split('## Manual')[1]!.split('| Reference |')[0]!;
    const titleOf = (text: string): string => text.split('\n')[0]!;
    const linked = parts.match(/(?<=\]\()[^)#]+/g)!.map(read);
    const listed = docs(undefined)
      .match(/(?<=^ordeal docs )\S+/gm)!
      .map(docs);
    expect(listed.slice(0, linked.length).map(titleOf)).toEqual(linked.map(titleOf));
  });
});

it('the manual keeps the sections to which stored reports link', () => {
  expect(anchorsOf('docs/guides/fix-bugs.md')).toEqual(expect.arrayContaining(releasedAnchors));
});
