/** Maven and Gradle modules whose jar has a main class, or that are not built yet. */

import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { isInside, type Repository, unique } from '../repository.ts';
import { jarIn } from './jar.ts';
import type { Language, RealLaunch } from './language.ts';
import { likeliest } from './places.ts';

const buildFile = /\/(pom\.xml|build\.gradle(\.kts)?)$/;
/** These modules hold the code of the build itself. */
const ofGradle = /\/(buildSrc|build-logic(\/[^/]+)?)$/;
/** Without the optimizing compiler, a JVM starts with much less CPU. */
const java = ['java', '-XX:TieredStopAtLevel=1'];

export const javaLanguage: Language = {
  programs(repository) {
    const files = repository.find(buildFile);
    const modules = unique(files.map((one) => dirname(one))).map((folder) =>
      moduleIn(repository, folder, files),
    );
    return modules.flatMap((one) => programIn(repository, one, modules));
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
    const startable = programs.filter(({ obstacle }) => !obstacle);
    const choices = [copied, likeliest(container, programs), likeliest(container, startable)];
    return (choices.find(({ length }) => length === 1) ?? []).map((one) => ({
      ...one,
      command: [
        ...one.command.toSpliced(java.length, 0, ...options),
        ...args.filter((word) => /^--[^$]+$/.test(word)),
      ],
    }));
  },
};

interface Module {
  readonly folder: string;
  readonly buildFiles: readonly string[];
  /** The words of its build files that may name another module. */
  readonly names: ReadonlySet<string>;
  readonly sources: readonly string[];
}

function moduleIn(repository: Repository, folder: string, all: readonly string[]): Module {
  const buildFiles = all.filter((one) => dirname(one) === folder);
  // A package may have any name, such as `example`, so `find` would leave files out.
  const sources = repository.files.filter(
    (file) =>
      isInside(file, join(folder, 'src/main')) && /\.(java|kt|properties|ya?ml)$/.test(file),
  );
  const buildText = buildFiles.map((one) => repository.text(one)).join('\n');
  // Maven names a module as in `<artifactId>store</artifactId>`, and Gradle as in `":store"`.
  const names = new Set(buildText.match(/(?<=<artifactId>)[\w.-]+|(?<=:)[\w.-]+/g));
  return { folder, buildFiles, names, sources };
}

const hasCode = ({ sources }: Module): boolean => sources.some((file) => /\.(java|kt)$/.test(file));

const dependsOn = (user: Module, { folder }: Module): boolean =>
  user.folder !== folder && user.names.has(basename(folder));

function programIn(repository: Repository, module: Module, all: readonly Module[]): RealLaunch[] {
  const { folder: cwd, buildFiles, sources } = module;
  const jar = jarIn(cwd);
  // Without a jar that says so, a module may be a program unless it is a part of another.
  const isPart = all.some(
    (one) => hasCode(one) && dependsOn(one, module) && !dependsOn(module, one),
  );
  if (!jar?.hasMainClass && (!hasCode(module) || isPart || ofGradle.test(cwd))) return [];
  const above = all.filter((one) => isInside(cwd, one.folder));
  const used = all.filter((one) => dependsOn(module, one));
  const isMaven = buildFiles.some((one) => basename(one) === 'pom.xml');
  const { folder } = above[0]!;
  const wrapper = isMaven ? 'mvnw' : 'gradlew';
  const tool = isFile(join(folder, wrapper)) ? `./${wrapper}` : isMaven ? 'mvn' : 'gradle';
  const expected = join(cwd, isMaven ? 'target' : 'build/libs', `${basename(cwd)}.jar`);
  const command = `${tool} ${isMaven ? '-DskipTests package' : 'assemble'}`;
  return [
    {
      entry: buildFiles[0]!,
      cwd,
      name: basename(cwd),
      command: [...java, '-jar', relative(cwd, jar?.path ?? expected)],
      build: { command, folder, isDone: jar !== undefined },
      files: unique([
        ...above.flatMap((one) => one.buildFiles),
        ...sources,
        ...used.flatMap((one) => one.sources),
        ...used.flatMap((one) => one.buildFiles),
      ]),
      ...(jar?.hasMainClass === false && { obstacle: lackOfMain(repository.relative(jar.path)) }),
    },
  ];
}

const lackOfMain = (jar: string): NonNullable<RealLaunch['obstacle']> => ({
  problem: `${jar} has no manifest with a Main-Class, so java -jar cannot start it.`,
  remedy:
    "If it is a service, name its main class in the build and build it again, or run init --command 'java -cp … <class>'.",
});
