/**
 * ListConfigResources, versions 0–1.
 * - Lists all topics, the live brokers and their loggers, and the groups and client metrics
 *   subscriptions that have settings. No type in the request means all types.
 * - An unknown type is UNSUPPORTED_VERSION.
 * 0: client metrics subscriptions only.
 */
import { configResource } from '../../metadata/config-def.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { listConfigResourcesApi } from '../../protocol/apis/74-list-config-resources.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import type { ImageContext } from '../context.ts';
import { liveBrokers } from '../topic-view.ts';

const { group, clientMetrics, brokerLogger, broker, topic } = configResource;
const allTypes: readonly number[] = [group, clientMetrics, brokerLogger, broker, topic];

function namesOf(image: MetadataImage, type: number): string[] {
  if (type === topic) return [...image.topicsByName.keys()];
  if (type === broker || type === brokerLogger) return liveBrokers(image).map(({ id }) => `${id}`);
  return [...(image.configs.get(type)?.keys() ?? [])];
}

export const servedListConfigResources = serve(
  listConfigResourcesApi,
  [0, 1],
  ({ image }: ImageContext, request) => {
    const wanted = request.version === 0 ? [clientMetrics] : request.body.resourceTypes;
    if (wanted.some((type) => !allTypes.includes(type))) {
      request.respond({ errorCode: errorCode.unsupportedVersion, configResources: [] });
      return;
    }
    const configResources = allTypes
      .filter((type) => wanted.length === 0 || wanted.includes(type))
      .flatMap((resourceType) =>
        namesOf(image, resourceType).map((resourceName) => ({ resourceName, resourceType })),
      );
    request.respond({ errorCode: errorCode.none, configResources });
  },
);
