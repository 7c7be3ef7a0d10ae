/** The `environment` of the services of a Compose file, in YAML or JSON. */
import { isMap, isNode, LineCounter, parseDocument } from 'yaml';
import { settingName } from './environment.ts';
import type { FileSetting, Reject } from './properties.ts';

export const isCompose = (lines: readonly string[]): boolean =>
  lines.some((line) => /^(services|\{?\s*"services")\s*:\s*(#|\{|$)/.test(line));

/** Whether only a Kafka node has this setting. */
export const isOfNode = ({ name }: FileSetting): boolean =>
  /^((node|broker)\.id|(advertised\.)?listeners|process\.roles)$/.test(name);

interface Service {
  readonly image?: unknown;
  readonly environment?: object | null;
}

/** A reference to a variable is kept, as `${NAME}`, because its value is not in the file. */
export function composeSettings(lines: readonly string[], reject: Reject): FileSetting[] {
  const lineCounter = new LineCounter();
  // With this schema every value stays the text that was written.
  const options = {
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    logLevel: 'error',
  } as const;
  const document = parseDocument(lines.join('\n'), { ...options, lineCounter });
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  const [error] = document.errors;
  if (error) reject(lineAt(error.pos[0]), `invalid YAML (${error.code}): correct the line`);
  let services: Record<string, Service | null>;
  try {
    services = document.toJS({ maxAliasCount: 1000 })?.services ?? {};
  } catch {
    return reject(1, 'a YAML alias cannot be resolved: give the output of docker compose config');
  }
  return Object.entries(services).flatMap(([service, definition]) => {
    const node = isMap(document.contents) && document.getIn(['services', service], true);
    const [from = 1, , to = lines.length] = (isNode(node) && node.range?.map(lineAt)) || [];
    const settings = variablesOf(definition?.environment ?? {}).map(([variable, value]) => {
      const mentions = (line: string): boolean =>
        !/^\s*#/.test(line) && line.split(/\W/).includes(variable);
      const own = lines.slice(from - 1, to).findIndex(mentions);
      const line = own >= 0 ? from + own : lines.findIndex(mentions) + 1 || from;
      return { name: settingName(variable), variable, value, line, service };
    });
    const outside = ['env_file', 'extends'].find((key) => Object.hasOwn(definition ?? {}, key));
    if (outside && (settings.some(isOfNode) || /kafka(:|@|$)/.test(String(definition?.image)))) {
      reject(from, `${outside} is not followed: give the output of docker compose config`);
    }
    return settings;
  });
}

function variablesOf(environment: object): [variable: string, value: string][] {
  const pairs = Array.isArray(environment)
    ? environment.map((entry) => String(entry).split(/=(.*)/s))
    : Object.entries(environment);
  return pairs.map(([variable = '', value]) => [
    variable.trim(),
    String(value ?? `$${variable}`)
      .replace(/\$(\$|[A-Za-z_]\w*)/g, (_, name: string) => (name === '$' ? name : `\${${name}}`))
      .trim(),
  ]);
}
