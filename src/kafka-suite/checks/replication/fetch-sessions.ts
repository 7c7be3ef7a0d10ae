/**
 * Fetches as they would be without sessions (KIP-227): a request that goes on in one names only
 * what has changed, and an answer tells only what is new. Here each stands for all partitions
 * again.
 */
import { type Offset, type Uuid, zeroUuid } from '../../../base/ids.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { Statement } from '../requests.ts';

type Request = Statement<typeof fetchApi>['request'];
type Answer = Statement<typeof fetchApi>['answer'];
export type Asked = Request['topics'][number]['partitions'][number];
export type Told = Answer['responses'][number]['partitions'][number];

interface Known {
  asked: Asked;
  /** As last told; −1 until then. */
  highWatermark: Offset;
  /** The answer that told of it last. */
  toldIn: number;
}

/** A topic's name or id, as the version has it. */
type Topic = string;

type Session = Map<Topic, Map<number, Known>>;

interface Named {
  readonly topic?: string | undefined;
  readonly topicId?: Uuid | undefined;
}

const nameOf = ({ topic, topicId = zeroUuid }: Named): Topic =>
  topicId === zeroUuid ? (topic ?? '') : topicId;

/** An answer may have both where its request had one of them. */
const find = (session: Session, { topic = '', topicId = '' }: Named) =>
  session.get(topicId) ?? session.get(topic);

export class FetchSessions {
  /** Ids are drawn from so many that no two are the same. */
  readonly #sessions = new Map<number, Session>();
  #answers = 0;

  /** All that a request asks for, by topic. */
  asked(request: Request): ReadonlyMap<Topic, ReadonlyMap<number, Known>> {
    const { forgottenTopicsData = [], sessionEpoch = -1, sessionId = 0, topics } = request;
    const known = sessionEpoch > 0 ? this.#sessions.get(sessionId) : undefined;
    const session: Session = known ?? new Map();
    for (const topic of topics) {
      const name = nameOf(topic);
      const partitions = session.get(name) ?? new Map<number, Known>();
      session.set(name, partitions);
      for (const asked of topic.partitions) {
        const before = partitions.get(asked.partition);
        if (before === undefined)
          partitions.set(asked.partition, { asked, highWatermark: -1, toldIn: 0 });
        else before.asked = asked;
      }
    }
    for (const topic of forgottenTopicsData) {
      for (const index of topic.partitions) session.get(nameOf(topic))?.delete(index);
    }
    return session;
  }

  /** All that an answer says; with `isWhole` also by leaving it out. */
  told(
    request: Request,
    { errorCode = 0, responses, sessionId = 0 }: Answer,
    isWhole: boolean,
    visit: (topic: Named, asked: Asked | undefined, told: Told) => void,
  ): void {
    this.#answers += 1;
    const session = this.asked(request) as Session;
    const goesOn = (request.sessionEpoch ?? -1) > 0;
    if (!goesOn && sessionId !== 0) this.#sessions.set(sessionId, session);
    for (const topic of responses) {
      const partitions = find(session, topic);
      for (const told of topic.partitions) {
        const known = partitions?.get(told.partitionIndex);
        if (known !== undefined) {
          known.highWatermark = told.highWatermark;
          known.toldIn = this.#answers;
        }
        visit(topic, known?.asked, told);
      }
    }
    if (!isWhole || !goesOn || errorCode !== 0) return;
    for (const [topic, partitions] of session) {
      const name = { topic, topicId: topic };
      for (const [partitionIndex, { asked, highWatermark, toldIn }] of partitions) {
        if (highWatermark < 0 || toldIn === this.#answers) continue;
        visit(name, asked, { errorCode: 0, records: null, partitionIndex, highWatermark });
      }
    }
  }
}
