/** The steps of the generated workflow that set up the toolchain of a real process. */

import { readFileSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { join } from '../../base/paths.ts';
import { findProgram } from '../../processes/launch.ts';
import { attempt } from '../read/repository.ts';

export const setUpJava = (version: string = '25'): string =>
  `- uses: actions/setup-java@v6\n  with: { distribution: temurin, java-version: ${version} }`;

/**
 * Steps in YAML. `build` is the command that builds `program`, and `folder` is its place in the
 * repository. Java and Python get the versions with which the program runs on this machine.
 */
export function toolchainSteps(
  build: string,
  folder: string,
  program: string,
  cwd: string,
): string[] {
  const tool = /^(?:\.\/|\w+=\S+ )?(\S+)/.exec(build)![1]!;
  if (tool === 'go') {
    const file = JSON.stringify(posix.join(folder, 'go.mod'));
    return [`- uses: actions/setup-go@v7\n  with: { go-version-file: ${file} }`];
  }
  const path = findProgram(program, cwd) ?? '';
  if (/^(mvn|gradle)w?$/.test(tool)) {
    const release = attempt(() => readFileSync(join(realpathSync(path), '../../release'), 'utf8'));
    // GitHub's runners have Maven and Gradle.
    return [setUpJava(/^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(release ?? '')?.[1])];
  }
  const settings = attempt(() => readFileSync(join(path, '../../pyvenv.cfg'), 'utf8'));
  const version = /^version(?:_info)? = (\d+\.\d+)/m.exec(settings ?? '')?.[1] ?? '3.x';
  return [
    `- uses: actions/setup-python@v7\n  with: { python-version: "${version}" }`,
    ...(tool === 'python3' ? [] : [`- run: pip install ${tool}`]),
  ];
}
