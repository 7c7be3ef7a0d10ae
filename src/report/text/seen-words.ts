/** What a node showed of itself as a sentence, for whoever tells how a promise broke. */
import { factsInWords } from './observation-words.ts';

type Facts = Readonly<Record<string, unknown>>;

/** `b3 cuts its log of orders-0 at offset 166, its own high watermark`. */
export function seenInWords(seen: Facts, who: string, nameOf = nodeName): string {
  const told = sentences[seen.kind as string]?.(seen, nameOf);
  if (told !== undefined) return `${who} ${told}`;
  const { kind, node: _, topicId: __, partition, ...facts } = seen;
  const rest = Object.entries(facts).filter(([, fact]) => !isNested(fact));
  const about = partition === undefined ? '' : ` ${partition}`;
  const more = factsInWords(Object.fromEntries(rest));
  return `${who}: ${kind}${about}${more === '' ? '' : `, ${more}`}`;
}

/** What a node answered: `b2 votes for b3 in epoch 4`. */
export function answerInWords(api: string, says: Facts, who: string, nameOf = nodeName): string {
  if (says.waitedMs !== undefined)
    return `${who} has held a ${api} request for ${says.waitedMs} ms`;
  const told = answers[api]?.(says, nameOf);
  return `${who} ${told ?? `responds to ${api}: ${factsInWords(says)}`}`;
}

const nodeName = (node: number): string => (node < 0 ? 'nobody' : `node ${node}`);

/** What a log knows beside its records fills a screen. */
const isNested = (fact: unknown): boolean =>
  typeof fact === 'object' && fact !== null && !Array.isArray(fact);

type Sentence = (seen: Facts, nameOf: (node: number) => string) => string;

const listed = (nodes: unknown, nameOf: (node: number) => string): string =>
  (nodes as number[]).map(nameOf).join(', ') || 'nobody';

const sentences: Readonly<Record<string, Sentence>> = {
  'marker-appended': ({
    partition,
    offset,
    outcome = 'end',
    producerEpoch,
    coordinatorEpoch = '?',
  }) =>
    `stores the marker ${String(outcome).toUpperCase()} at offset ${offset} of ${partition} (producer epoch ${producerEpoch}, coordinator epoch ${coordinatorEpoch})`,
  'log-opened': ({ partition, end, clean }) =>
    `opens its log of ${partition} after ${clean === true ? 'a clean' : 'an unclean'} ` +
    `shutdown: the log end offset is ${end}`,
  'log-truncated': ({ partition, to, highWatermark }) =>
    `truncates its log of ${partition} to offset ${to}, ` +
    (to === highWatermark ? 'its own high watermark' : `with high watermark ${highWatermark}`),
  'batch-appended': ({ partition, baseOffset, lastOffset, leaderEpoch }) =>
    `appends offsets ${baseOffset} to ${lastOffset} of ${partition} in epoch ${leaderEpoch}`,
  'log-read': ({ partition, from }) => `serves ${partition} from offset ${from}`,
  'log-start-moved': ({ partition, start }) => `deletes ${partition} below offset ${start}`,
  'log-deleted': ({ partition }) => `deletes its log of ${partition}`,
  'leader-started': ({ partition, leaderEpoch, epochStart }) =>
    `becomes leader of ${partition} in epoch ${leaderEpoch}, starting at offset ${epochStart}`,
  'follower-started': ({ partition, leaderEpoch, leader }, nameOf) =>
    `follows ${nameOf(leader as number)} in epoch ${leaderEpoch} of ${partition}`,
  'high-watermark': ({ partition, highWatermark, role }) =>
    `sets the high watermark of ${partition} to ${highWatermark} as ${role}`,
  'isr-changed': ({ partition, committedIsr }, nameOf) =>
    `has the ISR of ${partition} as ${listed(committedIsr, nameOf)}`,
  'partition-committed': ({ partition, leader, leaderEpoch, isr }, nameOf) =>
    `learns that ${nameOf(leader as number)} leads ${partition} in epoch ${leaderEpoch}, ` +
    `ISR: ${listed(isr, nameOf)}`,
  'group-generation': ({ group, generation, members }) =>
    (members as string[]).length === 0
      ? `finds group ${group} empty in generation ${generation}`
      : `completes the rebalance of group ${group} in generation ${generation}`,
  'offset-committed': ({ group, partition, offset }) =>
    `stores offset ${offset} of ${partition} for group ${group}`,
  'quorum-state': ({ role, epoch }) =>
    role === 'leader'
      ? `becomes the active controller, in epoch ${epoch}`
      : `is ${role} in epoch ${epoch} of the quorum`,
  'snapshot-stored': ({ origin, endOffset }) =>
    `has ${origin} a snapshot of the metadata below offset ${endOffset}`,
  'snapshot-loaded': ({ offset }) => `loads a snapshot of the metadata up to offset ${offset}`,
  'voters-appended': ({ change, voter, offset }, nameOf) =>
    `appends a record at offset ${offset} to ${change} voter ${nameOf(voter as number)}`,
  'voters-committed': ({ voters }, nameOf) =>
    `learns that the voters are ${listed(voters, nameOf)}`,
  'vote-granted': ({ candidate, epoch }, nameOf) =>
    `votes for ${nameOf(candidate as number)} in epoch ${epoch}`,
  'quorum-high-watermark': ({ highWatermark, epoch, role }) =>
    `sets the metadata high watermark to ${highWatermark} as ${role} in epoch ${epoch}`,
};

/** Undefined if the evidence is about other facts of the response. */
type AnswerSentence = (...given: Parameters<Sentence>) => string | undefined;

const answers: Readonly<Record<string, AnswerSentence>> = {
  Vote: ({ epoch, candidate, preVote }, nameOf) => {
    if (candidate === undefined) return undefined;
    const does = preVote === true ? 'grants a pre-vote' : 'votes';
    return `${does} for ${nameOf(candidate as number)} in epoch ${epoch}`;
  },
  Produce: ({ partition, offset }) =>
    offset === undefined ? undefined : `acknowledges offset ${offset} of ${partition}`,
  Fetch: (
    { partition, highWatermark, offset = -1, askedInEpoch, replicaId, replicaEpoch, upTo },
    nameOf,
  ) => {
    if (replicaId !== undefined)
      return `accepts a fetch from ${nameOf(replicaId as number)} with stale broker epoch ${replicaEpoch}`;
    if (upTo !== undefined) return `reports last stable offset ${upTo} for ${partition}`;
    if (highWatermark === undefined) return undefined;
    const mark = `high watermark ${highWatermark} for ${partition}`;
    if (askedInEpoch !== undefined)
      return `reports ${mark} to a request with leader epoch ${askedInEpoch}`;
    return (offset as number) < 0
      ? `reports ${mark}`
      : `returns offset ${offset} of ${partition} to a consumer and reports ${mark}`;
  },
};
