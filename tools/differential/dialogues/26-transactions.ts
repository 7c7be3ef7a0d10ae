/** Transactions: what coordinators and leaders answer in each state of one, in both protocols. */
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { findCoordinatorApi } from '../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../src/kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../../src/kafka/protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../../src/kafka/protocol/apis/26-end-txn.ts';
import { txnOffsetCommitApi } from '../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { describeTransactionsApi } from '../../../src/kafka/protocol/apis/65-describe-transactions.ts';
import { listTransactionsApi } from '../../../src/kafka/protocol/apis/66-list-transactions.ts';
import type { Api, RequestInput } from '../../../src/kafka/protocol/schema.ts';
import { nodeIds } from '../clusters.ts';
import { Group, type Scene, type Step, step, versionsOf } from '../dialogue.ts';
import { request } from './00-produce.ts';
import { batch } from './batches.ts';
import { AskedGroup } from './groups.ts';
import { foreignId } from './vocabulary.ts';

const topic = 'tx-one';
const unknown = 'tx-none';

interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Who asks, where it is not who the newest answer with an identity named. */
type Signs = (known: Identity) => Identity;
const truly: Signs = (known) => known;
const wrongSigns: readonly (readonly [what: string, signs: Signs])[] = [
  ['an older epoch', (known) => ({ ...known, producerEpoch: known.producerEpoch - 1 })],
  ['a newer epoch', (known) => ({ ...known, producerEpoch: known.producerEpoch + 1 })],
  ['another id', (known) => ({ ...known, producerId: known.producerId + 5_000_000 })],
];

function newestIdentity({ answers }: Scene): Identity {
  const named = answers.filter((answer): answer is Identity => {
    const { producerId = -1 } = (answer ?? {}) as Partial<Identity>;
    return producerId >= 0;
  });
  const { producerEpoch, producerId } = named.at(-1) ?? { producerId: -1, producerEpoch: -1 };
  return { producerEpoch, producerId };
}

/** One transactional id, asked at its coordinator. */
export class Asked {
  readonly id: string;
  /** Of EndTxn and of what goes with it: 5 begins the second protocol. */
  readonly #end: number;

  constructor(id: string, end = 5) {
    this.id = id;
    this.#end = end;
  }

  init(body: object = {}): Step {
    const whole = () => ({ transactionTimeoutMs: 60_000, ...body });
    return this.ask(initProducerIdApi, 4, whole, { afterMs: 1_000 });
  }

  /** With what it was last given. */
  initAgain(signs = truly, version = 4): Step {
    return this.ask(initProducerIdApi, version, (scene) => ({
      transactionTimeoutMs: 60_000,
      ...signs(newestIdentity(scene)),
    }));
  }

  add(partition: number, { name = topic, signs = truly, version = 3 } = {}): Step {
    return this.ask(addPartitionsToTxnApi, version, (scene) => ({
      ...signs(newestIdentity(scene)),
      topics: [
        ...(name === topic ? [] : [{ name, partitions: [0] }]),
        { name: topic, partitions: [partition] },
      ],
      transactions: [],
    }));
  }

  addOffsets(groupId: string, { signs = truly, version = 3 } = {}): Step {
    return this.ask(addOffsetsToTxnApi, version, (scene) => ({
      ...signs(newestIdentity(scene)),
      groupId,
    }));
  }

  end(committed: boolean, { signs = truly, version = this.#end } = {}): Step {
    const body = (scene: Scene) => ({ ...signs(newestIdentity(scene)), committed });
    // What ended before takes a moment to reach its partitions.
    return this.ask(endTxnApi, version, body, { afterMs: 1_000 });
  }

  /** One record; up to 11 the leader has the coordinator verify it, from 12 on it adds itself. */
  produce(partition: number, sequence: number, version: number, name = topic): Step {
    return step(produceApi, version, (scene) => {
      const options = { ...newestIdentity(scene), baseSequence: sequence, transactional: true };
      const records = batch(scene.startMs, 1, options);
      return request(scene, name, partition, records, { transactionalId: this.id });
    });
  }

  described(): Step {
    return step(
      describeTransactionsApi,
      0,
      { transactionalIds: [this.id] },
      { transactionOf: this.id, afterMs: 1_500 },
    );
  }

  ask<A extends Api>(
    api: A,
    version: number,
    body: (scene: Scene) => object,
    options: { readonly afterMs?: number } = {},
  ): Step {
    const whole = (scene: Scene) =>
      ({ transactionalId: this.id, ...body(scene) }) as RequestInput<A>;
    return step(api, version, whole, { transactionOf: this.id, ...options });
  }
}

/** The end of what readers of committed records may have, and of all there is. */
const endsOf = (partition: number): Step[] =>
  [1, 0].map((isolationLevel) =>
    step(
      listOffsetsApi,
      7,
      {
        replicaId: -1,
        isolationLevel,
        topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: -1 }] }],
      },
      { afterMs: 100 },
    ),
  );

export function transactions(): Group {
  const g = new Group('Transactions: states', 6);
  const { fresh } = withTopic(g);
  const protocols = [
    { name: 'first protocol', end: 4, produce: 11 },
    { name: 'second protocol', end: 5, produce: 12 },
  ] as const;
  for (const { name, end, produce } of protocols) {
    const talk = (what: string, steps: (asked: Asked, partition: number) => Step[]): void => {
      const asked = new Asked(`${name[0]}-${what.replaceAll(' ', '-')}`, end);
      const partition = fresh();
      const all = [asked.init(), ...steps(asked, partition), asked.described()];
      g.talk(`${name}: ${what}`, [...all, ...endsOf(partition)]);
    };
    // A partition is added before it is written to, or by its leader.
    const written = (asked: Asked, partition: number, sequence = 0): Step[] => [
      ...(end === 4 ? [asked.add(partition)] : []),
      asked.produce(partition, sequence, produce),
    ];
    talk('nothing', () => []);
    talk('one record, open', (asked, p) => written(asked, p));
    for (const committed of [true, false]) {
      const word = committed ? 'committed' : 'aborted';
      talk(`nothing, ${word}`, (asked) => [asked.end(committed)]);
      talk(`one record, ${word}`, (asked, p) => [...written(asked, p), asked.end(committed)]);
      talk(`${word} twice`, (asked, p) => {
        return [...written(asked, p), asked.end(committed), asked.end(committed)];
      });
      talk(`${word}, then the other way`, (asked, p) => {
        return [...written(asked, p), asked.end(committed), asked.end(!committed)];
      });
      for (const [who, signs] of wrongSigns) {
        talk(`${word} by ${who}`, (asked, p) => {
          return [...written(asked, p), asked.end(committed, { signs })];
        });
      }
    }
    talk('a partition nobody added', (asked, p) => [asked.produce(p, 0, 11)]);
    talk('a new producer while one is open', (asked, p) => [
      ...written(asked, p),
      asked.init(),
      asked.init(),
    ]);
    for (const [who, signs] of [['itself', truly] as const, ...wrongSigns]) {
      talk(`begun anew by ${who}`, (asked) => [asked.initAgain(signs)]);
      talk(`begun anew while open, by ${who}`, (asked, p) => {
        return [...written(asked, p), asked.initAgain(signs)];
      });
    }
  }
  return g;
}

export function transactionRequests(): Group {
  const g = new Group('Transactions: requests', 6);
  const { fresh } = withTopic(g);
  const talk = (api: Api, v: number, what: string, steps: (asked: Asked) => Step[]): void => {
    const asked = new Asked(`${api.key}-${v}-${what.replaceAll(' ', '-')}`);
    g.talk(`${api.name} v${v}: ${what}`, steps(asked));
  };
  for (const version of [0, 1, 2, 3]) {
    const partition = fresh();
    const adds = (what: string, look: Parameters<Asked['add']>[1]): void =>
      talk(addPartitionsToTxnApi, version, what, (asked) => [
        asked.init(),
        asked.add(partition, { version, ...look }),
      ]);
    adds('one partition', {});
    adds('an unknown topic beside it', { name: unknown });
    for (const [who, signs] of wrongSigns) adds(`by ${who}`, { signs });
    talk(addPartitionsToTxnApi, version, 'by nobody', (asked) => [
      asked.add(partition, { version }),
    ]);
  }
  for (const version of versionsOf(addOffsetsToTxnApi)) {
    const adds = (what: string, groupId: string, signs: Signs): void =>
      talk(addOffsetsToTxnApi, version, what, (asked) => [
        asked.init(),
        asked.addOffsets(groupId, { version, signs }),
        asked.described(),
      ]);
    adds('a group', `tx-group-${version}`, truly);
    adds('an empty group', '', truly);
    for (const [who, signs] of wrongSigns) adds(`by ${who}`, 'tx-group', signs);
    talk(addOffsetsToTxnApi, version, 'by nobody', (asked) => [
      asked.addOffsets('tx-group', { version }),
    ]);
  }
  for (const version of versionsOf(endTxnApi)) {
    talk(endTxnApi, version, 'by nobody', (asked) => [asked.end(true, { version })]);
  }
  for (const version of versionsOf(txnOffsetCommitApi)) commits(talk, version);
  for (const version of [0, 1]) {
    const lists = (what: string, body: object): void =>
      talk(listTransactionsApi, version, what, (asked) => [
        asked.init(),
        asked.ask(listTransactionsApi, version, (scene) => ({
          stateFilters: [],
          producerIdFilters: [newestIdentity(scene).producerId],
          ...body,
        })),
      ]);
    lists('by producer', {});
    lists('of another state', { stateFilters: ['Ongoing'] });
    lists('of no state', { stateFilters: ['Nothing', 'Empty'] });
    lists('of a long duration', { durationFilter: 1_000_000 });
  }
  g.ask(describeTransactionsApi, 0, 'nobody', { transactionalIds: [] });
  return g;
}

type Talk = (api: Api, v: number, what: string, steps: (asked: Asked) => Step[]) => void;

/** Offsets that go with a transaction, by members and by who is none. */
function commits(talk: Talk, version: number): void {
  const partitions = [0, 999].map((partitionIndex) => ({
    partitionIndex,
    committedOffset: 5,
    committedMetadata: '',
  }));
  const commit = (asked: Asked, groupId: string, body: object, signs: Signs): Step =>
    step(
      txnOffsetCommitApi,
      version,
      (scene) => ({
        ...signs(newestIdentity(scene)),
        transactionalId: asked.id,
        groupId,
        topics: [{ name: topic, topicId: scene.id(topic), partitions }],
        ...body,
      }),
      { coordinatorOf: groupId },
    );
  const all: readonly (readonly [what: string, body: object, signs: Signs])[] = [
    ['by nobody’s member', {}, truly],
    ['generation 5 of no group', { generationId: 5, memberId: 'nobody' }, truly],
    ['a member of no group', { memberId: 'nobody' }, truly],
    ['an unknown topic', { topics: [{ name: unknown, topicId: foreignId, partitions }] }, truly],
    ['no name or id', { topics: [{ partitions }] }, truly],
    ...wrongSigns.map(([who, signs]) => [`by ${who}`, {}, signs] as const),
  ];
  for (const [at, [what, body, signs]] of all.entries()) {
    const groupId = `tx-commit-${version}-${at}`;
    talk(txnOffsetCommitApi, version, what, (asked) => [
      asked.init(),
      ...(version < 5 ? [asked.addOffsets(groupId)] : []),
      commit(asked, groupId, body, signs),
      asked.end(true, { version: version < 5 ? 4 : 5 }),
      asked.described(),
      new AskedGroup(groupId).committed(),
    ]);
  }
  const group = new AskedGroup(`tx-epochs-${version}`);
  talk(txnOffsetCommitApi, version, 'the epochs of a consumer', (asked) => [
    group.enter('a', topic),
    asked.init(),
    ...(version < 5 ? [asked.addOffsets(group.id)] : []),
    ...[1, 2, 3].map((generationId) =>
      commit(asked, group.id, { memberId: 'a', generationId }, truly),
    ),
  ]);
}

/** Each broker has ids of producers to give, and the cluster the topics of its coordinators. */
function withTopic(g: Group): { readonly fresh: () => number } {
  const nobody = { transactionalId: null, transactionTimeoutMs: 1_000 };
  for (const node of nodeIds) g.prepare(initProducerIdApi, 4, nobody, { node });
  for (const keyType of [0, 1]) {
    g.prepare(findCoordinatorApi, 4, { keyType, coordinatorKeys: ['tx'] });
  }
  const made = g.topic(topic);
  return { fresh: () => made.fresh() };
}
