/**
 * Broker settings under Kafka's dotted names, as a user gives them. Any value may be a secret, so
 * messages name the setting and its source, and never its value.
 */

import { isOfNode } from '../../kafka/config-files/compose.ts';
import { hasReference, settingName } from '../../kafka/config-files/environment.ts';
import { settingsIn } from '../../kafka/config-files/file.ts';
import { linesOf, looksLikeSetting } from '../../kafka/config-files/lines.ts';
import type { Reject } from '../../kafka/config-files/properties.ts';

export interface GivenSetting {
  readonly name: string;
  readonly value: string;
  /** `server.properties:12`, `KAFKA_NUM_PARTITIONS` or `--set`. */
  readonly source: string;
  readonly variable?: string;
}

/** The message names the setting and the remedy. */
export class SettingError extends RangeError {}

/** The name under which `CLUSTER_ID` is kept. */
export const clusterIdName = 'cluster.id';

/** These configure the JVM, logging or the image itself. */
const notOfBroker =
  /^KAFKA_(VERSION|HOME|LIB|DEBUG|LOG|(\w+_)?OPTS|JMX_\w+|(TOOLS_)?LOG4J_\w+|GC_\w+)$/;

function ofVariable(variable: string, value: string, source: string): GivenSetting[] {
  const name = variable === 'CLUSTER_ID' ? clusterIdName : settingName(variable);
  return name === '' || value === '' || notOfBroker.test(variable)
    ? []
    : [{ name, value, source, variable }];
}

/** `KAFKA_*` and `CLUSTER_ID`, mapped as by the apache/kafka image. Empty variables are skipped. */
export const settingsOfEnvironment = (
  environment: Readonly<Record<string, string | undefined>>,
): GivenSetting[] =>
  Object.keys(environment)
    .sort()
    .flatMap((variable) => ofVariable(variable, environment[variable]?.trim() ?? '', variable));

/** A properties file or a file of variables. Throws a SettingError. */
export function settingsOfFile(path: string, text: string): GivenSetting[] {
  const reject: Reject = (line, problem) => {
    throw new SettingError(`${path}:${line}: ${problem}`);
  };
  const all = settingsIn(linesOf(text), reject);
  if (all.length > 0 && !all.some(({ name, variable }) => variable || looksLikeSetting(name))) {
    reject(all[0]!.line, 'no settings found: give a properties file or KAFKA_* variables');
  }
  const node = all.find(isOfNode)?.service;
  const second = all.find((setting) => isOfNode(setting) && setting.service !== node);
  if (second) reject(second.line, 'a second service is a Kafka node: give each node its own file');
  return all
    .filter(({ service }) => node === undefined || service === node)
    .flatMap(({ name, variable, value, line }) => {
      const source = `${path}:${line}`;
      return variable === undefined ? { name, value, source } : ofVariable(variable, value, source);
    });
}

/** The values of `--set`, taken literally. Throws a SettingError. */
export const settingsOfFlags = (flags: readonly string[]): GivenSetting[] =>
  flags.map((flag, index) => {
    const [, name, value = ''] = /^([\w.-]+)=(.*)$/s.exec(flag) ?? [];
    if (name !== undefined) return { name, value: value.trim(), source: '--set' };
    throw new SettingError(
      `--set number ${index + 1}: expected name=value, such as num.partitions=3`,
    );
  });

const mostWarnings = 200;

/** The merged settings, and the warnings about them. Of two with one name, the later one wins. */
export class GivenSettings {
  readonly warnings: string[] = [];
  readonly #byName: ReadonlyMap<string, GivenSetting>;
  readonly #read = new Set<string>();

  constructor(settings: readonly GivenSetting[]) {
    this.#byName = new Map(settings.map((setting) => [setting.name, setting]));
  }

  /** The settings that no call of `text` or `list` has asked for. */
  get unread(): GivenSetting[] {
    return [...this.#byName.values()].filter(({ name }) => !this.#read.has(name));
  }

  /** The names of all settings that have a value. */
  get names(): string[] {
    return [...this.#byName.values()].filter(({ value }) => value !== '').map(({ name }) => name);
  }

  /** Undefined if the setting is absent or empty. Throws a SettingError. */
  text(name: string): string | undefined {
    this.#read.add(name);
    const text = this.#byName.get(name)?.value;
    // Taken literally, a reference would become a password or a path.
    if (!hasReference(text ?? '')) return text || undefined;
    throw this.error(name, 'variables and config providers are not resolved: give the value');
  }

  isVariable(name: string): boolean {
    return this.#byName.get(name)?.variable !== undefined;
  }

  list(name: string): string[] {
    const entries = this.text(name)?.split(',') ?? [];
    return entries.map((entry) => entry.trim()).filter((entry) => entry !== '');
  }

  error(name: string, problem: string): SettingError {
    return new SettingError(`${this.#sourceOf(name)}${name}: ${problem}`);
  }

  /** `name` is the setting whose source precedes the warning, if there is one. */
  warn(name: string | null, warning: string): void {
    const { warnings } = this;
    if (warnings.length < mostWarnings) warnings.push(`${this.#sourceOf(name)}${warning}`);
    else if (warnings.length === mostWarnings) warnings.push('further warnings are not shown');
  }

  #sourceOf(name: string | null): string {
    const setting = name === null ? undefined : this.#byName.get(name);
    return setting === undefined ? '' : `${setting.source}: `;
  }
}
