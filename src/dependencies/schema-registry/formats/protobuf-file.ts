/** Parses a `.proto` file with its imports. */

import protobuf, { type IParserResult, type Namespace } from 'protobufjs';
import { isFile, readText } from '../../../node-runtime/loader/package-files.ts';
import { peerDirectory } from '../../../services/machines/packages.ts';
import type { Imports } from './format.ts';
import type { ProtoFile } from './protobuf-descriptor.ts';

/** An absent import is harmless until a type is missing: it may declare only options. */
export class AbsentImports extends Error {
  readonly files: readonly string[];

  constructor(files: readonly string[], cause: Error) {
    super(cause.message);
    this.files = files;
  }
}

/** The text of a file that Google publishes, and that projects import without having a copy. */
function publishedFile(name: string): string | undefined {
  const [, folder] = /^google\/(protobuf|type)\/[\w/]+\.proto$/.exec(name) ?? [];
  if (folder === undefined) return undefined;
  const owner = folder === 'type' ? 'google-proto-files' : 'protobufjs';
  const path = `${peerDirectory(`${owner}/package.json`)}/${name}`;
  return isFile(path) ? readText(path) : undefined;
}

/**
 * Unless a file sets these features itself, a default value is written if the load names it, and a
 * record decodes even with an unknown enum number or invalid UTF-8.
 */
const features = { field_presence: 'EXPLICIT', enum_type: 'OPEN', utf8_validation: 'NONE' };

function setFeatures({ nestedArray }: Namespace): void {
  for (const one of nestedArray)
    if (one.constructor === protobuf.Namespace) setFeatures(one as Namespace);
    else one.options = { ...one.options, features: { ...features, ...one.options?.features } };
}

/** Edition 2024 made keywords of these names. protobufjs rejects them as types in any edition. */
const keywordAsType = /(?<=(?:^|[;{}]|\*\/)[ \t]*)(local|export)(?=\s+\w+\s*=)/gm;
const typeSuffix = '__asType';

function restoreTypes({ nestedArray }: Namespace): void {
  for (const one of nestedArray) {
    if (one instanceof protobuf.Namespace) restoreTypes(one);
    for (const field of one instanceof protobuf.Type ? one.fieldsArray : [one])
      if (field instanceof protobuf.Field) field.type = field.type.replace(typeSuffix, '');
  }
}

/** With `keepCase`, fields keep their declared names. Throws if the file is invalid. */
export function parseFile(text: string, imports: Imports, keepCase: boolean): ProtoFile {
  const tokens = protobuf.tokenize(text, false);
  const [keyword, , , syntax] = [tokens.next(), tokens.next(), tokens.next(), tokens.next()];
  const root = new protobuf.Root();
  const parse = (one: string): IParserResult =>
    protobuf.parse(one.replace(keywordAsType, `$1${typeSuffix}`), root, { keepCase });
  const own = parse(text);
  const declared = [...(own.package ? root.define(own.package) : root).nestedArray];
  const others = [...new Set(imports.values())].map(parse);
  const names = new Set([own, ...others].flatMap((one) => one.imports ?? []));
  const absent: string[] = [];
  for (const name of names) {
    if (imports.has(name)) continue;
    const common = protobuf.common.get(name)?.nested;
    const published = publishedFile(name);
    if (common !== undefined) root.addJSON(common);
    else if (published === undefined) absent.push(name);
    else for (const next of parse(published).imports ?? []) names.add(next);
  }
  restoreTypes(root);
  setFeatures(root);
  try {
    root.resolveAll();
  } catch (error) {
    throw absent.length === 0 ? error : new AbsentImports(absent, error as Error);
  }
  return {
    isProto3: keyword === 'syntax' && syntax === 'proto3',
    package: own.package ?? '',
    imports: own.imports ?? [],
    declared,
  };
}
