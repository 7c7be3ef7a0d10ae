/** Maven and Gradle modules with a main class. Each runs from its jar. */

import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { attempt, isInside, type Repository, unique } from '../repository.ts';
import type { Language, RealLaunch } from './language.ts';
import { likeliest } from './places.ts';

const manifest = /\/(pom\.xml|build\.gradle(\.kts)?)$/;
const entryPoint = /@SpringBootApplication|\bstatic\s+void\s+main\s*\(|^fun main\(/m;
/** Without the optimizing compiler, a JVM starts with much less CPU. */
const java = ['java', '-XX:TieredStopAtLevel=1'];

export const javaLanguage: Language = {
  programs(repository) {
    const manifests = repository.find(manifest);
    return unique(manifests.map((one) => dirname(one))).flatMap((folder) =>
      programIn(repository, folder, manifests),
    );
  },

  startedBy(repository, container, commands, programs) {
    const words = commands.find(([program = '']) => basename(program) === 'java') ?? [];
    const named = [...container.mounts.map(({ from }) => from), ...container.copiedFromStages];
    const copied = programs.filter(({ cwd }) =>
      named.some(
        (path) =>
          /(^|\/)(target|build)\//.test(path.split(`${basename(cwd)}/`).at(-1)!) &&
          `/${path}`.includes(`/${basename(cwd)}/`) &&
          cwd !== repository.root,
      ),
    );
    const options = words.filter((word) => /^-D[^$]+$/.test(word));
    const args = words.includes('-jar') ? words.slice(words.indexOf('-jar') + 2) : [];
    return (copied.length === 1 ? copied : likeliest(container, programs)).map((one) => ({
      ...one,
      command: [
        ...one.command.toSpliced(java.length, 0, ...options),
        ...args.filter((word) => /^--[^$]+$/.test(word)),
      ],
    }));
  },
};

function programIn(repository: Repository, cwd: string, manifests: string[]): RealLaunch[] {
  // A package may have any name, such as `example`, so `find` would leave files out.
  const sourcesIn = (folder: string): string[] =>
    repository.files.filter(
      (file) =>
        isInside(file, join(folder, 'src/main')) && /\.(java|kt|properties|ya?ml)$/.test(file),
    );
  const own = manifests.filter((one) => dirname(one) === cwd);
  const text = own.map((one) => repository.text(one)).join('\n');
  const sources = sourcesIn(cwd);
  const entry =
    sources.find((file) => entryPoint.test(repository.text(file))) ??
    (text.includes('quarkus') ? sources[0] : undefined);
  if (entry === undefined) return [];
  const above = manifests.filter((one) => isInside(cwd, dirname(one)));
  const modules = manifests
    .map((one) => dirname(one))
    .filter(
      (one) =>
        one !== cwd &&
        [`>${basename(one)}<`, `:${basename(one)}`].some((name) => text.includes(name)),
    );
  const jar = jarIn(cwd);
  const isMaven = basename(own[0]!) === 'pom.xml' || own.length > 1;
  const folder = dirname(above[0]!);
  const wrapper = isMaven ? 'mvnw' : 'gradlew';
  const tool = isFile(join(folder, wrapper)) ? `./${wrapper}` : isMaven ? 'mvn' : 'gradle';
  const expected = join(cwd, isMaven ? 'target' : 'build/libs', `${basename(cwd)}.jar`);
  const command = `${tool} ${isMaven ? '-DskipTests package' : 'assemble'}`;
  return [
    {
      entry,
      cwd,
      name: basename(cwd),
      command: [...java, '-jar', relative(cwd, jar ?? expected)],
      build: { command, folder, isDone: jar !== undefined },
      files: unique([
        ...above,
        ...sources,
        ...modules.flatMap(sourcesIn),
        ...manifests.filter((one) => modules.includes(dirname(one))),
      ]),
    },
  ];
}

/** The largest, which is the one with the dependencies. */
function jarIn(folder: string): string | undefined {
  const quarkus = join(folder, 'target/quarkus-app/quarkus-run.jar');
  if (isFile(quarkus)) return quarkus;
  return ['target', 'build/libs']
    .flatMap((output) =>
      (attempt(() => readdirSync(join(folder, output))) ?? []).map((one) =>
        join(folder, output, one),
      ),
    )
    .filter((file) => /(?<!-(plain|sources|javadoc|tests))\.[jw]ar$/.test(file) && isFile(file))
    .sort((a, b) => statSync(b).size - statSync(a).size)[0];
}
