/**
 * ListConfigResources: the resources that can have settings. Versions 0–1, all flexible.
 * - 0: client metrics subscriptions only (KIP-1000)
 * - 1: any types of resource (KIP-1142)
 */
import { arrayOf, arrayOfStructs, defineApi, int8, int16, int32, string } from '../schema.ts';

export const listConfigResourcesApi = defineApi({
  key: 74,
  name: 'ListConfigResources',
  versions: [0, 1],
  flexibleFrom: 0,
  request: { resourceTypes: arrayOf(int8(), { since: 1 }) },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    configResources: arrayOfStructs({
      resourceName: string(),
      resourceType: int8({ since: 1, default: 16 }),
    }),
  },
});
