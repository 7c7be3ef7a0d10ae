/** Levels of what the whole cluster follows, as an admin changes them (KIP-584). */
import { apiVersionsApi } from '../../protocol/apis/18-api-versions.ts';
import { updateFeaturesApi, upgradeType } from '../../protocol/apis/57-update-features.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { AdminCall } from './admin-call.ts';
import { eachNamed } from './each-named.ts';

/** Which way a feature may go; a safe downgrade loses nothing that the cluster knows. */
export type FeatureChange = keyof typeof upgradeType;

export function updateFeature(
  call: AdminCall,
  feature: string,
  level: number,
  change: FeatureChange,
): Promise<void> {
  return eachNamed(call, [{ name: feature }], 'feature', errorCode.none, async () => {
    const update = { feature, maxVersionLevel: level, upgradeType: upgradeType[change] };
    const body = { featureUpdates: [update], timeoutMs: call.leftMs };
    const { response } = await call.ask(updateFeaturesApi, body);
    if (response === null) return null;
    const { errorCode: code, errorMessage } = response;
    return [{ name: feature, errorCode: code, errorMessage }];
  });
}

export interface Feature {
  readonly name: string;
  /** The finalized level; 0 if it has none. */
  readonly level: number;
  /** The highest level that the responding broker supports. */
  readonly highest: number;
}

export async function describeFeatures(call: AdminCall): Promise<Feature[]> {
  let features: Feature[] = [];
  await eachNamed(call, [{ name: 'all' }], 'features', errorCode.none, async () => {
    const body = { clientSoftwareName: 'ordeal', clientSoftwareVersion: '1' };
    const { response } = await call.ask(apiVersionsApi, body);
    if (response === null) return null;
    features = response.supportedFeatures.map(({ name, maxVersion: highest }) => {
      const level =
        response.finalizedFeatures.find((one) => one.name === name)?.maxVersionLevel ?? 0;
      return { name, level, highest };
    });
    return [{ name: 'all', errorCode: response.errorCode, errorMessage: null }];
  });
  return features;
}
