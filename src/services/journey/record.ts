/** Adds the history of one record to the explanation (story) of a violation that involves it. */

import type { ServiceContext } from '../context/context.ts';
import { oncePer } from '../context/end.ts';
import type { Position } from '../context/messaging.ts';
import { MessageRow } from '../effects/table/rows.ts';
import { doneFor, type EventOrigin } from '../observed/effects.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';
import { StoryBuilder } from './builder.ts';
import { type Effect, effectOfRow, type FlowCase } from './effects.ts';
import { tellInterruption } from './interruption.ts';
import { Journey } from './journey.ts';
import { outcomeOf } from './outcome.ts';

/** The record to follow: a message that a service received, or the input that caused an event. */
export type Subject = (Position & { readonly service: string }) | EventOrigin;

const withoutFlow = oncePer((context: ServiceContext): FlowCase => {
  const ends = { name: '', from: [], to: [], deadLetter: [] };
  return { context, ends, destination: [], inputs: new Map(), outputs: new Map(), usesCode: true };
});

function inputOf(context: ServiceContext, subject: Subject): Effect | undefined {
  if (!('machine' in subject)) {
    const message = context.messaging.messageAt(subject);
    return message && effectOfRow(context, new MessageRow(message), []);
  }
  const handling = subject[doneFor]?.handlings[0];
  if (handling === undefined) return undefined;
  const { input, atUs } = handling;
  if (input.kind === 'message')
    return inputOf(context, {
      ...input,
      sequence: `${input.topic}-${input.partition}`,
      service: '',
    });
  const origin = { machine: subject.machine, incarnation: subject.incarnation, atUs };
  const tell: Effect['tell'] = (story) =>
    input.kind === 'row'
      ? story.add({ ...origin, site: input.site }, { did: 'take' })
      : story.add(origin, { did: 'request' });
  return {
    origin,
    text: '',
    place: 'input',
    isWrite: true,
    isFailed: false,
    doneUs: atUs,
    handling,
    tell,
  };
}

/**
 * Adds to the story how a service received and handled one record. Call it after the trial has
 * ended. Returns the step that shows the error of the last delivery, if it had one.
 */
export function addRecord(
  context: ServiceContext,
  story: Story,
  subject: Subject,
  untilUs = Infinity,
): StoryStep | undefined {
  const [given, input] = [withoutFlow(context), inputOf(context, subject)];
  const builder = new StoryBuilder(new Journey(given, '', input), story);
  const { service } = ('machine' in subject ? context.processes.of(subject) : subject) ?? {};
  const all =
    builder.journey.hops[0]?.attempts.filter(
      (one) => one.service === service && one.origin.atUs <= untilUs,
    ) ?? [];
  // Prefer the deliveries that reached a handler: a client can fetch a record that the service's
  // code never gets.
  const handled = all.some(({ handling }) => handling)
    ? all.filter(({ handling }) => handling)
    : all;
  const own = 'machine' in subject && handled.find(({ works }) => works.has(subject[doneFor]!));
  // Stop at the delivery that caused the event being explained. Later ones cannot have caused it.
  const last = own || handled.at(-1);
  const shown = handled.filter((one, at) => at === 0 || one === last);
  const tell = (): StoryStep | undefined => {
    input?.tell(story, '');
    const errors = shown.map((attempt, at) => {
      const [outcome, next] = [outcomeOf(given, attempt), shown[at + 1]];
      builder.attempt(attempt, outcome);
      if (next) tellInterruption(context, story, attempt.origin, next.origin.atUs);
      else if (outcome.open.length > 0) story.end(context.processes.of(attempt.origin)!);
      return outcome.error && builder.fact(attempt, outcome.error);
    });
    return errors.at(-1);
  };
  return story.details(tell, {}, untilUs);
}
