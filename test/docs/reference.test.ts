/** Holds docs/reference to the code. `npm run docs` regenerates the pages. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { aliasesPage } from './reference/aliases.ts';
import { apiPage } from './reference/api.ts';
import { bugsPage } from './reference/bugs.ts';
import { cliPage } from './reference/cli.ts';
import { denoAndBunPage } from './reference/deno-and-bun.ts';
import { explorePage } from './reference/explore.ts';
import { faultsPage, livePage } from './reference/faults.ts';
import { formatsPage } from './reference/formats.ts';
import { guaranteesPage } from './reference/guarantees.ts';
import { nodeModulesPage } from './reference/node-modules.ts';
import { postgresPage } from './reference/postgres.ts';
import { propertiesPage } from './reference/properties.ts';
import { scenarioPage } from './reference/scenario.ts';
import { schemaRegistryPage } from './reference/schema-registry.ts';
import { settingsPage } from './reference/settings.ts';
import { standInsPage } from './reference/stand-ins.ts';
import { streamsPage } from './reference/streams.ts';
import { Sources } from './reference/types.ts';
import { warningsPage } from './reference/warnings.ts';

const fileOf = (name: string): string => `../../docs/reference/${name}.md`;
const runsOnNode = !('Bun' in globalThis || 'Deno' in globalThis);

describe('a page that is generated from registries', () => {
  it.each([
    ['aliases', aliasesPage],
    ['bugs', bugsPage],
    ['cli', cliPage],
    ['deno-and-bun', denoAndBunPage],
    ['explore', explorePage],
    ['formats', formatsPage],
    ['guarantees', guaranteesPage],
    ['node-modules', nodeModulesPage],
    ['postgres', postgresPage],
    ['properties', propertiesPage],
    ['settings', settingsPage],
    ['schema-registry', schemaRegistryPage],
    ['stand-ins', standInsPage],
    ['streams', streamsPage],
    ['warnings', warningsPage],
  ])('is up to date: %s', async (name, generate) => {
    await expect(generate()).toMatchFileSnapshot(fileOf(name));
  });
});

describe.runIf(runsOnNode)('a page that is generated from doc comments', () => {
  let sources: Sources;
  beforeAll(() => {
    sources = new Sources();
  });
  afterAll(() => sources.close());

  it.each([
    ['api', apiPage],
    ['faults', faultsPage],
    ['live', livePage],
    ['scenario', scenarioPage],
  ])('is up to date: %s', async (name, generate) => {
    await expect(generate(sources)).toMatchFileSnapshot(fileOf(name));
  });
});
