/** Holds docs/reference to the code. `npm run docs` rewrites what is between markers. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { read } from './pages.ts';
import { apiParts } from './reference/api.ts';
import { bugsPage } from './reference/bugs.ts';
import { cliParts } from './reference/cli.ts';
import { denoAndBunParts } from './reference/deno-and-bun.ts';
import { exploreParts } from './reference/explore.ts';
import { faultsParts, liveParts } from './reference/faults.ts';
import { formatsParts } from './reference/formats.ts';
import { kafkaFindingsParts } from './reference/kafka-findings.ts';
import { markersIn, type Parts, withParts } from './reference/markdown.ts';
import { postgresParts } from './reference/postgres.ts';
import { propertiesParts } from './reference/properties.ts';
import { scenarioParts } from './reference/scenario.ts';
import { schemaRegistryParts } from './reference/schema-registry.ts';
import { settingsParts } from './reference/settings.ts';
import { standInsParts } from './reference/stand-ins.ts';
import { Sources } from './reference/types.ts';

const fileOf = (name: string): string => `../../docs/reference/${name}.md`;
const runsOnNode = !('Bun' in globalThis || 'Deno' in globalThis);

async function expectParts(name: string, parts: Parts): Promise<void> {
  const page = read(`docs/reference/${name}.md`);
  expect(markersIn(page).sort()).toEqual(Object.keys(parts).sort());
  await expect(withParts(page, parts)).toMatchFileSnapshot(fileOf(name));
}

it('has the bug catalogue that `ordeal bugs --page` writes', async () => {
  await expect(bugsPage()).toMatchFileSnapshot(fileOf('bugs'));
});

describe('a page with tables from registries', () => {
  it.each([
    ['cli', cliParts],
    ['deno-and-bun', denoAndBunParts],
    ['explore', exploreParts],
    ['formats', formatsParts],
    ['../kafka-findings', kafkaFindingsParts],
    ['postgres', postgresParts],
    ['properties', propertiesParts],
    ['settings', settingsParts],
    ['schema-registry', schemaRegistryParts],
    ['stand-ins', standInsParts],
  ])('is up to date: %s', async (name, generate) => {
    await expectParts(name, generate());
  });
});

describe.runIf(runsOnNode)('a page with tables from doc comments', () => {
  let sources: Sources;
  beforeAll(() => {
    sources = new Sources();
  });
  afterAll(() => sources.close());

  it.each([
    ['api', apiParts],
    ['faults', faultsParts],
    ['live', liveParts],
    ['scenario', scenarioParts],
  ])('is up to date: %s', async (name, generate) => {
    await expectParts(name, generate(sources));
  });
});
