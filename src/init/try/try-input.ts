/**
 * The worker's side of `ordeal try`: sends one input without faults, and describes what it caused.
 */

import { getOrCreate } from '../../base/collections.ts';
import { relative } from '../../base/paths.ts';
import { describeFailedCheck } from '../../harness/run/result.ts';
import { targetOf } from '../../kafka-services/load/load.ts';
import { violationInWords } from '../../report/text/words.ts';
import { FlowCheck } from '../../services/checks/flow/check.ts';
import { lacksOfServices } from '../../services/checks/works.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { servicesIn } from '../../services/context/machines.ts';
import type { Flow } from '../../services/declared/flow.ts';
import type { EffectRow } from '../../services/effects/table/row.ts';
import { redactFor } from '../../sweep/credentials.ts';
import { UsageError } from '../../sweep/exit.ts';
import { inFile, loadScenario } from '../../sweep/scenarios.ts';
import { isKafka } from '../../sweep/systems.ts';
import type { Watch } from '../../sweep/trial/timed-trial.ts';
import type { TrialResult } from '../../trial/run/result.ts';
import { verdict } from '../../trial/steps/verdict.ts';
import { isLog } from '../run/outputs.ts';
import { type CalmTrial, calmTrial } from './calm-trial.ts';
import { type Caused, causedBy, type SentInput, sentInputOf } from './caused.ts';
import { laterInputsOf, oneInputOf } from './one-input.ts';
import type { TriedEffect, TriedService, TryRequest, TryResult } from './result.ts';
import { suggestionsOf } from './suggestions.ts';

/** Throws a UsageError. */
export async function tryInput(request: TryRequest, watch: Watch): Promise<TryResult> {
  const { file, scenario: given } = await loadScenario(request.scenario);
  if (!isKafka(given) || Object.keys(servicesIn(given)).length === 0)
    throw new UsageError(`${request.scenario}: machines: try needs a service. Use ordeal run`);
  const load = oneInputOf(given, request);
  const preloads = given.load.filter(({ preload, topic }) => preload && topic !== load.topic);
  const runWith = (flows: readonly Flow[]): Promise<CalmTrial> =>
    inFile(file, () =>
      calmTrial(
        { ...given, load: [...preloads, load], expect: [...given.expect, ...flows] },
        watch,
      ),
    );
  const done = await runWith([]);
  const { context } = done.experiment.services!;
  const input = sentInputOf(done.experiment.services!, load);
  const caused = input ? causedBy(done.experiment.services!, input) : [];
  const services = Object.keys(servicesIn(given)).map((name) => serviceOf(context, name));
  const { result } = verdict(done);
  const reason = whyUnhandled(done, result, services, input, caused);
  const flows = given.expect.filter((one): one is Flow => 'id' in one && 'to' in one);
  const log = done.log.flatMap(({ atUs, machine, text }) => {
    const last = context.processes.on(machine).at(-1);
    const own = services.find(({ name }) => name === last?.service);
    const isShown =
      own && (!own.started || atUs >= (input?.atUs ?? 0)) && atUs < (last!.sigtermUs ?? Infinity);
    return isShown ? { service: own.name, text } : [];
  });
  const { key = null, value = null, response } = input?.record ?? {};
  const later = request.sample === undefined ? laterInputsOf(load) : '';
  const redact = redactFor(given);
  // Redacting the requests first finds their tokens, which a log line may repeat.
  for (const kind of ['http', 'request'] as const) redact(context.history.observed.of(kind));
  return redact({
    scenario: given.name,
    handled: reason === null,
    reason,
    unchecked: uncheckedIn(done, result, reason !== null).filter((one) => !reason?.includes(one)),
    services,
    input: input && {
      to: targetOf(load),
      key,
      value,
      response: response ? { status: response.status, body: response.body } : null,
    },
    effects: effectsOf(context, caused, input?.atUs ?? 0),
    log,
    suggestions:
      input && !input.isRow
        ? await suggestionsOf({ context, load, input, caused, flows, later, rerunWith: runWith })
        : [],
  });
}

/**
 * What would make a trial with this input inconclusive. One input without faults leaves most
 * checks with nothing to check, so their reasons count only if the input was not handled.
 */
function uncheckedIn({ facts }: CalmTrial, result: TrialResult, isUnhandled: boolean): string[] {
  const { failedChecks = [], gaps = [] } = result;
  const ofEnvironment = gaps.filter(
    ({ outcome, accepted }) =>
      !accepted && (outcome === 'environment-lacks' || outcome === 'not-observed'),
  );
  return [
    facts.unfinished,
    isUnhandled && result.verdict === 'inconclusive' && !result.incomplete && result.reason,
    ...failedChecks.map((one) => describeFailedCheck(one)),
    ...ofEnvironment.map(({ name, message, remedy }) => `${name}: ${message}. ${remedy}`),
  ].filter((one, at, all): one is string => Boolean(one) && all.indexOf(one) === at);
}

function serviceOf(context: ServiceContext, name: string): TriedService {
  const own = context.processes.all.filter(({ service }) => service === name);
  const failed = own.find(({ hasFailed }) => hasFailed);
  const isQuiet = (one: (typeof own)[number]): boolean =>
    !one.hasFailed && !one.isConsumer && !one.loggedError;
  const started = own.some((one) => one.isReady || one.hasEffect || isQuiet(one));
  const logged = started ? null : own.at(-1)?.loggedError?.text;
  return {
    name,
    started,
    error: failed?.error ?? logged ?? null,
    lacks: lacksOfServices(context).get(name) ?? null,
  };
}

const serverOf = ({ call, stored }: EffectRow): string =>
  call?.server ?? stored?.store.name.replace(/^\w+:\/\/|:\d+$/g, '') ?? 'a broker';

/** The verdict does not decide, because one input leaves most checks with nothing to check. */
function whyUnhandled(
  done: CalmTrial,
  { reason, violations }: TrialResult,
  services: readonly TriedService[],
  input: SentInput | null,
  caused: readonly Caused[],
): string | null {
  const { context, flows } = done.experiment.services!;
  const unstarted = services.find(({ started }) => !started);
  if (unstarted?.error) return `${unstarted.name} did not start`;
  if (input === null) return `it was not sent: ${reason ?? 'the trial ended before'}`;
  const { response } = input.record;
  // A trial that was cut short explains whatever did not happen afterwards.
  if (done.facts.unfinished) return done.facts.unfinished;
  if (input.isRefused)
    return response ? `the response has status ${response.status}` : 'it got no response';
  if (
    !response &&
    !input.isRow &&
    context.processes.all.every(({ deliveredUs }) => deliveredUs < input.atUs)
  )
    return 'no service received it';
  const crashed = context.processes.all.find(
    ({ hasFailed, end }) => hasFailed && end!.atUs >= input.atUs,
  );
  if (crashed) return `${crashed.service} exited after it`;
  const problem = flows.flatMap((one) =>
    'error' in one && one.error ? `${one.name}: ${one.error}` : [],
  )[0];
  const lack = services.find(({ lacks }) => lacks !== null)?.lacks;
  if (lack ?? problem) return lack ?? problem!;
  // A retry or a fallback goes to the same server. Anything else may only report the error.
  const makesUp = ({ row: later, isOutput }: Caused, { row }: Caused): boolean =>
    later.outcome === 'kept' &&
    later.origin.atUs > row.origin.atUs &&
    (isOutput || (later.to !== null && serverOf(later) === serverOf(row)));
  const refused = caused.find(
    (one) =>
      one.ofInput && one.row.outcome !== 'kept' && !caused.some((later) => makesUp(later, one)),
  )?.row;
  if (refused)
    return `its last call to ${serverOf(refused)} was ${refused.outcome === 'unknown' ? 'left open' : refused.outcome}`;
  if (caused.some(({ isDeadLetter }) => isDeadLetter)) return 'it went to the dead letters';
  const archived = context.findings.warnings.all.find(
    ({ rule }) => rule === 'record-rejected' || rule === 'delivery-limit-reached',
  );
  if (archived) return archived.message;
  const isRead = flows.some(
    (one) =>
      one instanceof FlowCheck && one.outputs.some(({ end, ids }) => end.read && ids.length > 0),
  );
  if (
    !isRead &&
    !caused.some(
      ({ row, checks, ofInput, isOutput }) => isOutput || (checks && ofInput && !isLog(row.to!)),
    )
  )
    return 'no write is known to come from it';
  return violations[0] ? violationInWords(violations[0]) : null;
}

/** A retry or a periodic job is listed once. */
function effectsOf(
  context: ServiceContext,
  caused: readonly Caused[],
  sinceUs: number,
): TriedEffect[] {
  const effects = new Map<string, TriedEffect>();
  for (const { row, ofInput, checks } of caused) {
    const { origin, call, outcome, message } = row;
    const { service } = context.processes.of(origin)!;
    const site = origin.site
      ? { file: relative('', origin.site.file), line: origin.site.line }
      : null;
    const to = row.to ?? call?.server ?? 'a broker';
    const text = message ? (message.record.value ?? 'a tombstone') : row.text;
    const afterMs = Math.round((origin.atUs - sinceUs) / 1000);
    const reply = call?.reply ?? null;
    const key = JSON.stringify([service, to, site, outcome, ofInput && text]);
    getOrCreate(effects, key, () => ({
      afterMs,
      service,
      to,
      text,
      outcome,
      reply,
      site,
      count: 0,
      ofInput,
      checks,
    })).count++;
  }
  return [...effects.values()];
}
