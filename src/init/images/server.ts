/** The field `server` of a container's machine. */

import type { Env } from '../../formats/shell.ts';
import type { DatabaseServer } from '../../services/signs.ts';
import { type Fields, isInside } from '../read/repository.ts';
import { Slot } from '../template.ts';
import { urlOf } from '../write/scenario-text.ts';
import { type Container, isPort } from './container.ts';
import type { Drafting } from './drafting.ts';
import { databaseOf } from './kinds.ts';
import { optionOf, portsNamedBy } from './queries.ts';

/** Starts a value that is in a file of the host. No variable has this character. */
const inFile = '\0';

const settingsOf = (container: Container, env: Env): DatabaseServer | undefined =>
  databaseOf(container)?.serverOf?.({
    image: container.imageNames.join(),
    env: { ...container.settings?.env, ...env },
    option: (name) => optionOf(container, name),
  });

/** The port that others use takes precedence over a port for metrics or for a console. */
export function serverPortOf({ roles }: Drafting, container: Container): number {
  const own = Number(settingsOf(container, container.env)?.port);
  if (isPort(own)) return own;
  const others = [...roles.keys()].filter((one) => one !== container);
  const named = [others, [container]].flatMap((all) => portsNamedBy(all, container));
  const { ports } = container;
  return (
    databaseOf(container)?.port ?? named.find((one) => ports.includes(one)) ?? ports[0] ?? named[0]!
  );
}

export function serverOf(
  drafting: Drafting,
  container: Container,
  mounts: ReadonlyMap<string, string>,
): Fields {
  const port = serverPortOf(drafting, container);
  const fromFiles = Object.entries(container.env).flatMap(([name, path]) => {
    const [target, source] = [...mounts].findLast(([one]) => isInside(path, one)) ?? [];
    if (!name.endsWith('_FILE') || target === undefined) return [];
    return [[name.replace(/_FILE$/, ''), inFile + source + path.slice(target.length)]];
  });
  const settings = settingsOf(container, { ...container.env, ...Object.fromEntries(fromFiles) });
  if (settings === undefined) return { port };
  // The scenario reads such a file, so that it holds no copy of the secret.
  const sourceOf = (value: string): string | Slot =>
    value.startsWith(inFile)
      ? new Slot(`readFileSync(${urlOf(drafting.root, value.slice(1)).source}, 'utf8').trimEnd()`)
      : value;
  const login = Object.entries(settings.login).flatMap(([key, value]) =>
    value ? [[key, sourceOf(value)]] : [],
  );
  return {
    port,
    protocol: new Slot(`${databaseOf(container)!.kind}()`),
    login: login.length > 0 ? Object.fromEntries(login) : undefined,
    isDurable: (settings.isDurable && !settings.survivesPowerLoss) || undefined,
    survivesPowerLoss: settings.survivesPowerLoss || undefined,
  };
}
