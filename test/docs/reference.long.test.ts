/** Checks that the generated pages match the code. `npm run docs` rewrites them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { read } from './pages.ts';
import { apiParts } from './reference/api.ts';
import { bugsPage } from './reference/bugs.ts';
import { cliParts } from './reference/cli.ts';
import { denoAndBunParts } from './reference/deno-and-bun.ts';
import { faultsParts, liveParts } from './reference/faults.ts';
import { formatsParts } from './reference/formats.ts';
import { kafkaFindingsParts } from './reference/kafka-findings.ts';
import { markersIn, type Parts, withParts } from './reference/markdown.ts';
import { postgresParts } from './reference/postgres.ts';
import { diagnosticsParts, excusesParts, propertiesParts } from './reference/properties.ts';
import { scenarioParts } from './reference/scenario.ts';
import { schemaRegistryParts } from './reference/schema-registry.ts';
import { settingsParts } from './reference/settings.ts';
import { standInsParts } from './reference/stand-ins.ts';
import { Sources } from './reference/types.ts';
import { warningsParts } from './reference/warnings.ts';

/** A name without a folder is a page of docs/reference. */
const pathOf = (name: string): string => `${name.includes('/') ? '' : 'docs/reference/'}${name}.md`;
const fileOf = (name: string): string => `../../${pathOf(name)}`;
const runsOnNode = !('Bun' in globalThis || 'Deno' in globalThis);

async function expectParts(name: string, parts: Parts): Promise<void> {
  const page = read(pathOf(name));
  expect(markersIn(page).sort()).toEqual(Object.keys(parts).sort());
  await expect(withParts(page, parts)).toMatchFileSnapshot(fileOf(name));
}

it('has the bug catalogue that `ordeal bugs --page` writes', async () => {
  await expect(bugsPage()).toMatchFileSnapshot(fileOf('scenarios/bugs/README'));
});

describe('a page with tables from registries', () => {
  it.each([
    ['cli', cliParts],
    ['deno-and-bun', denoAndBunParts],
    ['formats', formatsParts],
    ['scenarios/apache/README', kafkaFindingsParts],
    ['postgres', postgresParts],
    ['properties', propertiesParts],
    ['src/kafka/metadata/settings', settingsParts],
    ['src/trial/checks/diagnostics', diagnosticsParts],
    ['src/trial/checks/excuses', excusesParts],
    ['warnings', warningsParts],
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
