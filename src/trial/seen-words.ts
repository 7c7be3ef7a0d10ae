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
  const told = answers[api]?.(says, nameOf);
  return `${who} ${told ?? `answers ${api}: ${factsInWords(says)}`}`;
}

const nodeName = (node: number): string => (node < 0 ? 'nobody' : `node ${node}`);

/** What a log knows beside its records fills a screen. */
const isNested = (fact: unknown): boolean =>
  typeof fact === 'object' && fact !== null && !Array.isArray(fact);

type Sentence = (seen: Facts, nameOf: (node: number) => string) => string;

const listed = (nodes: unknown, nameOf: (node: number) => string): string =>
  (nodes as number[]).map(nameOf).join(', ') || 'nobody';

const sentences: Readonly<Record<string, Sentence>> = {
  'log-opened': ({ partition, end, clean }) =>
    `opens its log of ${partition} after ${clean === true ? 'a clean' : 'an unclean'} end: ` +
    `it reaches to offset ${end}`,
  'log-truncated': ({ partition, to, highWatermark }) =>
    `cuts its log of ${partition} at offset ${to}, ` +
    (to === highWatermark ? 'its own high watermark' : `with high watermark ${highWatermark}`),
  'batch-appended': ({ partition, baseOffset, lastOffset, leaderEpoch }) =>
    `writes offsets ${baseOffset} to ${lastOffset} of ${partition}, of epoch ${leaderEpoch}`,
  'log-read': ({ partition, from }) => `hands out ${partition} from offset ${from} on`,
  'log-start-moved': ({ partition, start }) => `deletes ${partition} below offset ${start}`,
  'log-deleted': ({ partition }) => `deletes its log of ${partition}`,
  'leader-started': ({ partition, leaderEpoch, epochStart }) =>
    `leads ${partition} in epoch ${leaderEpoch}, from offset ${epochStart} on`,
  'follower-started': ({ partition, leaderEpoch, leader }, nameOf) =>
    `follows ${nameOf(leader as number)} in epoch ${leaderEpoch} of ${partition}`,
  'high-watermark': ({ partition, highWatermark, role }) =>
    `counts ${partition} as committed below offset ${highWatermark}, as its ${role}`,
  'isr-changed': ({ partition, committedIsr }, nameOf) =>
    `sees in sync for ${partition}: ${listed(committedIsr, nameOf)}`,
  'partition-committed': ({ partition, leader, leaderEpoch, isr }, nameOf) =>
    `hears that ${nameOf(leader as number)} leads ${partition} in epoch ${leaderEpoch}, ` +
    `in sync: ${listed(isr, nameOf)}`,
  'group-generation': ({ group, generation, members }) =>
    (members as string[]).length === 0
      ? `sees group ${group} without members, in generation ${generation}`
      : `shares out what group ${group} reads, in generation ${generation}`,
  'offset-committed': ({ group, partition, offset }) =>
    `stores offset ${offset} of ${partition} for group ${group}`,
  'quorum-state': ({ role, epoch }) =>
    role === 'leader'
      ? `becomes the active controller, in epoch ${epoch}`
      : `is ${role} in epoch ${epoch} of the quorum`,
  'vote-granted': ({ candidate, epoch }, nameOf) =>
    `votes for ${nameOf(candidate as number)} in epoch ${epoch}`,
  'quorum-high-watermark': ({ highWatermark, epoch, role }) =>
    `counts metadata as committed below offset ${highWatermark}, as ${role} of epoch ${epoch}`,
};

const answers: Readonly<Record<string, Sentence>> = {
  Vote: ({ epoch, candidate, preVote }, nameOf) => {
    const does = preVote === true ? 'says that it would vote' : 'votes';
    return `${does} for ${nameOf(candidate as number)} in epoch ${epoch}`;
  },
  Produce: ({ partition, offset }) => `acknowledges offset ${offset} of ${partition}`,
  Fetch: (
    { partition, highWatermark, offset = -1, askedInEpoch, replicaId, replicaEpoch, upTo },
    nameOf,
  ) => {
    if (replicaId !== undefined)
      return `heeds a fetch of ${nameOf(replicaId as number)} from its former life ${replicaEpoch}`;
    if (upTo !== undefined) return `says that all of ${partition} below offset ${upTo} is decided`;
    const mark = `that ${partition} is committed below offset ${highWatermark}`;
    if (askedInEpoch !== undefined) return `says ${mark}, to who asked in epoch ${askedInEpoch}`;
    return (offset as number) < 0
      ? `says ${mark}`
      : `gives a consumer offset ${offset} of ${partition}, and says ${mark}`;
  },
};
