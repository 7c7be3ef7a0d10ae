/** Finds the jar of a Maven or Gradle module, whose manifest says whether it is a program. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { unzipSync } from 'fflate';
import { join } from '../../../base/paths.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { attempt } from '../repository.ts';

export interface Jar {
  readonly path: string;
  /** Whether `java -jar` can start it. In a jar of Spring Boot or Quarkus, that class is a launcher. */
  readonly hasMainClass: boolean;
}

/** The largest that has a main class, which is the one with the dependencies. Else the largest. */
export function jarIn(module: string): Jar | undefined {
  const all = ['target', 'build/libs', 'target/quarkus-app', 'build/quarkus-app']
    .map((output) => join(module, output))
    .flatMap((folder) => (attempt(() => readdirSync(folder)) ?? []).map((one) => join(folder, one)))
    .filter((file) => /(?<!-(plain|sources|javadoc|tests))\.[jw]ar$/.test(file) && isFile(file))
    .sort((a, b) => statSync(b).size - statSync(a).size);
  const program = all.find((path) => namesMainClass(attempt(() => manifestOf(path)) ?? ''));
  const path = program ?? all[0];
  return path === undefined ? undefined : { path, hasMainClass: program !== undefined };
}

function manifestOf(jar: string): string {
  const filter = ({ name }: { name: string }): boolean => /^META-INF\/MANIFEST\.MF$/i.test(name);
  const [bytes] = Object.values(unzipSync(readFileSync(jar), { filter }));
  return new TextDecoder().decode(bytes);
}

/** A line that starts with a space continues the last one. An empty line ends the main section. */
function namesMainClass(manifest: string): boolean {
  const [main] = manifest.replace(/\r\n?/g, '\n').replaceAll('\n ', '').split('\n\n');
  return /^Main-Class: +\S/im.test(main!);
}
