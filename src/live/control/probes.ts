/** The routes for monitoring. They respond with text, and `cluster()` has no method for them. */
import type { LiveCluster } from '../live-cluster.ts';
import { metricsText, metricsType } from '../metrics/exposition.ts';

export interface Reply {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

export interface Probe {
  readonly path: string;
  readonly does: string;
  /** It needs no token. */
  readonly isPublic: boolean;
  reply(cluster: LiveCluster): Reply | Promise<Reply>;
}

export const probes: readonly Probe[] = [
  {
    path: '/ready',
    does: 'Responds with 200 while every broker is serving, and with 503 otherwise. Needs no token',
    isPublic: true,
    reply: ({ isReady }) => ({
      status: isReady ? 200 : 503,
      type: 'text/plain',
      text: isReady ? 'ready\n' : 'not ready\n',
    }),
  },
  {
    path: '/metrics',
    does: 'Returns the metrics in the Prometheus text format',
    isPublic: false,
    reply: async (cluster) => ({
      status: 200,
      type: metricsType,
      text: metricsText(await cluster.scrape()),
    }),
  },
];
