/** The commands that a machine has received, for stories and for the check that they work. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import type { FailingOperation } from '../../services/context/dependency.ts';
import type { Access, Call } from '../../services/effects/table/call.ts';
import { addCall } from '../../services/effects/table/table.ts';
import { onlyReads } from '../../services/observed/effect-kinds.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import type { StoreCommand } from '../sql/events.ts';
import { tellCommand } from '../sql/sql-steps.ts';
import { type Attempt, failingAmong } from '../sql/statements.ts';
import { type Document, jsonOf, without } from './bson.ts';
import { operationOf } from './protocol.ts';
import { errorOf, nameOf } from './wire.ts';

export interface Command extends StoreCommand, Attempt {
  error: string | null;
  /** A fault or a conflict caused its error. */
  isTransient: boolean;
  /** It changed a document, and that was committed. */
  isWrite: boolean;
  doneUs: number;
  transaction?: readonly Command[];
}

const unshown = [
  'lsid',
  'txnNumber',
  'autocommit',
  'startTransaction',
  '$db',
  'ordered',
  '$clusterTime',
  '$readPreference',
  'readConcern',
];

export function commandOf(body: Document, origin: EventOrigin, server: string): Command {
  const [operation, details] = [
    operationOf(body),
    jsonOf(without(body, [nameOf(body), ...unshown])),
  ];
  return {
    is: 'command',
    ...origin,
    server,
    operation,
    text: details === '{}' ? operation : `${operation} ${details}`,
    reply: null,
    error: null,
    isTransient: false,
    isWrite: false,
    doneUs: Infinity,
  };
}

const commandsOn = (context: ServiceContext, server: string): readonly Command[] =>
  (context.dependencies.get(server) as { commands?: Command[] } | undefined)?.commands ?? [];

const isCommit = ({ operation, error, doneUs }: Command): boolean =>
  operation.startsWith('commitTransaction') && error === null && doneUs < Infinity;

function changeOf({ operation, isWrite, error, reply, transaction }: Command): Call['change'] {
  const [verb, collection] = operation.split(' ');
  if (!collection || onlyReads({ effect: 'request', operation })) return undefined;
  const to = `collection ${collection}`;
  if (isWrite) return { to, outcome: 'kept' };
  if (reply === null) return { to, outcome: 'unknown' };
  if (transaction?.some(isCommit) === false) return { to, outcome: 'undone' };
  return { to, outcome: error !== null || verb === 'insert' ? 'rejected' : 'kept' };
}

/** Adds a command to the table of effects, before it has a response. */
export function recordCommand(context: ServiceContext, command: Command): void {
  addCall(context, command.server, new CommandCall(command));
}

class CommandCall implements Call {
  readonly origin: Command;
  readonly operation: string;
  readonly request: string;

  constructor(command: Command) {
    [this.origin, this.operation, this.request] = [command, command.operation, command.text];
  }

  get reply(): string | null {
    return this.origin.reply;
  }

  get doneUs(): number {
    return this.origin.doneUs;
  }

  get isWrite(): boolean {
    return this.origin.isWrite;
  }

  get change(): Call['change'] {
    return changeOf(this.origin);
  }

  get isFailed(): boolean {
    return this.origin.error !== null || this.reply === null;
  }

  get isUncommitted(): boolean {
    return this.origin.transaction?.some(isCommit) === false;
  }

  get rolledBackUs(): Micros | undefined {
    return this.origin.transaction?.find(({ operation }) => /^abortTransaction/.test(operation))
      ?.atUs;
  }

  get addsTo(): string | undefined {
    return this.isWrite ? /^insert (.*)/.exec(this.operation)?.[1] : undefined;
  }

  get access(): Access {
    const { transaction, doneUs } = this.origin;
    return {
      place: this.operation.split(' ')[1] ?? '',
      values: this.request.match(/(?<=:")[^"$]+(?=")|(?<="_id":)\d+/g) ?? [],
      snapshotUs: transaction?.[0]?.atUs ?? doneUs,
      visibleUs: transaction?.at(-1)?.doneUs ?? doneUs,
    };
  }

  tell(story: Story): StoryStep {
    return tellCommand(story, this.origin);
  }
}

export function failingCommands(context: ServiceContext, service: string): FailingOperation[] {
  const all = [...context.dependencies.keys()].flatMap((name) => commandsOn(context, name));
  return failingAmong(
    context,
    service,
    all.filter(({ isTransient, doneUs }) => !isTransient && doneUs < Infinity),
  );
}

/** A response as stories show it. */
export function replyOf(response: Document): string {
  const batch: Document[] | undefined = response.cursor?.firstBatch ?? response.cursor?.nextBatch;
  return errorOf(response) ?? (batch?.map(jsonOf).join('\n') || jsonOf(batch ?? response));
}
