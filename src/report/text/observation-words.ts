/** Observations in words. Apart from other words, for a page in a browser tells them too. */
import type { Observation } from '../../kafka/observation.ts';

/** An observation, also one that was read from a file. */
type ShownObservation = Pick<Observation, 'kind' | 'node'> | { kind: string; node: number };

/** `node 2: leader-started orders-0, leader epoch 3, epoch start 118`. */
export function observationInWords({ kind, node, ...rest }: ShownObservation): string {
  const { partition, topicId: _, ...facts } = rest as Record<string, unknown>;
  const about = partition === undefined ? '' : ` ${partition}`;
  return `node ${node}: ${kind}${about}, ${factsInWords(facts)}`;
}

export const spaced = (name: string): string =>
  name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

export const plain = (fact: unknown): string => {
  if (Array.isArray(fact)) return `[${fact.map(plain).join(', ')}]`;
  return typeof fact === 'object' ? JSON.stringify(fact) : String(fact);
};

export const factsInWords = (facts: Readonly<Record<string, unknown>>): string =>
  Object.entries(facts)
    .map(([name, fact]) => `${spaced(name)} ${plain(fact)}`)
    .join(', ');
