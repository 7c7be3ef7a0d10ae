/** The mutations of a GraphQL server, from its response to an introspection query. */
import { attempt } from '../read/repository.ts';
import { formats, valueFor } from '../samples/values.ts';

interface Reference {
  readonly kind: string;
  readonly name: string | null;
  readonly ofType?: Reference | null;
}

interface Field {
  readonly name: string;
  readonly type: Reference;
  readonly args?: readonly Field[];
}

interface Type extends Reference {
  readonly fields: readonly Field[] | null;
  readonly inputFields: readonly Field[] | null;
  readonly enumValues: readonly { readonly name: string }[] | null;
}

const reference = `type { ${'kind name ofType { '.repeat(4)}kind name${' }'.repeat(5)}`;
const typeFields = `fields { name ${reference} args { name ${reference} } } inputFields { name ${reference} }`;

export const introspection = {
  query: `{ __schema { mutationType { name } types { kind name ${typeFields} enumValues { name } } } }`,
};

const named = (type: Reference): Reference => (type.ofType ? named(type.ofType) : type);

const textOf = ({ kind, name, ofType }: Reference): string =>
  kind === 'NON_NULL' ? `${textOf(ofType!)}!` : kind === 'LIST' ? `[${textOf(ofType!)}]` : name!;

/** A request body for each mutation, by its name. None if `response` is no schema. */
export const mutationsIn = (response: string): [name: string, body: object][] =>
  attempt(() => {
    const { mutationType, types } = JSON.parse(response).data.__schema;
    const typeOf = ({ name }: { name: string | null }): Type =>
      types.find((one: Type) => one.name === name);
    const sample = (field: string, type: Reference, depth: number): unknown => {
      if (type.kind === 'NON_NULL') return sample(field, type.ofType!, depth);
      if (type.kind === 'LIST') return [sample(field.replace(/s$/, ''), type.ofType!, depth)];
      const { inputFields, enumValues } = typeOf(type);
      if (inputFields) return samples(inputFields, depth + 1);
      const guess = valueFor(field);
      if (/^(Int|Float)$/.test(type.name!)) return typeof guess === 'number' ? guess : 1;
      const byType = type.name === 'Boolean' || formats[type.name!.toLowerCase()];
      return enumValues?.[0]?.name ?? byType ?? (typeof guess === 'object' ? 'sample' : `${guess}`);
    };
    const samples = (all: readonly Field[], depth: number): object => {
      const required = all.filter(({ type }) => type.kind === 'NON_NULL');
      const chosen = depth > 4 ? [] : required.length > 0 ? required : all;
      return Object.fromEntries(chosen.map(({ name, type }) => [name, sample(name, type, depth)]));
    };
    return typeOf(mutationType).fields!.map(({ name, type, args = [] }): [string, object] => {
      const list = (each: (one: Field) => string): string =>
        args.length === 0 ? '' : `(${args.map(each).join(', ')})`;
      const result = typeOf(named(type));
      const wanted = (result.fields ?? []).filter((one) =>
        /^(id|(access_?)?token)$/i.test(one.name),
      );
      const selection = /SCALAR|ENUM/.test(result.kind)
        ? ''
        : ` { ${wanted.map((one) => one.name).join(' ') || '__typename'} }`;
      const call = `${name}${list((one) => `${one.name}: $${one.name}`)}${selection}`;
      const query = `mutation${list((one) => `$${one.name}: ${textOf(one.type)}`)} { ${call} }`;
      return [name, { query, variables: samples(args, 0) }];
    });
  }) ?? [];
