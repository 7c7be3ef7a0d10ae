/**
 * ApiVersions, versions 0–5.
 * - Tells which versions of which API this listener serves; Produce is advertised from 0
 *   (KAFKA-18659).
 * - A version that is not known here never comes this far: the server answers it in version 0, with
 *   UNSUPPORTED_VERSION and the versions of this API, so that the client can choose one (KIP-511).
 * - A client that names itself by other than letters, digits, dots and dashes is INVALID_REQUEST.
 * 3: the client names itself; features and the levels that the metadata log, as far as applied
 * here, has set (KIP-584). 4: features may start at 0 (KAFKA-17011); below, such are not named.
 * 5: a client that expects another cluster or broker gets REBOOTSTRAP_REQUIRED (KIP-1242). It must
 * give both ids or neither. As in Kafka, neither a controller nor a connection that still has to
 * authenticate compares them.
 */
import type { NodeConfig } from '../../config.ts';
import { listenersOf, usesSasl } from '../../listeners.ts';
import { fixedFeatures, supportedFeatures } from '../../metadata/features.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { apiVersionsApi } from '../../protocol/apis/18-api-versions.ts';
import { errorCode } from '../../protocol/errors.ts';
import { advertisedVersions } from '../../rpc/api-table.ts';
import type { Request } from '../../rpc/contract.ts';
import { bound, type ListedApi, serve } from '../../rpc/served-api.ts';
import { anonymous } from '../../rpc/session.ts';

type ApiKeys = ReturnType<typeof advertisedVersions>;

const clientName = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

/** The table that `served` makes up together with this API itself. */
export function withApiVersions(
  image: MetadataImage,
  served: readonly ListedApi[],
  broker?: NodeConfig,
): readonly ListedApi[] {
  const all = [...served, servedApiVersions];
  const apiKeys = advertisedVersions(new Map(all.map((one) => [one.api.key, one])));
  return [...served, ...bound({ image, apiKeys, broker }, [servedApiVersions])];
}

interface Context {
  readonly image: MetadataImage;
  readonly apiKeys: ApiKeys;
  readonly broker: NodeConfig | undefined;
}

function answer(
  { image, apiKeys, broker }: Context,
  request: Request<typeof apiVersionsApi>,
): void {
  const { version, body, session } = request;
  const {
    clientSoftwareName: name,
    clientSoftwareVersion: softwareVersion,
    clusterId,
    nodeId,
  } = body;
  if (version < 3) {
    request.respond({ errorCode: errorCode.none, apiKeys });
    return;
  }
  const lacksOneId = (clusterId === null) !== (nodeId === -1);
  if (lacksOneId || !clientName.test(name) || !clientName.test(softwareVersion)) {
    request.respond({ errorCode: errorCode.invalidRequest, apiKeys: [] });
    return;
  }
  if (broker && isMisrouted(broker, request)) {
    request.respond({ errorCode: errorCode.rebootstrapRequired, apiKeys: [] });
    return;
  }
  session.nameSoftware(name, softwareVersion);
  request.respond({ errorCode: errorCode.none, apiKeys, ...featuresOf(image, version) });
}

function isMisrouted(
  broker: NodeConfig,
  { body, session }: Request<typeof apiVersionsApi>,
): boolean {
  if (body.clusterId === null) return false;
  const listener = listenersOf(broker).broker.find(({ name }) => name === session.listenerName);
  if (listener && usesSasl(listener.protocol) && session.principal === anonymous) return false;
  return body.clusterId !== broker.clusterId || body.nodeId !== broker.nodeId;
}

const servedApiVersions = serve(apiVersionsApi, [0, 5], answer);

function featuresOf(image: MetadataImage, version: number) {
  const finalized = [
    ...new Map([...image.features, ...fixedFeatures.map((name) => [name, 1] as const)]),
  ].filter(([, level]) => level > 0);
  return {
    supportedFeatures: supportedFeatures.filter(({ minVersion }) => version >= 4 || minVersion > 0),
    finalizedFeaturesEpoch: image.appliedOffset,
    finalizedFeatures: finalized.map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
  };
}
