/**
 * Features of a cluster whose nodes must agree (KIP-584): which levels this software speaks, and
 * which one the metadata log has set. Only implemented levels are listed: a cluster always keeps
 * eligible leaders, and its quorum always accepts voter changes.
 */

export interface FeatureRange {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** 25 is 4.0-IV3; eligible leader replicas (KIP-966) are a feature of their own. */
export const metadataVersion = 25;

/** From level 2 on each end of a transaction raises its producer's epoch (KIP-890). */
export const transactionFeature = 'transaction.version';

/** The quorum's feature. It is always at level 1 (KIP-853), and no FeatureLevelRecord sets it. */
export const kraftFeature = 'kraft.version';

/** Share groups are always at level 1, also in an older cluster. Level 2 adds dead letters. */
const shareFeature = 'share.version';

/** The features that are always at level 1, without a FeatureLevelRecord. */
export const fixedFeatures: readonly string[] = [kraftFeature, shareFeature];

export const supportedFeatures: readonly FeatureRange[] = [
  { name: 'eligible.leader.replicas.version', minVersion: 1, maxVersion: 1 },
  { name: kraftFeature, minVersion: 0, maxVersion: 1 },
  { name: 'metadata.version', minVersion: metadataVersion, maxVersion: metadataVersion },
  { name: shareFeature, minVersion: 0, maxVersion: 1 },
  { name: transactionFeature, minVersion: 0, maxVersion: 2 },
];
