/** UpdateFeatures: other levels of features, all of them or none (KIP-584). */
import { fixedFeatures, supportedFeatures } from '../../metadata/features.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import {
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
  upgradeType,
} from '../../protocol/apis/57-update-features.ts';
import { errorCode } from '../../protocol/errors.ts';
import { type Decision, type DecisionContext, noRecords } from '../decision.ts';

type Update = UpdateFeaturesRequest['featureUpdates'][number];

export function updateFeatures(
  { image }: Pick<DecisionContext, 'image'>,
  version: number,
  { featureUpdates, validateOnly }: UpdateFeaturesRequest,
): Decision<UpdateFeaturesResponse> {
  for (const update of featureUpdates) {
    const { feature, maxVersionLevel: level } = update;
    const problem = problemOf(update, version, image.features.get(feature) ?? 0);
    if (problem === null) continue;
    const errorMessage = `Invalid update version ${level} for feature ${feature}. ${problem}`;
    const refused = { errorCode: errorCode.invalidUpdateVersion, errorMessage, results: [] };
    return { records: noRecords, response: { throttleTimeMs: 0, ...refused } };
  }
  const logged = featureUpdates.filter(({ feature }) => !fixedFeatures.includes(feature));
  const records = logged.map(
    ({ feature: name, maxVersionLevel: featureLevel }): MetadataRecord => ({
      type: 'feature-level',
      body: { name, featureLevel },
    }),
  );
  const results = featureUpdates.map(({ feature }) => {
    return { feature, errorCode: errorCode.none, errorMessage: null };
  });
  return {
    records: validateOnly ? noRecords : records,
    response: { throttleTimeMs: 0, errorCode: errorCode.none, errorMessage: null, results },
  };
}

function problemOf(update: Update, version: number, present: number): string | null {
  const { feature, maxVersionLevel: level } = update;
  const change =
    version === 0 && update.allowDowngrade ? upgradeType.safeDowngrade : update.upgradeType;
  if (change < upgradeType.upgrade || change > upgradeType.unsafeDowngrade) {
    return 'The controller does not support the given upgrade type.';
  }
  if (level < 0) return 'A feature version cannot be less than 0.';
  const known = supportedFeatures.find(({ name }) => name === feature);
  if (known === undefined) return 'The controller does not support the feature.';
  const { maxVersion, minVersion } = known;
  if (level < minVersion || level > maxVersion) {
    return `The controller only supports versions ${minVersion}-${maxVersion}.`;
  }
  if (fixedFeatures.includes(feature)) return level === 1 ? null : 'It cannot be downgraded.';
  if (level < present && change === upgradeType.upgrade) {
    return (
      "Can't downgrade the version of this feature without setting the upgrade type to either " +
      'safe or unsafe downgrade.'
    );
  }
  const isWrongWay = level > present && change !== upgradeType.upgrade;
  return isWrongWay ? "Can't downgrade to a newer version." : null;
}
