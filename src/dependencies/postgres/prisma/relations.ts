/** Foreign keys, and the tables of implicit many-to-many relations. */
import { typeOf } from './columns.ts';
import { columnName, constraintName, nameOf, qualified, quoted } from './names.ts';
import {
  attributeOf,
  type Block,
  type Field,
  firstArgument,
  namesOf,
  type Value,
} from './parse.ts';

/** A field of `model` whose type is `target`. */
export interface Relation {
  readonly model: Block;
  readonly field: Field;
  readonly target: Block;
}

/** Nothing for the side of a relation that holds no key. */
export function foreignKey({ model, field, target }: Relation): string[] {
  const { fields, references, map, onDelete, onUpdate } =
    attributeOf(field, '@relation')?.named ?? {};
  if (fields === undefined || references === undefined) return [];
  const own = namesOf(fields);
  const columns = own.map((name) => columnName(model, name));
  const referenced = namesOf(references).map((name) => columnName(target, name));
  const isRequired = model.fields.some((one) => own.includes(one.name) && one.arity === 'required');
  const action = (given: Value | undefined, usual: string): string =>
    given?.text.replace(/\B[A-Z]/, ' $&') ?? usual;
  const name = map?.text ?? constraintName([nameOf(model), ...columns], 'fkey');
  return [
    `alter table ${qualified(model)} add constraint ${quoted(name)}` +
      ` foreign key (${columns.map(quoted)})` +
      ` references ${qualified(target)} (${referenced.map(quoted)})` +
      ` on delete ${action(onDelete, isRequired ? 'restrict' : 'set null')}` +
      ` on update ${action(onUpdate, 'cascade')}`,
  ];
}

/** Nothing unless both sides are lists and this is side A, whose names sort first. */
export function joinTable(side: Relation, enums: readonly Block[], hasKeys: boolean): string[] {
  const { model, field, target } = side;
  const relationName = (one: Field): string | undefined =>
    firstArgument(attributeOf(one, '@relation'), 'name')?.text;
  const opposite = target.fields.find(
    (one) =>
      one !== field && one.type?.text === model.name && relationName(one) === relationName(field),
  );
  if (field.arity !== 'list' || opposite?.arity !== 'list') return [];
  if (model === target ? field.name > opposite.name : model.name > target.name) return [];
  const name = `_${relationName(field) ?? `${model.name}To${target.name}`}`;
  const table = qualified(model, name);
  const columns = Object.entries({ A: model, B: target }).map(([column, end]) => {
    const id = end.fields.find((one) => attributeOf(one, '@id'));
    if (id === undefined) throw new Error(`a many-to-many relation needs an @id in ${end.name}`);
    const key = ` references ${qualified(end)} (${quoted(nameOf(id))}) on delete cascade on update cascade`;
    return `"${column}" ${typeOf(id, enums)} not null${hasKeys ? key : ''}`;
  });
  return [
    `create table ${table} (${columns.join(', ')})`,
    `alter table ${table} add constraint ${quoted(constraintName([name], 'AB_pkey'))} primary key ("A", "B")`,
    `create index ${quoted(constraintName([name], 'B_index'))} on ${table} ("B")`,
  ];
}
