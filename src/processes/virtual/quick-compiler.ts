/** A service's process lives too briefly to repay the JVM's optimizing compiler. */

import type { Launch } from '../../services/commands/wiring.ts';

const choosesCompiler = /Tiered|CompilationMode|CICompilerCount|JVMCI|-Xint\b|-Xcomp\b|"@/;

/** `launch` begins with `java`. An option of the user, also in a file of arguments, comes first. */
export function withQuickCompiler(launch: Launch): Launch {
  if (choosesCompiler.test(JSON.stringify(launch))) return launch;
  return { ...launch, words: launch.words.toSpliced(1, 0, '-XX:TieredStopAtLevel=1') };
}
