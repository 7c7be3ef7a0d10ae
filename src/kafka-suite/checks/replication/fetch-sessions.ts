/**
 * Fetches as they would be without sessions (KIP-227): a request that goes on in one names only
 * what has changed, and an answer tells only what is new. Here each stands for all partitions
 * again.
 */
import { type Offset, type Uuid, zeroUuid } from '../../../base/ids.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { Statement } from '../requests.ts';

type Request = Statement<typeof fetchApi>['request'];
type Answer = Statement<typeof fetchApi>['answer'];
export type Asked = Request['topics'][number]['partitions'][number];
export type Told = Answer['responses'][number]['partitions'][number];

/** One partition of a request, or of its session. */
export interface Wanted {
  /** The topic's name or id, as the version has it. */
  readonly topic: string;
  readonly asked: Asked;
}

interface Known extends Wanted {
  /** The same as `topic`, so that a partition can stand for its topic in a response. */
  readonly topicId: string;
  asked: Asked;
  /** As last told; −1 until then. */
  highWatermark: Offset;
  /** The answer that told of it last. */
  toldIn: number;
}

interface Session {
  readonly byTopic: Map<string, Map<number, Known>>;
  /** The same partitions. Most fetches of a large cluster change nothing, and read only this. */
  all: Known[];
}

interface Named {
  readonly topic?: string | undefined;
  readonly topicId?: Uuid | undefined;
}

const nameOf = ({ topic, topicId = zeroUuid }: Named): string =>
  topicId === zeroUuid ? (topic ?? '') : topicId;

/** An answer may have both where its request had one of them. */
const find = ({ byTopic }: Session, { topic = '', topicId = '' }: Named) =>
  byTopic.get(topicId) ?? byTopic.get(topic);

export class FetchSessions {
  /** Ids come from a range so large that no two are the same. */
  readonly #sessions = new Map<number, Session>();
  #answers = 0;

  /** All that a request asks for. */
  asked(request: Request): readonly Wanted[] {
    return this.#sessionOf(request).all;
  }

  /** All that an answer says; with `isWhole` also by leaving it out. */
  told(
    request: Request,
    { errorCode = 0, responses, sessionId = 0 }: Answer,
    isWhole: boolean,
    visit: (topic: Named, asked: Asked | undefined, told: Told) => void,
  ): void {
    this.#answers += 1;
    const session = this.#sessionOf(request);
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
    if (!isWhole || !goesOn || errorCode !== 0) return noCase;
    for (const known of session.all) {
      const { asked, highWatermark, toldIn } = known;
      if (highWatermark < 0 || toldIn === this.#answers) continue; // no case
      const partitionIndex = asked.partition;
      visit(known, asked, { errorCode: 0, records: null, partitionIndex, highWatermark });
    }
  }

  /** With the request's changes applied. */
  #sessionOf(request: Request): Session {
    const { forgottenTopicsData, sessionEpoch = -1, sessionId = 0, topics } = request;
    const known = sessionEpoch > 0 ? this.#sessions.get(sessionId) : undefined;
    const session: Session = known ?? { byTopic: new Map(), all: [] };
    for (const topic of topics) {
      const name = nameOf(topic);
      const partitions = session.byTopic.get(name) ?? new Map<number, Known>();
      if (partitions.size === 0) session.byTopic.set(name, partitions);
      for (const asked of topic.partitions) {
        const before = partitions.get(asked.partition);
        if (before !== undefined) {
          before.asked = asked;
          continue; // no case
        }
        const added = { topic: name, topicId: name, asked, highWatermark: -1, toldIn: 0 };
        partitions.set(asked.partition, added);
        session.all.push(added);
      }
    }
    if (forgottenTopicsData?.length) forget(session, forgottenTopicsData);
    return session;
  }
}

function forget(session: Session, topics: Request['forgottenTopicsData']): void {
  const { all, byTopic } = session;
  for (const topic of topics)
    for (const index of topic.partitions) byTopic.get(nameOf(topic))?.delete(index);
  session.all = all.filter(({ topic, asked }) => byTopic.get(topic)?.has(asked.partition));
}
