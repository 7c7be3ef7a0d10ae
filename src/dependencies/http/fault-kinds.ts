import * as z from 'zod';
import { pickOne } from '../../base/pick.ts';
import type { BaseFaultContext } from '../../harness/faults/context.ts';
import type { ActiveFault, Injection } from '../../harness/faults/kind.ts';
import type { MachineProfile } from '../../harness/faults/topology.ts';
import { kindWith } from '../../services/faults/kind.ts';
import type { HttpFault } from './faults.ts';

type Shared = { readonly content: { readonly http: Set<HttpFault> } };

const fields = {
  host: z
    .string()
    .max(253)
    .regex(/^[a-z0-9._-]+$/, 'expected a lowercase host name, without scheme or port')
    .optional(),
  requests: z.int().min(1).max(1_000).default(1),
};

const unsupported = (_: unknown, { name, role }: MachineProfile): string | null =>
  role === 'service' ? null : `${name} has no HTTP requests: target one of your machines`;

export const httpError = kindWith<Shared>()({
  name: 'http-error',
  description:
    'the next `requests` HTTP requests from or to one of your `machines` get `status`, and do not reach the server. A 429 has `Retry-After: 1`. `host` limits it to one server',
  story: 'HTTP requests of % get an error status',
  harm: 'nothing',
  onClients: 'own',
  fields: { ...fields, status: z.int().min(400).max(599).default(503) },
  generate: (random) => ({
    status: pickOne([429, 500, 502, 503], random),
    requests: 1 + random.int(4),
  }),
  unsupported,
  inject: (injection) => activate(injection, injection.fault.status),
  messages: { requests: 'failed % HTTP requests' },
});

export const httpTimeout = kindWith<Shared>()({
  name: 'http-timeout',
  description:
    'the server handles the next `requests` HTTP requests from or to one of your `machines`, and its responses are dropped. A client that still waits when the fault ends gets a 504. `host` limits it to one server',
  story: 'HTTP requests of % time out after they were handled',
  harm: 'nothing',
  onClients: 'own',
  fields,
  generate: (random) => ({ requests: 1 + random.int(2) }),
  unsupported,
  inject: (injection) => activate(injection, null),
  messages: { requests: 'dropped % HTTP responses' },
});

type Selection = z.output<z.ZodObject<typeof fields>>;

function activate(
  {
    fault: { host, requests: left },
    machine,
    context,
  }: Injection<Selection, BaseFaultContext & Shared>,
  status: number | null,
): ActiveFault {
  const active: HttpFault = { machine: machine.name, host, status, left, failed: 0, atEnd: [] };
  context.content.http.add(active);
  return {
    end() {
      context.content.http.delete(active);
      for (const respond of active.atEnd) respond();
    },
    effect: () => ({ requests: active.failed }),
  };
}
