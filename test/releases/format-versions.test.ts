/** The package version moves with the stored formats, so that a user can tell who wrote a file. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import lock from '../../package-lock.json' with { type: 'json' };

/** When a format changes, raise the package version and add an entry. Never edit an entry. */
const formatsByRelease: Readonly<Record<string, readonly string[]>> = {
  '0.3.0': [
    'blobVersion 3',
    'clusterFileVersion 1',
    'corpusVersion 1',
    'dataFormatVersion 2',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 1',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.4.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 3',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 1',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.5.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 3',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 1',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.6.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 3',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 1',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.7.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 3',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 2',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.8.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 3',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 3',
    'planVersion 3',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.9.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 4',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 4',
    'planVersion 4',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.10.0': [
    'blobVersion 3',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 4',
    'explorationVersion 1',
    'formatVersion 1',
    'historyVersion 3',
    'noteVersion 5',
    'planVersion 5',
    'resultVersion 3',
    'traceVersion 1',
    'version 1',
  ],
  '0.11.0': [
    'blobVersion 4',
    'clusterFileVersion 2',
    'corpusVersion 1',
    'dataFormatVersion 4',
    'explorationVersion 1',
    'formatVersion 2',
    'historyVersion 3',
    'noteVersion 6',
    'planVersion 6',
    'resultVersion 4',
    'traceVersion 2',
    'version 1',
  ],
};

const root = resolve(import.meta.dirname, '../../src');
const sources = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts'))
  .map((name) => readFileSync(join(root, name), 'utf8'));

/** Each constant that the sources pass to `readFormatVersion` as the supported version. */
function formats(): string[] {
  const found = sources.flatMap((text) =>
    [...text.matchAll(/(?<!function )readFormatVersion\([^;]*?, (\w+)\);/g)].map(([, name]) => {
      const own = new RegExp(`const ${name} = (\\d+);`);
      const exported = new RegExp(`export ${own.source}`);
      const value = own.exec(text) ?? exported.exec(sources.find((one) => exported.test(one))!);
      return `${name} ${value![1]}`;
    }),
  );
  return [...new Set(found)].sort();
}

it('has the format versions that this package version was released with', () => {
  expect(formats()).toEqual(formatsByRelease[manifest.version]);
});

it('has the same version in the lock file', () => {
  expect([lock.version, lock.packages[''].version]).toEqual([manifest.version, manifest.version]);
});
