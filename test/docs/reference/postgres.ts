import { extensions } from '../../../src/kafka-suite/dependencies/postgres/engine/image.ts';
import { postgres } from '../../../src/postgres.ts';
import { generatedNote } from './markdown.ts';

const { dependency } = postgres();
const names = (all) => `\`${all.join('`, `')}\``;

export const postgresPage = (): string => `# PostgreSQL

${generatedNote}

Add \`db: postgres({ init })\` to \`machines\`, with \`postgres\` from \`ordeal/postgres\`.
This is PostgreSQL 19 as WebAssembly, on the
simulated disk and clock. See [the example](../../examples/nest-orders/README.md).

Services get ${names(Object.keys(dependency.env('db')))}.
The tests run pg, postgres.js, Drizzle, Kysely and TypeORM with pools. Any user, password and
database name is accepted, with or without TLS. With several \`postgres()\` machines, the variables name the first.

| option | meaning |
|---|---|
| \`init\` | SQL text, a file URL, or a list of them. A URL can name a folder of [migrations](#migrations). A service can also run its own migrations. |
| \`invariants\` | A list of \`{ name, holds, when }\`. |
| \`databases\` | Up to 16 databases with their own tables: \`{ orders: { init, invariants }, users: {} }\`. |
| \`maxWaitMs\` | How long an idle transaction may keep other connections waiting. Default: 10,000. |

The first run takes a few seconds for \`initdb\`, and caches the result in \`node_modules/.cache/ordeal\`.
Available extensions: ${names(extensions)}.

## Databases and users

A name that is not listed in \`databases\` leads to the default database, which has the top-level
\`init\` and \`invariants\`. That includes a database that a service creates. If services write to it
under two names, the result says so. If scripts use \`\\c\` to create tables in several databases,
each of those counts as listed. Each listed database runs its own engine, which costs time
and memory.

An unknown user becomes a superuser, like the \`POSTGRES_USER\` of a container. A user that a script
creates has the privileges that it was granted. With the \`CREATE\` privilege on its database, it also
owns what \`init\` created.

## Migrations

| format | what runs |
|---|---|
| plain folder, golang-migrate | The \`.sql\` files in order of their names, with numbers by value, except down files. |
| Prisma | Each \`migration.sql\`, in order of the folders. |
| Drizzle | The files of \`meta/_journal.json\`, in its order. |
| Flyway | \`V\` files by version, from the last \`B\` file on, then \`R\` files. Placeholders are not replaced. |
| dbmate, goose, node-pg-migrate | The up section of each \`.sql\` file. |
| \`pg_dump\`, psql | SQL with \`COPY … FROM stdin\`, \`\\c\` and \`\\gexec\`. Missing roles and databases are created. Variables and \`\\i\` are errors. |

Each file has fresh settings and one transaction. A statement that cannot run in it, such as
\`CREATE INDEX CONCURRENTLY\`, runs alone. \`CREATE DATABASE\` takes only the name and the owner, and
\`DROP DATABASE\` is skipped. The tool's history table is not filled, so leave out migrations that a
service applies itself.

## Flows and invariants

Either end of a flow can be \`{ sql: 'select id from payments' }\`. Each row is a record. Its \`value\`
is the row as JSON, and its \`key\` is the column \`key\`. \`database: 'db'\` selects a machine's
default database, and \`database: 'db/orders'\` the one that this name leads to.

- An output row must still be there at the end. An input row counts after it
  was deleted, as from an outbox.
- A row that is updated and keeps its id is one record.
- Rows are in commit order. Add \`ORDER BY\` to order the rows of one commit.

An invariant's \`holds\` is a query whose first column must be true in every row, such as
\`select sum(balance) = 1000 from accounts\`. Null counts as false once the invariant has held.
\`when\` is \`'end'\` (default) or \`'each-commit'\`. A violation of \`sql-invariant\` shows the other
columns and the commit that broke it.

These queries run after each commit, so keep their results to a few thousand rows. They may fail
until a migration has created their tables. One that still fails at the end makes the trial
inconclusive. \`history.observed.of('sql')\` has every statement, commit and rollback.

## Faults

The service mix crashes, restarts, pauses and isolates the database, cuts its power and drops its
responses. \`lost-commit-response\` commits a transaction and resets the connection. After a crash or
a power loss, PostgreSQL recovers from its WAL. A disk error ends the process. A machine without
power sends no reset, so a client without a socket timeout can wait forever.

## One transaction at a time

Every result says: "${dependency.standIn}"

Prepared statements, settings, roles, \`LISTEN\` and advisory locks are kept per connection. While a
transaction is open, other connections wait. If it stays idle for \`maxWaitMs\` while one waits, its
connection is closed with \`ORDEAL_SERIAL_TRANSACTIONS\`. During a fault, or up to 15 s after one, this is
the warning \`blocking-transaction-ended\`. Otherwise the trial is inconclusive, as it is when a
transaction waits for an advisory lock.

These fail with \`ORDEAL_UNSUPPORTED\` and make the trial inconclusive: \`COPY FROM STDIN\`, SQL's
\`PREPARE\`, cursors \`WITH HOLD\`, temporary tables without \`ON COMMIT DROP\`, \`DROP DATABASE\`,
signals to backends, and \`currval\` after another connection has written. Replication connections are rejected.

Other differences:

- A statement takes no virtual time, apart from disk syncs and \`pg_sleep\`, which delays its response.
  Cancel requests and \`transaction_timeout\` have no effect.
- There is no WAL writer, checkpointer or autovacuum. With \`synchronous_commit = off\`, a crash loses
  all commits since the last synchronous one.
- \`pg_locks\` and \`pg_stat_activity\` do not show the connections.
- A template database is not copied.
- A role or database that a service or a \`DO\` block creates is not visible in other listed databases.
- A custom setting that one connection has set reads as empty on the others,
  instead of being unknown.
`;
