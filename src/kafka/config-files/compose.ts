/** The `environment` of the services of a Compose file, in YAML or JSON. */
import { parseCompose, variablesIn } from '../../formats/compose.ts';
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
  const { data, error, linesOf } = parseCompose(lines.join('\n'));
  if (error) reject(error.line, error.problem);
  const services = (data.services ?? {}) as Record<string, Service | null>;
  return Object.entries(services).flatMap(([service, definition]) => {
    const [from = 1, to = lines.length] = linesOf(service);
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
  return variablesIn(environment).map(([variable, value]) => [
    variable,
    (value ?? `$${variable}`)
      .replace(/\$(\$|[A-Za-z_]\w*)/g, (_, name: string) => (name === '$' ? name : `\${${name}}`))
      .trim(),
  ]);
}
