/** Finds the one input of a trial, the rows of the table that followed it, and their checks. */

import { isFulfilled } from '../../dependencies/registry.ts';
import { type Load, loadMachine, rowsEndOf } from '../../kafka-services/load/load.ts';
import type { KafkaServices } from '../../kafka-services/services.ts';
import { flowRecordOf } from '../../kafka-services/topic-end.ts';
import { FlowCheck } from '../../services/checks/flow/check.ts';
import type { Item } from '../../services/context/end.ts';
import type { FlowRecord } from '../../services/declared/flow.ts';
import { type EffectRow, isAttempt, isKept } from '../../services/effects/table/row.ts';
import { tableOf } from '../../services/effects/table/table.ts';
import { hasWord, mentions } from '../../services/effects/table/words.ts';
import { doneFor } from '../../services/observed/effects.ts';
import { partsOf, type Values, valuesOf } from '../run/outputs.ts';
import { accessOf } from '../template.ts';

export type SomeRecord = Pick<FlowRecord, 'value'> & Partial<FlowRecord>;

export interface SentInput {
  readonly atUs: number;
  readonly record: SomeRecord;
  /** A request that got no success. */
  readonly isRefused: boolean;
  readonly isRow?: boolean;
}

export interface Caused {
  readonly row: EffectRow;
  readonly ofInput: boolean;
  /** Null if it stored nothing. */
  readonly checks: string[] | null;
  readonly isOutput: boolean;
  readonly isDeadLetter: boolean;
}

/** By the expression that reads each from a flow's `record`. */
export const valuesIn = ({ value, key, topic, headers = {}, response }: SomeRecord): Values =>
  new Map([
    ...valuesOf(value ?? ''),
    ...valuesOf(response?.body ?? '', "record.response?.body ?? '{}'"),
    ...(key ? [['record.key', key] as const] : []),
    ...Object.entries(headers).map(
      ([name, one]) => [`record.headers${accessOf([name])}`, one ?? ''] as const,
    ),
    ...partsOf(key, 'record.key?'),
    ...partsOf(topic?.includes('/') ? topic : null, 'record.topic'),
  ]);

export const mayBeId = (expression: string, value: string): boolean =>
  value !== '' &&
  (/id('\])?$/i.test(expression) || (/\d/.test(value) && !/^[\d.-]{1,6}$/.test(value)));

/** `load` is the last entry of the scenario's load. */
export function sentInputOf(
  { context, load: { rows } }: KafkaServices,
  load: Load,
): SentInput | null {
  const { observed } = context.history;
  if (rowsEndOf(load)) {
    if (rows[0] === undefined) return null;
    return {
      atUs: rows[0].sentUs,
      record: { value: rows[0].value },
      isRefused: false,
      isRow: true,
    };
  }
  if (load.http === undefined) {
    const last = observed
      .of('produce')
      .findLast(({ machine, topic }) => machine === loadMachine && topic === load.topic);
    const stored =
      last &&
      context
        .logs()(last.partition)
        .records.findLast(({ write }) => write.machine === loadMachine);
    return stored
      ? {
          atUs: stored.write.atUs,
          record: flowRecordOf(stored.write, stored.content, stored.offset),
          isRefused: false,
        }
      : null;
  }
  const tries = observed
    .of('request')
    .filter((one) => context.loads[one.load ?? -1]?.http === load.http);
  const call = tries.at(-1);
  if (call === undefined) return null;
  const { body: value, url: topic, response } = call;
  const record = { value, topic, ...(response && { response }) };
  return { atUs: tries[0]!.sentUs, record, isRefused: !isFulfilled({ call, response }) };
}

/** In order of time. A read is listed only if it is tied to the input. */
export function causedBy(services: KafkaServices, input: SentInput): Caused[] {
  const { context } = services;
  const ids = [...valuesIn(input.record)].flatMap(([one, value]) =>
    mayBeId(one, value) ? value : [],
  );
  const names = (text: string): boolean =>
    ids.some((id) => (/^\d+$/.test(id) ? mentions : hasWord)(text, id));
  const flows = services.flows.filter((one) => one instanceof FlowCheck);
  const rows = tableOf(context)
    .filter(({ origin }) => origin.atUs >= input.atUs && context.processes.of(origin))
    .filter((row) => !isSecondRow(row))
    .sort((a, b) => a.origin.atUs - b.origin.atUs);
  const hasPrimary = rows.some((row) => isKept(row) && !row.isSecondary);
  return rows.flatMap((row): Caused[] => {
    // A check is satisfied by the new row, and would miss the loss of another change to its table.
    const isBesideInsert =
      row.call !== undefined &&
      !row.call.addsTo &&
      rows.some((one) => isKept(one) && one.to === row.to && one.call?.addsTo);
    const own = flows.filter(
      ({ outputs }) => isKept(row) && !isBesideInsert && outputs.some((one) => isOutput(row, one)),
    );
    const isTagged = (row.origin[doneFor]?.handlings.length ?? 0) > 0;
    const ofInput = own.length > 0 || isTagged || names(`${row.text} ${row.headers ?? ''}`);
    const isAtShutdown =
      row.origin.atUs >= (context.processes.of(row.origin)!.sigtermUs ?? Infinity);
    if (!ofInput && (!isAttempt(row) || isAtShutdown)) return [];
    const handled = services.handled.filter(
      ({ summary }) =>
        summary.to.includes(row.to!) && !isBesideInsert && !(row.isSecondary && hasPrimary),
    );
    const checks = isKept(row) ? [...own, ...handled].map(({ name }) => name) : null;
    const isDeadLetter = own.some(({ deadLetters }) =>
      deadLetters.some((one) => isOutput(row, one)),
    );
    return [{ row, ofInput, checks, isOutput: own.length > 0, isDeadLetter }];
  });
}

/** Redis, MongoDB and HTTP servers have a row for the call and one for what it did. */
const isSecondRow = ({ to, call, stored }: EffectRow): boolean =>
  to === null && (stored !== undefined || (call?.isWrite === true && !call.isFailed));

function isOutput({ to, origin, message, stored }: EffectRow, item: Item): boolean {
  const { kind, name } = item.end;
  if (item.ids.length === 0 || item.origin.machine !== origin.machine) return false;
  if (kind === 'topic') return message?.record.topic === name;
  if (kind === 'sql')
    return to!.startsWith('table ') && mentions(name.toLowerCase(), to!.slice(6).toLowerCase());
  if (kind === 'collection' || kind === 'report') return to === `${kind} ${name}`;
  const { value, key = item.record.key } = stored?.write.record ?? {};
  return item.origin.atUs === origin.atUs && value === item.record.value && key === item.record.key;
}
