/** Adds Ordeal's options to the JVM of a service. */

import { basename } from 'node:path';
import type { Launch } from '../../services/commands/wiring.ts';

const choosesCompiler = /Tiered|CompilationMode|CICompilerCount|JVMCI|-Xint\b|-Xcomp\b|"@/;

/** They come before the user's own. An image's entry script passes them on in a variable. */
export function withJvmOptions({ words, env }: Launch, options: readonly string[]): Launch {
  if (basename(words[0]!) === 'java') return { words: words.toSpliced(1, 0, ...options), env };
  const all = [...options, env.JDK_JAVA_OPTIONS ?? ''].join(' ').trim();
  return { words, env: { ...env, JDK_JAVA_OPTIONS: all } };
}

/**
 * A service's process lives too briefly to repay the JVM's optimizing compiler. An option of the
 * user, also in a file of arguments, comes first.
 */
export const withQuickCompiler = (launch: Launch): Launch =>
  choosesCompiler.test(JSON.stringify(launch))
    ? launch
    : withJvmOptions(launch, ['-XX:TieredStopAtLevel=1']);
