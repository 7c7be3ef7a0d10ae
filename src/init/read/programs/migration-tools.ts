/** The command-line tools whose migrations are programs. */

import * as shlex from 'shlex';
import { basename, join, relative } from '../../../base/paths.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { foldersAbove } from '../../../node-runtime/runtimes/markers.ts';
import type { Repository } from '../repository.ts';
import { sourceOf } from './entries.ts';

interface Tool {
  readonly package: string;
  readonly command: RegExp;
  readonly files: readonly string[];
  /** The subcommand that applies all migrations. */
  readonly applies: string;
  /** Matches the text of one of its migrations. */
  readonly migration: RegExp;
  /** The option that names its configuration, and how that file is recognised. */
  readonly config?: { readonly option: string; readonly path: RegExp; readonly text: RegExp };
}

const tools: readonly Tool[] = [
  {
    package: 'knex',
    command: /^knex$/,
    files: ['bin/cli.js'],
    applies: 'migrate:latest',
    migration: /\.schema\b|knex\.raw/,
    config: { option: '--knexfile', path: /\/knexfile\.[cm]?[jt]s$/, text: /./ },
  },
  {
    package: 'typeorm',
    command: /^typeorm(-ts-node-\w+)?$/,
    files: ['cli.js'],
    applies: 'migration:run',
    migration: /queryRunner/,
    config: {
      option: '-d',
      path: /(source|orm|config|db|database)[^/]*\.[cm]?[jt]s$/i,
      text: /new DataSource\(/,
    },
  },
  {
    package: 'sequelize-cli',
    command: /^sequelize(-cli)?$/,
    files: ['lib/sequelize'],
    applies: 'db:migrate',
    migration: /queryInterface/,
  },
  {
    package: 'node-pg-migrate',
    command: /^node-pg-migrate$/,
    files: ['bin/node-pg-migrate.js', 'bin/node-pg-migrate'],
    applies: 'up',
    migration: /\bpgm\./,
  },
];

/** The program behind a command that applies migrations. It may not be installed. */
export function migrationCommand(
  cwd: string,
  command: string,
  args: readonly string[],
): { entry: string; args: string[] } | undefined {
  const tool = tools.find(
    (one) => one.command.test(basename(command)) && args.includes(one.applies),
  );
  if (tool === undefined) return undefined;
  const places = foldersAbove(join(cwd, 'package.json')).flatMap((folder) =>
    tool.files.map((file) => join(folder, 'node_modules', tool.package, file)),
  );
  const unbuilt = (path: string): string => relative(cwd, sourceOf(cwd, path) ?? join(cwd, path));
  return {
    entry: places.find(isFile) ?? places[0]!,
    args: args.map((one) => one.replace(/(?<=^|=)(\.\/)?(dist|build)\/.*/, unbuilt)),
  };
}

/** The usual command for the migration programs in a package. Undefined if it has none. */
export function usualMigrationCommand(repository: Repository, folder: string): string | undefined {
  const find = (path: RegExp, text: RegExp): string | undefined =>
    repository
      .find(path, folder)
      .find((file) => repository.packageOf(file) === folder && text.test(repository.text(file)));
  const tool = tools.find(({ migration }) => find(/\/migrations?\/[^/]+\.[cm]?[jt]s$/, migration));
  if (tool === undefined) return undefined;
  const config = tool.config && find(tool.config.path, tool.config.text);
  return shlex.join([
    tool.package,
    tool.applies,
    ...(config ? [tool.config!.option, relative(folder, config)] : []),
  ]);
}
