/** Properties of what the active controller decides, judged as it answers. */
import { property } from './property.ts';

export const fencedBySession = property({
  name: 'fenced-by-session',
  headline: "A controller is wrong about a broker's session",
  sentence:
    'a controller left a broker unfenced that had been silent for two sessions, or fenced one that ' +
    'it had heard within half a session',
  risk: 'a broker is fenced that has not asked for it',
  say: (c: {
    node: number;
    broker: number;
    fenced: boolean;
    silentMs: number;
    sessionMs: number;
  }) =>
    `controller ${c.node} has ${c.fenced ? '' : 'not '}fenced broker ${c.broker}, which it had not ` +
    `heard for ${c.silentMs} ms; a session lasts ${c.sessionMs} ms`,
});

export const decidesOnCommitted = property({
  name: 'decides-on-committed',
  headline: 'A controller answers from what may be lost',
  sentence: 'a controller answered a request before what it had decided earlier was committed',
  risk: 'the answer to a heartbeat waits for the quorum',
  say: (c: { node: number; offset: number }) =>
    `controller ${c.node} answered a heartbeat while its record at offset ${c.offset} of the ` +
    'metadata log, which it went by, was not committed',
});

export const producerIdsDiffer = property({
  name: 'producer-ids-differ',
  headline: 'Two producers have one id',
  sentence: 'a producer id was handed out that another producer had been given before',
  risk: 'a second producer asks for its id',
  say: (c: { node: number; producerId: number; first: number }) =>
    `node ${c.node} handed out producer id ${c.producerId}, which node ${c.first} had given to another`,
});
