/** The steps of a story that happen in a database. */

import type { ServiceContext } from '../../services/context/context.ts';
import { isBinary } from '../../services/effects/table/words.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { brief } from '../../services/story/brief.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import type { SqlEvent, SqlFacts, StoreCommand } from './events.ts';

const mostStatements = 4;
export const changesRows = /^(INSERT|UPDATE|DELETE|MERGE|REPLACE|TRUNCATE|CALL|DO)/;

export const isWrite = ({ result }: SqlEvent): boolean =>
  changesRows.test(result ?? '') && !result!.endsWith(' 0');

export const isSql = (origin: EventOrigin): origin is SqlEvent =>
  (origin as Partial<SqlEvent>).is === 'sql';

export const isStored = (origin: EventOrigin): origin is StoreCommand =>
  (origin as Partial<StoreCommand>).is === 'command';

export function tellCommand(story: Story, command: StoreCommand): StoryStep {
  const { server, text, reply } = command;
  return story.add(command, {
    did: 'call',
    server,
    text: brief(text, 160),
    reply: reply && brief(reply),
  });
}

/** Adds the last writes of a transaction and its commit. `record` is the id that it stored. */
export function tellTransaction(
  context: ServiceContext,
  story: Story,
  commit: EventOrigin,
  record: string | null,
): StoryStep {
  if (isStored(commit)) return tellCommand(story, commit);
  // A real server is also read between its commits.
  if (record !== null && context.declared.get(commit.machine)?.isCommand)
    return story.add(commit, { did: 'has', record });
  if (!isSql(commit)) return story.add(commit, { did: 'start' });
  const writes = context.effects
    .of<SqlEvent>('sql')
    .filter((one) => one.database === commit.database && one.transaction === commit.transaction)
    .filter(({ result }) => changesRows.test(result ?? ''));
  for (const statement of writes.slice(-mostStatements)) tellStatement(story, statement);
  return tellCommit(story, commit, record);
}

export function tellCommit(story: Story, commit: SqlEvent, record: string | null): StoryStep {
  const { database, transaction, isAcknowledged, atUs } = commit;
  const facts = { did: 'sql-commit', database, transaction } as const;
  const known = record === null ? story.find({ ...facts, atUs }) : undefined;
  return known ?? story.add<SqlFacts>(commit, { ...facts, record, isAcknowledged });
}

export function tellStatement(story: Story, event: SqlEvent, isUndone = false): StoryStep {
  const { database, transaction, wait, error, result, isAcknowledged } = event;
  const text = brief(event.text, 160);
  const parameters = event.parameters.slice(0, 6).map((one) => one && brief(one, 40));
  const reply = isAcknowledged ? brief(error ?? result ?? '') : null;
  const facts = { did: 'sql', text, parameters, database, transaction } as const;
  if (wait)
    story.add<SqlFacts>({ ...event, atUs: wait.fromUs }, { ...facts, waitsFor: wait.blockers });
  const shown = event.rows?.slice(0, 8).join('; ') ?? '';
  // A driver can ask for binary columns, whose types the rows do not have.
  const rows = isAcknowledged && !isBinary(shown) && brief(shown, 60);
  return story.add<SqlFacts>(event, { ...facts, reply, isUndone, ...(rows && { rows }) });
}

/** Adds the fault of the database that kept a commit from being acknowledged, if there is one. */
export function tellLostResponse(
  context: ServiceContext,
  story: Story,
  commit: EventOrigin,
): boolean {
  if (!isSql(commit) || commit.isAcknowledged) return false;
  const { atUs, database } = commit;
  const faults = context.disturbances(atUs, atUs + 10_000);
  const fault = faults.findLast(({ machines }) => machines.includes(database));
  if (fault !== undefined) story.fault(fault, database);
  return fault !== undefined;
}
