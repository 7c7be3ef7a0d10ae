/** What `init` must know of a language whose services run as real processes. */

import type { Container } from '../containers/container.ts';
import type { Obstacle, ProjectService } from '../project.ts';
import type { Repository } from '../repository.ts';

/** One program of a build. */
export interface RealLaunch {
  /** The file that has its entry point. For a jar, the build file of its module. */
  readonly entry: string;
  readonly cwd: string;
  readonly command: readonly string[];
  readonly build?: ProjectService['build'];
  /** Its manifest, configuration and source files. */
  readonly files: readonly string[];
  readonly name: string;
  /** A migration, which ends before the services start. */
  readonly isSetup?: boolean;
  /** It may be a tool. */
  readonly isOptional?: boolean;
  /** Why `command` cannot start it. The command of `init --command` still may. */
  readonly obstacle?: Pick<Obstacle, 'problem' | 'remedy'>;
}

export interface Language {
  /** The programs of the repository, checked without containers. */
  programs(repository: Repository): RealLaunch[];
  /** Those that a container starts. `commands` are its simple commands, with scripts expanded. */
  startedBy(
    repository: Repository,
    container: Container,
    commands: readonly (readonly string[])[],
    programs: readonly RealLaunch[],
  ): RealLaunch[];
}
