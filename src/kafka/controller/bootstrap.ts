/**
 * What the log of a new cluster begins with: the levels of the features that its records take for
 * granted, and the configured ACLs and quotas.
 */
import type { NodeSettings } from '../config.ts';
import { metadataVersion, transactionFeature } from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { noRecords } from './decision.ts';

export function bootstrapRecords(
  image: MetadataImage,
  { transactionVersion }: Pick<NodeSettings, 'transactionVersion'>,
  configured: readonly MetadataRecord[] = noRecords,
): readonly MetadataRecord[] {
  if (image.features.size > 0) return noRecords;
  const levels: readonly (readonly [name: string, level: number])[] = [
    ['metadata.version', metadataVersion],
    ['eligible.leader.replicas.version', 1],
    [transactionFeature, transactionVersion],
  ];
  const features = levels.map(
    ([name, featureLevel]): MetadataRecord => ({
      type: 'feature-level',
      body: { name, featureLevel },
    }),
  );
  return [...features, ...configured];
}
