/**
 * Gets jars with the Maven, the settings and the mirrors of the user's project.
 *
 * Maven runs in the project's root, where relative paths are valid. But it reads a pom and a `.mvn`
 * folder of ours, because options such as `--projects` suit only the project's own pom.
 */

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { upFrom } from '../processes/files/root.ts';
import { findProgram } from '../processes/launch.ts';

export interface Maven {
  /** The nearest folder with `.mvn`, or else the current folder. */
  readonly root: string;
  /** The project's wrapper and the installed `mvn`, as far as they exist. */
  readonly commands: readonly (readonly string[])[];
}

const fetchesWithinMs = 900_000;
/** The options that can decide where and how Maven downloads. */
const downloadOptions = [
  /^-([gip]?s|[DP]|[oUCc]$)/,
  /^--((\w+-)?settings|define|activate-profiles|offline|update-snapshots|\w+-checksums)/,
];
/** The properties that would make the dependency plugin omit, move or rename jars. */
const copyProperty =
  /^(-D|--define)[\s=]*(mdep\.|(in|ex)clude[A-Z]|(outputDirectory|classifier|type)=)/;
const rootProperty = /\$\{(maven\.multiModuleProjectDirectory|session\.(root|top)Directory)\}/g;

export function mavenFor(folder: string): Maven {
  const root = upFrom(folder).find((one) => existsSync(join(one, '.mvn'))) ?? folder;
  const wrapper = join(root, 'mvnw');
  const installed = findProgram('mvn', folder);
  const commands: string[][] = [];
  if (existsSync(wrapper))
    commands.push(findProgram(wrapper, root) ? [wrapper] : ['/bin/sh', wrapper]);
  if (installed !== undefined) commands.push([installed]);
  return { root, commands };
}

/**
 * Returns a folder in the empty folder `draft` with the jars of `artifacts` (`group:name:version`)
 * and of their dependencies. If every command fails, it throws their errors.
 */
export function fetchJars(
  { root, commands }: Maven,
  artifacts: readonly string[],
  draft: string,
): string {
  const options = downloadOptionsIn(root);
  const [theirs, ours] = [join(root, '.mvn'), join(draft, '.mvn')];
  const [pom, jars] = [join(draft, 'pom.xml'), join(draft, 'libs')];
  mkdirSync(ours);
  for (const name of existsSync(theirs) ? readdirSync(theirs) : [])
    if (name !== 'maven.config') symlinkSync(join(theirs, name), join(ours, name));
  writeFileSync(join(ours, 'maven.config'), options.join('\n'));
  writeFileSync(pom, pomOf(artifacts, options));
  const words = [
    '--batch-mode',
    '--quiet',
    '--file',
    pom,
    `-Dmaven.multiModuleProjectDirectory=${root}`,
    `-DoutputDirectory=${jars}`,
    'dependency:copy-dependencies',
  ];
  const errors: string[] = [];
  for (const command of commands) {
    const { status, stdout, stderr, error } = spawnSync(
      command[0]!,
      [...command.slice(1), ...words],
      {
        cwd: root,
        env: { ...process.env, MAVEN_BASEDIR: draft },
        timeout: fetchesWithinMs,
      },
    );
    if (status === 0) return jars;
    const output = error?.message ?? stripVTControlCharacters(`${stdout}${stderr}`).trim();
    const lines = output.match(/(?<=\[(ERROR|FATAL)\] )(?!Error executing Maven).+/g) ?? [output];
    const [cause = ''] = lines.join(' ').split(/\s*-> \[Help/);
    errors.push(`${command.at(-1)}: ${cause.slice(0, 600) || `exit code ${status}`}`);
  }
  throw new Error(errors.join('; '));
}

/** Each option keeps its spacing, because Maven 3.8 splits the file at spaces and 3.9 at lines. */
function downloadOptionsIn(root: string): string[] {
  const file = join(root, '.mvn/maven.config');
  return (existsSync(file) ? readFileSync(file, 'utf8') : '')
    .replace(/^#.*/gm, '')
    .trim()
    .split(/\s+(?=--?[a-z])/i)
    .filter((option) => downloadOptions.some((pattern) => pattern.test(option)))
    .filter((option) => !copyProperty.test(option))
    .map((option) => option.replace(rootProperty, () => root));
}

function pomOf(artifacts: readonly string[], options: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [group, name, version] = artifact.split(':');
    return `<dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`;
  });
  // Maven 4 rejects a profile that neither the settings nor the pom declare.
  const ids = options.flatMap(
    (option) => /^(?:-P|--activate-profiles)(.*)/s.exec(option)?.[1]?.match(/\w[\w.-]*/g) ?? [],
  );
  const profiles = [...new Set(ids)].map((id) => `<profile><id>${id}</id></profile>`);
  return `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>ordeal</groupId><artifactId>jars</artifactId><version>1</version>
  <dependencies>${dependencies.join('')}</dependencies>
  <profiles>${profiles.join('')}</profiles>
</project>`;
}
