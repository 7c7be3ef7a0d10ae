/**
 * A library that queues a request and sends it from a later event loses the caller's site. These
 * adapters keep it for the queues that matter to a Kafka service.
 */
import { currentSite, withSite } from './current-site.ts';

interface KafkaJsQueue {
  push(request: { sendRequest(): void }): unknown;
}

/** Called, only under a probe, when a CommonJS file has loaded. */
export function keepSitesIn(path: string, exports: unknown): void {
  // With `maxInFlightRequests`, kafkajs sends a request when an earlier response arrives.
  if (!path.endsWith('/kafkajs/src/network/requestQueue/index.js')) return;
  const queue = (exports as { prototype?: KafkaJsQueue }).prototype;
  const push = queue?.push;
  if (queue === undefined || push === undefined) return;
  queue.push = function (request) {
    const site = currentSite();
    return push.call(this, { ...request, sendRequest: () => withSite(site, request.sendRequest) });
  };
}
