/** Collects sample payloads from a project's documents and source code. It runs none of the code. */
import type { ts } from '@ts-morph/common';
import { compiler } from '../../node-runtime/typescript/compiler.ts';
import { isCredential } from '../../services/secret-names.ts';
import { readCode } from '../read/programs/code.ts';
import type { Project, ProjectService } from '../read/project.ts';
import { attempt, fields, isFields, isInside, Repository, unique } from '../read/repository.ts';
import type { Secrets } from '../read/variables/secrets.ts';
import { readDocument } from './documents.ts';
import { readHandlers } from './handlers.ts';
import type { Findings, Samples } from './sample.ts';
import { Sources } from './sources.ts';
import { password, token, valueFor } from './values.ts';

export type { SampleRequest, SampleShape, Samples } from './sample.ts';

interface Found extends Partial<Findings> {
  readonly file: string;
  readonly service: string | null;
}

const maxFiles = 1000;
/** Files that tools run are more often up to date than prose. */
const documents = [/\.(http|rest)$/, /(?<!lock)\.(json|ya?ml|avsc)$/, /\.(md|sh)$/i];

/** A file that cannot be understood gives no samples. */
export function readSamples(project: Project): Samples {
  const repository = new Repository(project.root);
  const services = project.services.filter((one) => !one.isSetup);
  const sole = (fits: (service: ProjectService) => boolean): string | null =>
    services.filter(fits).length === 1 ? services.find(fits)!.name : null;
  const found: Found[] = documents
    .flatMap((pattern) => repository.files.filter((file) => pattern.test(file)).slice(0, maxFiles))
    .map((file) => ({
      file,
      service: sole(({ cwd }) => isInside(file, cwd)),
      ...attempt(() => readDocument(repository, file)),
    }));
  found.push(...readSources(repository, services));
  const { secrets } = repository;
  const requests = found.flatMap(({ file, service, requests = [] }) =>
    requests.filter(hasBody).map(({ method, path, body }) => ({
      service:
        sole(({ addresses }) => addresses.some((one) => path.includes(`${one}/`))) ?? service,
      method: method.toUpperCase(),
      path: secrets.hide('', pathOf(path)),
      body: withoutSecrets(secrets, '', body),
      source: repository.relative(file),
    })),
  );
  const shapes = found
    .flatMap(({ file, service, shapes = [] }) =>
      shapes.map((shape) => ({ ...shape, file, service })),
    )
    .filter((shape) => hasBody(shape) && isFields(shape.body))
    .sort((a, b) => Number(b.isRecord ?? false) - Number(a.isRecord ?? false))
    .map(({ service, name, body, file }) => ({
      service,
      name,
      body: fields(withoutSecrets(secrets, '', body)),
      source: repository.relative(file),
    }));
  return { requests: distinct(requests), shapes: distinct(shapes) };
}

/** A file that no service imports may hold types or be loaded by name, so it is read too. */
function readSources(repository: Repository, services: readonly ProjectService[]): Found[] {
  const reached = services.map(({ entry }) => readCode(repository, entry).files);
  const taken = new Set(reached.flat());
  const parse = (file: string): ts.SourceFile | [] =>
    attempt(() =>
      compiler().createSourceFile(
        file,
        repository.text(file).slice(0, 200_000),
        compiler().ScriptTarget.Latest,
        true,
      ),
    ) ?? [];
  return services.flatMap(({ name, entry }, at) => {
    const folder = repository.packageOf(entry);
    const loose = repository
      .find(/\.[cm]?[jt]s$/, folder)
      .filter((file) => !taken.has(file) && repository.packageOf(file) === folder);
    const trees = unique([...reached[at]!, ...loose])
      .slice(0, maxFiles)
      .flatMap(parse);
    const sources = new Sources(trees);
    return trees.map((tree) => ({
      file: tree.fileName,
      service: name,
      ...attempt(() => readHandlers(sources, tree)),
    }));
  });
}

const hasBody = ({ body }: { body: unknown }): boolean =>
  typeof body === 'object' && Object.keys(body ?? {}).length > 0;

function pathOf(url: string): string {
  const path = url
    .replace(/^(\w+:\/\/)?[^/]*|[?#].*/g, '')
    .replace(/(?:\$?\{+|<)([\w-]+)(?:\}+|>)/g, ':$1');
  return `/${path.split('/').filter(Boolean).join('/')}`;
}

function withoutSecrets(secrets: Secrets, name: string, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((one) => withoutSecrets(secrets, name, one));
  if (isFields(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [key, withoutSecrets(secrets, key, one)]),
    );
  if (valueFor(name) === password) return password;
  if (typeof value !== 'string') return value;
  return isCredential(name) ? token : secrets.hide('', value);
}

function distinct<T extends { source: string }>(samples: readonly T[]): T[] {
  const seen = new Set<string>();
  return samples.filter((sample) => {
    const key = JSON.stringify({ ...sample, source: null });
    return !seen.has(key) && seen.add(key);
  });
}
