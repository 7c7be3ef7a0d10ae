/** Properties of what the active controller decides, judged as it answers. */
import { property } from '../../../harness/check/property.ts';

export const fencedBySession = property({
  name: 'fenced-by-session',
  headline: 'A controller fences a broker too early or too late',
  sentence:
    'a controller did not fence a broker after two session timeouts of silence, or fenced ' +
    'one within half a session timeout of a heartbeat',
  risk: 'a broker is fenced without requesting it',
  say: (c: {
    node: number;
    broker: number;
    fenced: boolean;
    silentMs: number;
    sessionMs: number;
  }) =>
    `controller ${c.node} has ${c.fenced ? '' : 'not '}fenced broker ${c.broker} after ` +
    `${c.silentMs} ms without a heartbeat; the session timeout is ${c.sessionMs} ms`,
});

export const decidesOnCommitted = property({
  name: 'decides-on-committed',
  headline: 'A controller responds from uncommitted state',
  sentence: 'a controller responded to a request before its earlier decisions were committed',
  risk: 'a heartbeat response waits for the quorum',
  say: (c: { node: number; offset: number }) =>
    `controller ${c.node} responded to a heartbeat based on the uncommitted record at ` +
    `offset ${c.offset} of the metadata log`,
});

export const producerIdsDiffer = property({
  name: 'producer-ids-differ',
  headline: 'Two producers have the same id',
  sentence: 'a producer id was assigned to two producers',
  risk: 'a second producer requests an id',
  say: (c: { node: number; producerId: number; first: number }) =>
    `node ${c.node} assigned producer id ${c.producerId}, which node ${c.first} had ` +
    'already assigned',
});
