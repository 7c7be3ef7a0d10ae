/** What the name of a variable says about its value. */

import { anyOf } from '../../../base/patterns.ts';
import type { Env } from '../../../formats/shell.ts';
import { isSecretName } from '../../../services/secret-names.ts';
import type { Signs } from '../project.ts';
import { addressesIn, type Link } from '../servers.ts';

const parts = {
  port: /PORT$/,
  host: /HOST(_?NAME)?$/,
  user: /USER(_?NAME)?$/,
  address:
    /(UR[LI]|BROKER|SERVER|ADDR|ADDRESS|ENDPOINT|HOST|BOOTSTRAP|CONNECTION_STRING|DSN)S?(_LIST|_?\d)?$/,
  database: /(DB|DATABASE)(_?NAME)?$/,
};
const otherSystem = anyOf(
  /MONGO|MYSQL|MARIA|RABBIT|AMQP|MQTT|ELASTIC|DYNAMO|INFLUX|ZOOKEEPER|PGADMIN/,
  /(^|_)(UI|CONNECT|TEST|SHADOW)_/,
);

const partOf = (name: string): string | undefined =>
  Object.entries(parts).find(([, one]) => one.test(name))?.[0];
const signsOf = (table: readonly Signs[], name: string): Signs | undefined =>
  otherSystem.test(name) ? undefined : table.find(({ variables }) => variables?.test(name));
const portBeside = (host: string): string => host.replace(parts.host, 'PORT');

/** The addresses and databases that the variables name for a kind of server. */
export function configuredIn(
  env: Env,
  table: readonly Signs[],
  signs: Signs,
): { addresses: string[]; databases: string[] } {
  const own = Object.entries(env).filter(([name, value]) => {
    const scheme = /^([\w+]+):\/\//.exec(value)?.[1];
    return (
      signsOf(table, name) === signs && (scheme === undefined || signs.schemes?.includes(scheme))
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
  readonly table: readonly Signs[];
  readonly service: string;
  readonly port: number;
  readonly links: readonly Link[];
  readonly database: string | null;
  /** Whether the code has a default for a variable. */
  readonly reads: ReadonlyMap<string, boolean>;
  /** All variables that the service reads or is given. */
  readonly names: ReadonlySet<string>;
  addressOf(link: Link): string;
  /** The address of the service that a part of a variable's name stands for. */
  peer(words: string): string | undefined;
  secret(name: string): string;
}

/** A working value for a variable that nothing sets. Undefined if its name does not say. */
export function guess(name: string, guessing: Guessing): string | undefined {
  const { table, links, service } = guessing;
  const setting = links.map(({ server }) => server.signs.setting?.(name, service)).find(Boolean);
  if (setting !== undefined) return guessing.reads.get(name) ? undefined : setting;
  const signs = signsOf(table, name);
  // A value for these would switch on TLS or a login that the server does not ask for.
  if (/SSL|TLS|CERT/.test(name) || (signs && !signs.sqlLogin && isSecretName(name)))
    return undefined;
  if (/SALT(_ROUNDS?)?$/.test(name)) return '4';
  if (isSecretName(name)) return guessing.secret(name);
  const link = links.find(({ server }) => server.signs === signs);
  if (link !== undefined) return serverValue(name, link, guessing);
  if (isOwnPort(name)) return String(guessing.port);
  if (/(JWT|TOKEN).*EXPIR(ES_?IN|Y|ATION)$/.test(name)) return '1d';
  const [, words, part] = /^(\w+?)(?:_BASE)?_(URL|HOST|PORT)$/.exec(name) ?? [];
  const address = words && guessing.peer(words);
  if (!address) return undefined;
  return part === 'URL' ? `http://${address}` : address.split(':')[part === 'HOST' ? 0 : 1];
}

export const isOwnPort = (name: string): boolean =>
  /^((APP|HTTP|SERVER|SERVICE|API|NODE)_)?PORT$/.test(name);

function serverValue(name: string, link: Link, guessing: Guessing): string | undefined {
  const { schemes, sqlLogin } = link.server.signs;
  const login = sqlLogin?.(link.env);
  const database = login && (guessing.database ?? login.database);
  switch (partOf(name)) {
    case 'user':
      return login?.user;
    case 'database':
      return database;
    case 'port':
      return guessing.addressOf(link).split(':')[1];
    case 'host': {
      const address = guessing.addressOf(link);
      return schemes || guessing.names.has(portBeside(name)) ? address.split(':')[0] : address;
    }
    case 'address': {
      const address = guessing.addressOf(link);
      if (schemes === undefined) return address;
      return `${schemes[0]}://${login ? `${login.user}:${guessing.secret(name)}@${address}/${database}` : address}`;
    }
    default:
      return undefined;
  }
}
