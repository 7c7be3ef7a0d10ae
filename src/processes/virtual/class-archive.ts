/**
 * Lets `java -jar` start from an archive of its classes. The archive depends on the jars and the JDK
 * alone, so a warm and a cold cache give the same run: its job gets no variable and no network.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Launch } from '../../services/commands/wiring.ts';
import { fixedProject } from '../files/instance-files.ts';
import { isFolder, isReadable, isWithin } from '../files/root.ts';
import { ImageFiles } from '../images/image-files.ts';
import { programIn } from '../images/paths.ts';
import { cachedOutput } from './cached-output.ts';
import type { Sandbox } from './sandbox.ts';

const [folder, name] = ['/ordeal/classes', 'service.jsa'];
const leastVersion = 17;
const runsForUs = 5_000_000;
/** The JVM archives no class of a jar inside a jar. The end of a jar lists its entries. */
const [nestedJars, directoryBytes] = ['BOOT-INF/lib/', 1 << 20];
/** With these, the user has chosen, or the JVM would warn and use no archive. */
const excludes = /-Xshare|Archive|AOT|agent|module|--add-|bootclasspath|class\.loader/;

/** Call it before the sandbox starts anything. A launch that can have no archive stays as it is. */
export function withClassArchive(launch: Launch, { files, host, parts }: Sandbox): Launch {
  const { words, env } = host.placed(launch);
  const at = words.indexOf('-jar');
  if (basename(words[0]!) !== 'java' || at < 0) return launch;
  const isImage = files instanceof ImageFiles;
  const program = isImage ? programIn(files.image, words[0]!, files.cwd, env.PATH) : words[0];
  if (program === undefined) return launch;
  const [java, options] = [files.onHost(program), words.slice(1, at)];
  const jar = resolve(files.cwd, words[at + 1] ?? '');
  const all = [...options, env.JAVA_TOOL_OPTIONS, env.JDK_JAVA_OPTIONS].join(' ');
  const isBuilt = (isImage || isWithin(jar, fixedProject)) && existsSync(files.onHost(jar));
  if (!isBuilt || versionOf(java) < leastVersion || excludes.test(all)) return launch;
  if (readFileSync(files.onHost(jar)).includes(nestedJars, -directoryBytes)) return launch;
  const start = [
    ...options.filter((one) => /^-X(X:[+-]|X:TieredStop|m[sx])/.test(one)),
    ...[`-XX:ArchiveClassesAtExit={{scratch}}/${name}`, '-jar', jar],
  ];
  const source = dirname(files.onHost(jar));
  const archive = cachedOutput(
    {
      description: `Archiving the classes of ${basename(jar)}`,
      command: [isImage ? program : java, ...start],
      stopsAfterUs: runsForUs,
      files: {},
      mounts: isImage ? Object.fromEntries(files.sources) : { [dirname(jar)]: source },
      image: parts.settings.image,
      seed: 0,
    },
    [java, ...[source, join(source, 'lib')].flatMap(jarsIn)],
  );
  if (archive === null || !existsSync(join(archive, name))) return launch;
  files.root.bindReadOnly(archive, folder);
  return {
    ...launch,
    words: launch.words.toSpliced(1, 0, `-XX:SharedArchiveFile=${folder}/${name}`),
  };
}

const jarsIn = (path: string): string[] =>
  (isFolder(path) ? readdirSync(path) : []).flatMap((one) =>
    one.endsWith('.jar') ? join(path, one) : [],
  );

function versionOf(java: string): number {
  const release = join(java, '../../release');
  const text = isReadable(release) ? readFileSync(release, 'utf8') : '';
  return Number(/^JAVA_VERSION="(\d+)/m.exec(text)?.[1] ?? 0);
}
