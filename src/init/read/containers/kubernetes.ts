/** The variables and probes of containers in Kubernetes manifests. Helm templates are not read. */
import type { Env } from '../../../formats/shell.ts';
import { parseYaml } from '../../../formats/yaml.ts';
import { type Fields, fields, list, type Repository, string } from '../repository.ts';
import { probeOf } from './probe.ts';

export interface Workload {
  /** Of the container and the image. */
  readonly names: readonly string[];
  readonly workload: string;
  /** Its pod has no other container. */
  readonly isAlone: boolean;
  readonly env: Env;
  /** It is lazy, because reading a probe registers placeholders for its secrets. */
  probe(): ReturnType<typeof probeOf>;
}

export function readWorkloads(repository: Repository): Workload[] {
  const objects = repository.find(/\.ya?ml$/).flatMap((file) => objectsIn(repository, file));
  const nameOf = ({ metadata }: Fields): string => string(fields(metadata).name);
  // The values of a Secret are not read. Its variables get placeholders if the service needs them.
  const configMap = (reference: unknown): Fields =>
    fields(
      objects.find((one) => one.kind === 'ConfigMap' && nameOf(one) === fields(reference).name)
        ?.data,
    );
  return objects
    .filter(({ kind }) => /^(Deployment|StatefulSet|DaemonSet)$/.test(string(kind)))
    .flatMap((workload) =>
      list(fields(fields(fields(workload.spec).template).spec).containers).map(
        (container, _, all) => {
          const { name, image, env: own, envFrom } = fields(container);
          const env: Env = {};
          for (const { prefix, configMapRef } of list(envFrom).map(fields))
            for (const [key, value] of Object.entries(configMap(configMapRef)))
              env[string(prefix) + key] = string(value);
          for (const { name: key, value, valueFrom } of list(own).map(fields)) {
            const from = fields(valueFrom).configMapKeyRef;
            const given = value ?? configMap(from)[string(fields(from).key)];
            if (given === undefined) continue;
            env[string(key)] = string(given).replace(/\$\((\w+)\)/g, (all, other: string) =>
              Object.hasOwn(env, other) ? repository.secrets.hide(other, env[other]!) : all,
            );
          }
          const imageName = string(image).replace(/^.*\/|[:@].*$/g, '');
          return {
            names: [string(name), imageName],
            workload: nameOf(workload),
            isAlone: all.length === 1,
            env,
            probe: () => probeOf(repository, fields(container)),
          };
        },
      ),
    );
}

function objectsIn(repository: Repository, file: string): Fields[] {
  const text = repository.text(file);
  if (!/^kind:/m.test(text)) return [];
  const documents = parseYaml(text, 'text');
  const valid = documents.filter(({ errors, repeated }) => errors.length + repeated.length === 0);
  const isTemplate =
    text.includes('{{') || documents.some(({ data }) => fields(data).kind === 'Template');
  const isBroken = valid.length < documents.length;
  if ((isTemplate || isBroken) && /^\s*(env|envFrom|data):/m.test(text))
    repository.skipped.add(
      `${repository.relative(file)} ${isTemplate ? 'is a template' : 'is not valid YAML'}`,
    );
  return isTemplate
    ? []
    : valid
        .map(({ data }) => fields(data))
        .flatMap((one) => (one.kind === 'List' ? list(one.items).map(fields) : [one]));
}
