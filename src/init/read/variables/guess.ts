/** What the name of a variable says about its value. */

import { anyOf } from '../../../base/patterns.ts';
import type { Env } from '../../../formats/shell.ts';
import { isSecretName, upperSnake } from '../../../services/secret-names.ts';
import { token } from '../../samples/values.ts';
import { signs as table } from '../../signs.ts';
import { keywordsOf } from '../programs/programs.ts';
import type { Login, ProjectService, Signs } from '../project.ts';
import { addressesIn } from '../servers.ts';

const parts = {
  port: /PORT$/,
  host: /HOST(_?NAME)?$/,
  user: /USER(_?NAME)?$/,
  address:
    /(UR[LI]|BROKER|SERVER|ADDR|ADDRESS|ENDPOINT|HOST|BOOTSTRAP|CONNECTION_STRING|DSN)S?(_LIST|_?\d)?$/,
  database: /(DB|DATABASE)(_?NAME)?$/,
};
const otherSystem = anyOf(
  /RABBIT|AMQP|MQTT|ELASTIC|DYNAMO|INFLUX|ZOOKEEPER|PGADMIN|MYADMIN|^ME_CONFIG/,
  /(^|_)(UI|CONNECT|TEST|SHADOW)_/,
);

const partOf = (name: string): string | undefined =>
  Object.entries(parts).find(([, one]) => one.test(name))?.[0];
const anyDatabase = /(^|_)(DB|DATABASE|TYPEORM)(_|$)/;

/** The kinds of server that a variable can concern. */
function ownersOf(name: string): Signs[] {
  if (otherSystem.test(name)) return [];
  const named = table.find(({ variables }) => variables?.test(name));
  return named ? [named] : table.filter(({ isDatabase }) => isDatabase && anyDatabase.test(name));
}

const portBeside = (host: string): string => host.replace(parts.host, 'PORT');

/** The addresses and databases that the variables name for a kind of server. */
export function configuredIn(env: Env, signs: Signs): { addresses: string[]; databases: string[] } {
  const own = Object.entries(env).filter(([name, value]) => {
    const scheme = /^([\w+]+):\/\//.exec(value)?.[1];
    const isOwnUrl =
      signs.isDatabase && signs.schemes?.includes(scheme!) && !otherSystem.test(name);
    return (
      isOwnUrl ||
      (ownersOf(name).includes(signs) && (scheme === undefined || signs.schemes?.includes(scheme)))
    );
  });
  const having = (part: string): [string, string][] =>
    own.filter(([name]) => partOf(name) === part);
  return {
    addresses: [
      ...having('address').flatMap(([, value]) =>
        addressesIn(value, value.includes('://') ? signs.port : undefined),
      ),
      ...having('host').flatMap(([name, value]) =>
        addressesIn(value, env[portBeside(name)] ?? signs.port),
      ),
    ],
    databases: [
      ...own.flatMap(([, value]) => /:\/\/.*\/([\w-]+)$/.exec(value.split('?')[0]!)?.[1] ?? []),
      ...having('database').map(([, value]) => value),
    ],
  };
}

export interface Guessing {
  readonly service: Pick<ProjectService, 'name' | 'logins' | 'port'>;
  readonly peers: readonly Guessing['service'][];
  /** All variables that the service reads or is given. */
  readonly names: ReadonlySet<string>;
}

/** A topic, a group and the like. Code often has a default for one, on which others rely. */
export const settingFor = (
  name: string,
  { service }: Pick<Guessing, 'service'>,
): string | undefined =>
  table
    .filter(({ kind }) => service.logins?.some((one) => one.kind === kind))
    .map((one) => one.setting?.(upperSnake(name), service.name))
    .find(Boolean);

/** A working value for a variable that nothing sets. Undefined if its name does not say. */
export function guess(variable: string, guessing: Guessing): string | undefined {
  const name = upperSnake(variable);
  const { service, peers, names } = guessing;
  const setting = settingFor(name, guessing);
  if (setting !== undefined) return setting;
  const owners = ownersOf(name);
  // Beside a SQL database, a name such as DB_HOST is rarely that of another one.
  const signs =
    owners.findLast(({ kind }) => service.logins?.some((one) => one.kind === kind)) ?? owners[0];
  // A value for these would switch on TLS or a login that the server does not ask for.
  if (/SSL|TLS|CERT/.test(name) || (signs && !signs.isDatabase && isSecretName(name)))
    return undefined;
  if (/SALT(_ROUNDS?)?$/.test(name)) return '4';
  if (isSecretName(name)) return token;
  const login = service.logins?.find(({ kind }) => kind === signs?.kind);
  if (login !== undefined) return serverValue(name, signs!, login, names);
  if (isOwnPort(name)) return String(service.port);
  if (/(JWT|TOKEN).*EXPIR(ES_?IN|Y|ATION)$/.test(name)) return '1d';
  const [, words = '', part] = /^(\w+?)(?:_BASE)?_(URL|HOST|PORT)$/.exec(name) ?? [];
  const peer = peers.find(
    (one) => keywordsOf(words) !== '' && keywordsOf(one.name) === keywordsOf(words),
  );
  if (peer === undefined) return undefined;
  return part === 'URL'
    ? `http://${peer.name}:${peer.port}`
    : `${part === 'HOST' ? peer.name : peer.port}`;
}

export const isOwnPort = (name: string): boolean =>
  /^((APP|HTTP|SERVER|SERVICE|API|NODE)_)?PORT$/.test(name);

function serverValue(
  name: string,
  { schemes, isDatabase }: Signs,
  { address, user, database }: Login,
  names: Guessing['names'],
): string | undefined {
  const [host, port] = address.split(':');
  const url = `${schemes?.[0]}://${user ? `${user}:${token}@${address}/${database}` : address}`;
  const values: Record<string, string | undefined> = {
    user: user ?? (isDatabase ? 'app' : undefined),
    database: database ?? (isDatabase ? 'app' : undefined),
    port,
    host: schemes || names.has(portBeside(name)) ? host : address,
    address: schemes ? url : address,
  };
  return values[partOf(name) ?? ''];
}
