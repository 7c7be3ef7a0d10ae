/** One Compose file, in YAML or JSON. Every value stays the text that was written. */
import { parseYaml, type YamlDocument, type YamlError } from './yaml.ts';

export interface ComposeFile extends Pick<YamlDocument, 'replaced' | 'repeated'> {
  /** Empty if there is an error. */
  readonly data: Record<string, unknown>;
  readonly error: YamlError | undefined;
  /** The first and last line of a service. */
  linesOf(service: string): readonly [from?: number, to?: number];
}

export function parseCompose(text: string): ComposeFile {
  const [document] = parseYaml(text, 'text or null');
  const { data, errors = [], replaced = [], repeated = [], place } = document ?? {};
  return {
    data: errors.length > 0 ? {} : ((data ?? {}) as Record<string, unknown>),
    error: errors[0],
    replaced,
    repeated,
    linesOf(service) {
      const found = place?.inner.get('services')?.inner.get(service);
      return found ? [found.from, found.to] : [];
    },
  };
}

/** An `environment` or `args`, as a list or a map. Null takes the value from the shell. */
export function variablesIn(given: unknown): [name: string, value: string | null][] {
  const pairs: unknown[][] = Array.isArray(given)
    ? given.map((entry) => String(entry).split(/=(.*)/s))
    : Object.entries(typeof given === 'object' ? (given ?? {}) : {});
  return pairs.map(([name, value = null]) => [
    String(name).trim(),
    value === null ? null : `${value}`,
  ]);
}
