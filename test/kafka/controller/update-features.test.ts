import { expect, it } from 'vitest';
import { updateFeatures } from '../../../src/kafka/controller/configs/update-features.ts';
import { MetadataImage } from '../../../src/kafka/metadata/image.ts';
import { upgradeType } from '../../../src/kafka/protocol/apis/57-update-features.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';

const image = new MetadataImage();
image.apply({ type: 'feature-level', body: { name: 'transaction.version', featureLevel: 1 } }, 0);

interface Asked {
  readonly feature?: string;
  readonly version?: number;
  readonly allowDowngrade?: boolean;
  readonly type?: number;
  readonly validateOnly?: boolean;
}

/** Asks for levels; gives the level records written, or the message of the refusal. */
function asked(levels: readonly number[], look: Asked = {}): number[] | string | null {
  const { feature = 'transaction.version', type = upgradeType.upgrade, version = 2 } = look;
  const { allowDowngrade = false, validateOnly = false } = look;
  const featureUpdates = levels.map((maxVersionLevel) => {
    return { feature, maxVersionLevel, allowDowngrade, upgradeType: type };
  });
  const body = { timeoutMs: 1, featureUpdates, validateOnly };
  const { records, response } = updateFeatures({ image }, version, body);
  if (response.errorCode === errorCode.none)
    return records.map((record) =>
      record.type === 'feature-level' ? record.body.featureLevel : -1,
    );
  expect(response.errorCode).toBe(errorCode.invalidUpdateVersion);
  expect(records).toEqual([]);
  return response.errorMessage;
}

it('a feature goes up, and down only where that is asked for', () => {
  expect(asked([2])).toEqual([2]);
  expect(asked([0])).toContain("Can't downgrade the version of this feature");
  expect(asked([0], { type: upgradeType.safeDowngrade })).toEqual([0]);
  expect(asked([0], { version: 0, allowDowngrade: true })).toEqual([0]);
  expect(asked([2], { type: upgradeType.unsafeDowngrade })).toContain("Can't downgrade to a newer");
});

it('levels that nobody knows are refused, and all others of the request with them', () => {
  expect(asked([2, 3])).toContain('only supports versions 0-2');
  expect(asked([-1])).toContain('cannot be less than 0');
  expect(asked([1], { feature: 'streams.version' })).toContain('does not support the feature');
  expect(asked([24], { feature: 'metadata.version', type: 3 })).toContain('versions 25-25');
  expect(asked([2], { type: 9 })).toContain('does not support the given upgrade type');
});

it('who only asks changes nothing', () => {
  expect(asked([2], { validateOnly: true })).toEqual([]);
});
