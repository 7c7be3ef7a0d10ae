/** `--kafka VERSION` in a Maven project. No test here uses the network. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findProgram } from '../../../src/processes/launch.ts';
import { fetchedRelease } from '../../../src/sweep/apache-releases.ts';
import { fetchJars, mavenFor } from '../../../src/sweep/maven.ts';

const lacksMaven = process.env.CI !== 'true' && findProgram('mvn', '.') === undefined;
const home = process.cwd();
let root: string;

function write(name: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text, { mode });
}

const fetched = (): string => fetchJars(mavenFor(process.cwd()), ['a:b:1'], join(root, 'draft'));

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal maven-')));
  for (const folder of ['.mvn', 'draft', 'service']) mkdirSync(join(root, folder));
  process.chdir(join(root, 'service'));
});

afterEach(() => {
  vi.unstubAllEnvs();
  process.chdir(home);
  rmSync(root, { recursive: true });
});

it.skipIf(lacksMaven)("asks the project's mirror, although maven.config selects a module", () => {
  const mirror = `<id>team-mirror</id><mirrorOf>*</mirrorOf><url>file://${encodeURI(root)}/empty</url>`;
  write('ci/team.xml', `<settings><mirrors><mirror>${mirror}</mirror></mirrors></settings>`);
  write('.mvn/maven.config', '-s\nci/team.xml\n--projects=service\n-Dmaven.repo.local=local\n');
  expect(() => fetchedRelease('4.4.99')).toThrow(/team-mirror.*: fix that error/);
});

it.each([0o755, 0o644])('runs a wrapper of mode %i in the root, without mvn', (mode) => {
  vi.stubEnv('PATH', join(root, 'bin'));
  write('.mvn/wrapper/version', '3.9\n');
  write(
    'mvnw',
    '#!/bin/sh\nread version <"$MAVEN_BASEDIR/.mvn/wrapper/version"; echo $version >ran',
    mode,
  );
  fetched();
  expect(readFileSync(join(root, 'ran'), 'utf8')).toBe('3.9\n');
});

it.each([
  [0, 'mvnw\n'],
  [1, 'mvnw\nmvn\n'],
])('runs mvn only if the wrapper fails: exit code %i', (code, ran) => {
  vi.stubEnv('PATH', join(root, 'bin'));
  write('mvnw', `echo mvnw >>ran; exit ${code}`);
  write('bin/mvn', '#!/bin/sh\necho mvn >>ran', 0o755);
  fetched();
  expect(readFileSync(join(root, 'ran'), 'utf8')).toBe(ran);
});

it('keeps only the options of maven.config that affect downloads', () => {
  write('mvnw', '');
  write(
    '.mvn/maven.config',
    `# no -o here\n-pl api -am -gs ci.xml -f other.xml\r\n-Pteam,!slow\n-DexcludeTransitive=true\n--settings=\${session.rootDirectory}/my team.xml\n--fail-never\n-C\n`,
  );
  fetched();
  expect(readFileSync(join(root, 'draft/.mvn/maven.config'), 'utf8').split('\n')).toEqual([
    '-gs ci.xml',
    '-Pteam,!slow',
    `--settings=${root}/my team.xml`,
    '-C',
  ]);
  expect(readFileSync(join(root, 'draft/pom.xml'), 'utf8')).toContain('<id>team</id>');
});

it.each([
  ['Could not find artifact org.apache.kafka:kafka_2.13:jar:4.4.99', 'correct the version'],
  ['Could not transfer artifact org.apache.kafka:kafka_2.13:pom:4.4.99', 'fix that error'],
  ['Cannot access central in offline mode', 'let Maven go online once'],
  ['The specified user settings file does not exist', 'fix that error'],
])('gives the remedy that suits the error: %s', (error, remedy) => {
  vi.stubEnv('PATH', join(root, 'bin'));
  write('mvnw', `echo '[ERROR] Error executing Maven.'; echo '[ERROR] ${error}'; exit 1`);
  expect(() => fetchedRelease('4.4.99')).toThrow(`mvnw: ${error}): ${remedy}`);
});
