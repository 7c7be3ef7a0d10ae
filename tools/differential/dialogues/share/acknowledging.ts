/** Acknowledgements, alone and in a fetch; locks, their renewal, and the delivery limit. */

import { shareFetchApi } from '../../../../src/kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../../src/kafka/protocol/apis/79-share-acknowledge.ts';
import { acknowledgeType } from '../../../../src/kafka/protocol/share-fields.ts';
import { type Group, type Step, versionsOf } from '../../dialogue.ts';
import { ShareDialogue } from './kit.ts';
import { type Ack, type Fields, outcome, Session } from './session.ts';

const { gap, accept, release, reject, renew } = acknowledgeType;

/** `0-2:1 3-4:2,3` accepts offsets 0–2, releases 3 and rejects 4. */
const batches = (text: string): Ack[] =>
  text.split(' ').map((one) => one.match(/(?<!\d)-?\d+/g)!.map(Number) as [number, number]);

/** The member holds offsets 0–5. A semicolon separates requests. */
const acknowledgements: Record<string, string> = {
  ...Object.fromEntries(
    [-1, gap, accept, release, reject, renew, 5].map((type) => [`type ${type}`, `0-5:${type}`]),
  ),
  'a type for each offset': '0-5:1,2,3,0,1,2',
  'several batches': '0-0:3 2-3:2 5-5:1',
  'the start last': '3-5:1;0-2:1',
  'twice, below the start': '0-5:1;0-5:1',
  'twice, above the start': '2-3:1;2-3:1',
  'across the start': '0-1:1;0-3:3',
  'accepted, then released': '2-2:1;1-3:2',
  'released, then accepted': '0-5:2;0-5:1',
  'beyond the acquired': '4-7:1',
  'beyond the log': '50-60:1',
  'a good batch and one beyond': '0-2:1 50-60:1',
  'a negative offset': '-1-2:1',
  'last before first': '2-1:1',
  'descending batches': '3-5:1 0-2:1',
  'overlapping batches': '0-3:1 2-5:1',
  'batches with a common offset': '0-2:1 2-5:1',
  'no type': '0-2:1 3-5:',
  'too few types': '0-2:1,1',
  'too many types': '0-0:1,1',
};

const renewal: Fields = {
  isRenewAck: true,
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 0,
  maxRecords: 0,
  acks: [[0, 2, renew]],
};

const renewals: readonly Fields[] = [
  ...['0-8:4', '0-2:1,4,2', '0-2:1', '50-50:4'].map((text) => ({ acks: batches(text) })),
  { acks: [] },
  { shareSessionEpoch: -1 },
];

const fetchLimits = ['maxWaitMs', 'minBytes', 'maxBytes', 'maxRecords'].map((name) => ({
  [name]: 1,
}));

export function shareAcknowledgements(): Group {
  const g = new ShareDialogue('acknowledgements');
  for (const api of [shareAcknowledgeApi, shareFetchApi]) {
    g.reads(`${api.name} v2: only renewed locks outlast their duration`, (s) => {
      const a = new Session(s);
      return [
        ...s.sets('record.lock.duration.ms', 15_000),
        s.startsAt(0),
        a.fetch(),
        a.send(api, renewal, { afterMs: 9_000 }),
        { ...a.acknowledge([3, 5, accept]), afterMs: 9_000 },
        a.acknowledge([0, 1, accept]),
        ...outcome(s),
      ];
    });
    for (const fields of [...renewals, ...(api === shareFetchApi ? fetchLimits : [])]) {
      g.reads(`${api.name} v2: a renewal with ${JSON.stringify(fields)}`, (s) => {
        const a = new Session(s);
        return [
          s.startsAt(0),
          a.fetch(),
          a.send(api, { ...renewal, ...fields }),
          a.acknowledge([8, 8, accept]),
          ...outcome(s),
        ];
      });
    }
    g.reads(`${api.name} v2: renewal is disabled`, (s) => {
      const a = new Session(s);
      const mixed = { ...renewal, acks: batches('0-1:1,4') };
      return [
        ...s.sets('renew.acknowledge.enable', 'false'),
        s.startsAt(0),
        a.fetch(),
        a.send(api, mixed),
        ...outcome(s),
      ];
    });
    for (const v of versionsOf(api)) {
      for (const [what, text] of Object.entries(acknowledgements)) {
        g.reads(`${api.name} v${v}: acknowledges ${what}`, (s) => {
          const a = new Session(s, v);
          // A fetch of this partition would race with the write of its acknowledgements.
          const send = (one: string): Step => a.send(api, { acks: batches(one), forgets: [0] });
          return [
            s.startsAt(0),
            a.fetch({ maxRecords: 6 }),
            ...text.split(';').map(send),
            ...outcome(s),
          ];
        });
      }
      g.reads(`${api.name} v${v}: acknowledges the records of another member`, (s) => {
        const [a, b] = [new Session(s, v), new Session(s, v, 'b')];
        return [
          s.startsAt(0),
          a.fetch({ maxRecords: 3 }),
          b.fetch(),
          a.send(api, { acks: [[0, 8, accept]] }),
          a.close(),
          ...outcome(s),
        ];
      });
    }
  }
  deliveryLimits(g);
  return g;
}

function deliveryLimits(g: ShareDialogue): void {
  for (const limit of [2, 5]) {
    for (const how of ['release', 'close']) {
      g.reads(`Delivery limit ${limit}: reached by ${how}`, (s) => {
        const deliveries = Array.from({ length: limit + 1 }, (_, n): Step[] => {
          const one = new Session(s, 2, `m${n}`);
          const fetch = one.fetch({}, { afterMs: 500 });
          return [fetch, how === 'close' ? one.close() : one.acknowledge([0, 0, release])];
        });
        return [
          ...s.sets('delivery.count.limit', limit),
          s.startsAt(0),
          ...deliveries.flat(),
          ...outcome(s),
        ];
      });
    }
  }
}
