import { describe, expect, it } from 'vitest';
import { parseSchema } from '../../../../src/dependencies/postgres/prisma/parse.ts';
import { sqlOfSchema } from '../../../../src/dependencies/postgres/prisma/schema-sql.ts';

const sqlOf = (text: string): string => sqlOfSchema(parseSchema(text));
const model = (...lines: string[]): string => `model A {\nid Int @id\n${lines.join('\n')}\n}\n`;

describe('a Prisma schema', () => {
  it.each([
    ['n BigInt @default(autoincrement())', '"n" bigserial not null)'],
    ['s String? @default("it\'s // }") @map("t") // x', `"t" text default 'it''s // }'`],
    ['u String @default(dbgenerated("f()")) @db.VarChar(9)', 'varchar(9) not null default f()'],
    ['l Float[] @default([-1.5, 2])', 'default array[-1.5,2]::double precision[]'],
    ['p Unsupported("point")?', '"p" point)'],
    ['b Int @map("c")\n@@unique([id, b(sort: Desc)], name: "x")', '"A_id_c_key" on "A" ("id","c")'],
    ['@@index(fields: [id], map: "i")\n@@schema("s")', 'create index "i" on "s"."A"'],
    ['a A? @relation(fields: [id], references: [id], onUpdate: NoAction)', 'on update No Action'],
    ['x A[] @relation("r")\ny A[] @relation("r")', 'create table "_r"'],
  ])('translates %s', (line, sql) => {
    expect(sqlOf(model(line)).split(sql)).toHaveLength(2);
  });

  it('has no foreign keys with relationMode = "prisma"', () => {
    const related = model('a A? @relation(fields: [id], references: [id])');
    expect(sqlOf(`datasource db {\nrelationMode = "prisma"\n}\n${related}`)).not.toContain(
      'foreign',
    );
  });

  it.each([
    ['datasource db {\nprovider = "mysql"\n}', 'the provider is "mysql"'],
    ['view V {\nid Int\n}', 'cannot translate view V'],
    [model('b Money'), 'A.b: cannot translate the type Money'],
    [model('b Int @default(sequence())'), 'A.b: cannot translate @default(sequence())'],
    [model('@@fulltext([id])'), 'A: cannot translate @@fulltext'],
    [model('@@index([b])'), 'A has no field b'],
    [model('b Int @default(]'), 'line 3: unexpected "]"'],
    ['model A {', 'unexpected "end of file"'],
  ])('names what is wrong with %j', (text, message) => {
    expect(() => sqlOf(text)).toThrow(message);
  });
});
