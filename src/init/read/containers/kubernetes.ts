/** The variables that Kubernetes manifests give their containers. Helm templates are not read. */
import { parseAllDocuments } from 'yaml';
import type { Env } from '../../../formats/shell.ts';
import { attempt, type Fields, fields, list, type Repository, string } from '../repository.ts';

export interface Workload {
  /** Of the workload, the container and the image. */
  readonly names: readonly string[];
  readonly env: Env;
}

export function readWorkloads(repository: Repository): Workload[] {
  const objects = repository
    .find(/\.ya?ml$/)
    .map((file) => repository.text(file))
    .filter((text) => /^kind:/m.test(text) && !text.includes('{{'))
    .flatMap((text) => parseAllDocuments(text, { schema: 'failsafe', logLevel: 'silent' }))
    .map((one) => fields(attempt(() => one.toJS({ maxAliasCount: 1000 }))));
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
      list(fields(fields(fields(workload.spec).template).spec).containers).map((container) => {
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
        return { names: [nameOf(workload), string(name), imageName], env };
      }),
    );
}
