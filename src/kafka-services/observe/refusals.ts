/**
 * Requests that a broker refuses for their API or version. It closes the connection, so the service
 * runs as it does not on a cluster that serves them: a refused commit, for one, can lose nothing.
 */

import { apiByKey } from '../../kafka/protocol/apis.ts';
import type { RefusedRequest } from '../../kafka/rpc/tap.ts';
import type { KafkaContext } from '../context.ts';

export function noteRefusedRequest(
  { observer, findings }: KafkaContext,
  request: RefusedRequest,
): void {
  const service = observer.serviceAt(request.peer)?.service;
  if (service === undefined) return;
  const message = `${service} ${refusalText(request)}`;
  findings.warnings.add('version-refused', service, message, 1, nameOf(request));
  if (!findings.lacks.has(service)) findings.lacks.set(service, message);
}

const nameOf = ({ apiKey, version }: RefusedRequest): string =>
  `${apiByKey.get(apiKey)?.name ?? `API key ${apiKey}`} v${version}`;

function refusalText(request: RefusedRequest): string {
  const { apiKey, version, served, isByApache } = request;
  const sent = `sent ${nameOf(request)}`;
  if (served === null)
    return `${sent}, an API that the brokers do not serve: configure the client not to use it`;
  const [least, most] = served;
  const refused = `${sent}, and the brokers serve only v${least} to v${most}`;
  if (version > most) return `${refused}: configure the client for an older broker`;
  if (version < apiByKey.get(apiKey)!.oldestVersion)
    return `${refused}: upgrade the client, or configure it for a newer broker`;
  const asKafka3 = isByApache
    ? 'give --kafka a release of it'
    : 'add cluster: { settings: { serveKafka3Versions: true } }';
  return `${refused}: upgrade the client. If your cluster runs Kafka 3, ${asKafka3}`;
}
