/** An image's configuration, as an archive or an engine gives it. */

import * as z from 'zod';
import { architecture } from '../../virtual/architecture.ts';
import { ImageError, type ImageSettings } from '../image.ts';

export interface Description {
  readonly id: string;
  /** For example `linux/amd64`. */
  readonly platform: string;
  /** In seconds since 1970. */
  readonly created: number;
  readonly settings: ImageSettings;
}

export const ownPlatform: string = `linux/${architecture() === 'arm64' ? 'arm64' : 'amd64'}`;
export const digestSchema = z.string().regex(/^sha256:[0-9a-f]{64}$/);
export const hashOf = (digest: string): string => digest.slice('sha256:'.length);

const text = z.string().nullish();
const texts = z.array(z.string()).nullish();
export const healthCheckSchema = z.object({ Test: texts }).nullish();
export const configSchema = z
  .object({
    Entrypoint: texts,
    Cmd: texts,
    Env: texts,
    User: text,
    WorkingDir: text,
    StopSignal: text,
    Shell: texts,
    Healthcheck: healthCheckSchema,
    Volumes: z.record(z.string(), z.unknown()).nullish(),
    ExposedPorts: z.record(z.string(), z.unknown()).nullish(),
  })
  .nullish();
type Config = z.infer<typeof configSchema>;

export function settingsOf(config: Config): ImageSettings {
  const variables = (config?.Env ?? []).map((one) => /^([^=]+)=(.*)$/s.exec(one));
  const ports = Object.keys(config?.ExposedPorts ?? {}).map((one) => /^(\d+)(\/tcp)?$/i.exec(one));
  const [kind, ...check] = config?.Healthcheck?.Test ?? [];
  const shell = config?.Shell?.length ? config.Shell : ['/bin/sh', '-c'];
  return {
    entrypoint: config?.Entrypoint ?? [],
    command: config?.Cmd ?? [],
    env: Object.fromEntries(variables.flatMap((one) => (one ? [[one[1], one[2]]] : []))),
    user: config?.User ?? '',
    workdir: config?.WorkingDir ?? '',
    stopSignal: config?.StopSignal ?? '',
    healthCheck: kind === 'CMD' ? check : kind === 'CMD-SHELL' ? [...shell, check.join(' ')] : [],
    volumes: Object.keys(config?.Volumes ?? {}).sort(),
    ports: [...new Set(ports.flatMap((one) => (one ? Number(one[1]) : [])))].sort((a, b) => a - b),
  };
}

export const secondsOf = (time: string | null | undefined): number =>
  Math.max(0, Math.floor(Date.parse(time ?? '') / 1000) || 0);

export function checkPlatform(name: string, platforms: readonly string[]): void {
  if (platforms.includes(ownPlatform)) return;
  throw new ImageError(
    `${name} is for ${[...new Set(platforms)].join(' and ')}, and this host runs only ` +
      `${ownPlatform}: pull or build it with --platform ${ownPlatform}`,
  );
}

/** Throws an Error that names `source` and the field. */
export function parseJson<T>(schema: z.ZodType<T>, json: string, source: string): T {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch {
    throw new Error(`${source} is not JSON`);
  }
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  throw new Error(`${source} has an invalid ${error.issues[0]!.path.join('.') || 'format'}`);
}
