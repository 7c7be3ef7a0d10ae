/** The schema of a machine's `livenessProbe`, a periodic check that restarts a failing process. */

import * as z from 'zod';

const milliseconds = (least: number) => z.int().min(least).max(86_400_000).optional();

export const livenessProbeSchema = z
  .strictObject({
    /** The port on which the service listens. */
    port: z.int().min(1).max(65_535),
    /** The path of an HTTP GET. Without it, the probe only opens a TCP connection. */
    path: z
      .string()
      .regex(/^\/[!-~]*$/, 'expected a path, such as /healthz')
      .optional(),
    /** The headers of the request. */
    headers: z.record(z.string().regex(/^[\w.-]+$/), z.string().regex(/^.*$/)).optional(),
    /** The delay between the start of a process and its first probe. Default: 0. */
    initialDelayMs: milliseconds(0),
    /** The time between probes. Default: 10000. */
    periodMs: milliseconds(100),
    /** The time that the process has to respond. Default: 1000. */
    timeoutMs: milliseconds(1),
    /** The number of consecutive failures that restart the process. Default: 3. */
    failureThreshold: z.int().min(1).optional(),
    /** Failures are ignored until the process has passed once or has run this long. Default: 0. */
    startUpWithinMs: milliseconds(0),
  })
  .refine(({ path, headers }) => path !== undefined || !headers, 'headers need a path');

export type LivenessProbe = z.output<typeof livenessProbeSchema>;
