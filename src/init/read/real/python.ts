/** Python programs. Each runs with the nearest virtual environment, or else from the PATH. */

import { quote } from 'shlex';
import { basename, dirname, join, relative } from '../../../base/paths.ts';
import { isDirectory, isFile } from '../../../node-runtime/loader/package-files.ts';
import { findProgram } from '../../../processes/launch.ts';
import { isInside, type Repository, unique } from '../repository.ts';
import type { Language, RealLaunch } from './language.ts';
import { commandPath, hostPathsOf } from './places.ts';

const manifests = {
  'requirements.txt': 'python3 -m venv .venv && .venv/bin/pip install -r requirements.txt',
  'uv.lock': 'uv sync',
  'pyproject.toml': 'python3 -m venv .venv && .venv/bin/pip install .',
  Pipfile: 'PIPENV_VENV_IN_PROJECT=1 pipenv install',
};
const runner = /^(python[\d.]*|uvicorn|gunicorn|hypercorn|fastapi|flask|faust|faststream|alembic)$/;
const application = /^(\w+)(?:: *\w+)? *= *(FastAPI|Flask|FastStream|faust\.App)\(/m;
/** A loop or a call that keeps a script running, at its top level. */
const script = /^(if __name__ ==|while |for \w+ in \w*consumer|asyncio\.run\(|try:\n +while )/m;
const reloadOption = /^--reload-[\w-]+$/;
const migration = /^(migrate|upgrade)$/;

export const pythonLanguage: Language = {
  programs(repository) {
    return repository
      .find(/(?<!\/(setup|conftest|manage|env|test_\w+|\w+_test))\.py$/)
      .flatMap((entry) => {
        const text = repository.text(entry);
        const home = homeOf(repository, entry);
        const [, variable, kind] = application.exec(text) ?? [];
        if (home === undefined || (kind === undefined && !script.test(text))) return [];
        const cwd = importRootOf(repository, entry, home);
        const module = relative(cwd, entry).slice(0, -3).replaceAll('/', '.');
        const words = {
          FastAPI: ['uvicorn', `${module}:${variable}`],
          Flask: ['flask', '--app', module, 'run'],
          FastStream: ['faststream', 'run', `${module}:${variable}`],
          'faust.App': ['faust', '-A', module, 'worker'],
        }[/^if __name__ ==/m.test(text) ? '' : (kind ?? '')];
        const plain = module.includes('.') ? ['-m', module] : [basename(entry)];
        return [
          { ...launchOf(repository, cwd, entry, words ?? ['python', ...plain]), isOptional: true },
        ];
      });
  },

  startedBy(repository, container, commands) {
    const own = commands
      .map((words) =>
        words[1] === 'run' && /^(poetry|uv|pipenv|pdm)$/.test(words[0]!) ? words.slice(2) : words,
      )
      .map(([program = '', ...args]) =>
        program.endsWith('.py') ? ['python', program, ...args] : [basename(program), ...args],
      )
      .filter(([program]) => runner.test(program!));
    return own.flatMap((given, at) => {
      const isSetup = given.some((word) => migration.test(word));
      if (!isSetup && at < own.length - 1 && given.includes('manage.py')) return [];
      const folders = hostPathsOf(container, '.').filter(
        (one) => isDirectory(one) && isInside(one, repository.root),
      );
      const places = folders.flatMap((cwd) =>
        given.slice(1).flatMap((word) => {
          const module = word.split(':')[0]!.replaceAll('.', '/');
          const paths = word.endsWith('.py')
            ? [join(cwd, word), ...hostPathsOf(container, word)]
            : [`${module}.py`, `${module}/__main__.py`, `${module}/__init__.py`].map((one) =>
                join(cwd, one),
              );
          const entry = paths.find(isFile);
          return entry === undefined ? [] : [{ cwd, entry, word }];
        }),
      );
      const usual = ['alembic.ini', 'app.py', 'main.py', 'app/main.py', 'wsgi.py'].slice(
        given[0] === 'alembic' ? 0 : 1,
      );
      const fallback = folders.flatMap((cwd) =>
        usual
          .map((one) => ({ cwd, entry: join(cwd, one), word: '' }))
          .filter(({ entry }) => isFile(entry)),
      );
      const [place] = [...places, ...(given[0]!.startsWith('python') ? [] : fallback)];
      if (place === undefined) return [];
      const words = given
        .filter(
          (word, at) => !word.startsWith('--reload') && !reloadOption.test(given[at - 1] ?? ''),
        )
        .map((word) =>
          word === place.word && word.endsWith('.py') ? relative(place.cwd, place.entry) : word,
        );
      return [{ ...launchOf(repository, place.cwd, place.entry, words), isSetup }];
    });
  },
};

const homeOf = (repository: Repository, file: string): string | undefined =>
  repository
    .upFrom(dirname(file))
    .find((folder) => Object.keys(manifests).some((name) => isFile(join(folder, name))));

/** The nearest folder from which one of the file's absolute imports resolves. */
function importRootOf(repository: Repository, entry: string, home: string): string {
  const text = repository.text(entry);
  const names = [...text.matchAll(/^(?:from|import) (\w+)/gm)].map(([, name]) => name!);
  const folders = repository.upFrom(dirname(entry));
  const found = folders.find((folder) =>
    names.some(
      (name) =>
        isFile(join(folder, `${name}.py`)) ||
        repository.find(/\.py$/, join(folder, name)).length > 0,
    ),
  );
  return found ?? (/^from \./m.test(text) ? home : dirname(entry));
}

function launchOf(
  repository: Repository,
  cwd: string,
  entry: string,
  [given, ...args]: readonly string[],
): RealLaunch {
  const home = homeOf(repository, entry) ?? cwd;
  const name = given!.startsWith('python') ? 'python3' : given!;
  const installed = [...repository.upFrom(dirname(entry)), ...repository.upFrom(cwd)]
    .flatMap((folder) => ['.venv', 'venv', 'env'].map((one) => join(folder, one, 'bin', name)))
    .find(isFile);
  const [manifest, command = ''] =
    Object.entries(manifests).find(([one]) => isFile(join(home, one))) ?? [];
  const isActivated = Boolean(
    process.env.VIRTUAL_ENV ?? process.env.CONDA_PREFIX ?? process.env.PYTHONPATH,
  );
  const isOnPath = (isActivated || manifest === undefined) && findProgram(name, cwd) !== undefined;
  const program = installed ?? (isOnPath ? undefined : join(home, '.venv/bin', name));
  const parts = entry.replace(/\.\w+$/, '').split('/');
  return {
    entry,
    cwd,
    name: parts.findLast((part) => !/^(main|app|src|run|__\w+__)$/.test(part))!,
    command: [program === undefined ? name : commandPath(cwd, program), ...args],
    build: {
      command: installed
        ? command.replaceAll('.venv', () => quote(relative(home, join(installed, '../..'))))
        : command,
      folder: home,
      isDone: installed !== undefined || isOnPath,
    },
    files: unique([
      entry,
      ...(manifest ? [join(home, manifest)] : []),
      ...repository.find(/\.py$/, cwd),
    ]),
  };
}
