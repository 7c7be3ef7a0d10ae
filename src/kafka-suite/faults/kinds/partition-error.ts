import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import type { Request } from '../../../kafka/rpc/contract.ts';
import { withEnds } from '../../../kafka/rpc/request.ts';
import { kafkaKind } from '../kind.ts';
import { type FailingApi, partitionFailures } from '../partition-errors.ts';
import { catchRequestsOf } from '../requests.ts';
import { withoutApi } from '../unsupported.ts';

const apis = Object.keys(partitionFailures) as [FailingApi, ...FailingApi[]];

const selects = ({ api, body }: Request): boolean =>
  partitionFailures[api.name as FailingApi].selects(body as never);

export const partitionError = kafkaKind({
  name: 'partition-error',
  description:
    'in each of the next `requests` requests of `api`, one partition fails with a retriable error and nothing is written to it. The other partitions are handled as usual. `nth` selects the partition of the first request, and each further request takes the next',
  story: 'single partitions of requests to or from % fail, for up to ~',
  harm: 'nothing',
  onRequests: 'fails',
  fields: {
    api: z.enum(apis).default('Produce'),
    requests: z.int().min(1).max(1_000).default(1),
    nth: z.int().min(1).max(1_000).default(1),
  },
  generate: (random) => ({ requests: pickOne([1, 1, 2, 5], random), nth: 1 + random.int(12) }),
  selects,
  unsupported: (fault, machine) =>
    machine.role === 'internal'
      ? `${machine.name} is a dedicated controller and has no partitions: target a broker`
      : withoutApi(fault, machine),
  inject({ fault: { api, requests, nth }, machine, context }) {
    let taken = 0;
    let failed = 0;
    const end = catchRequestsOf(machine.name, context, ({ request, handle }) => {
      if (request.api.name !== api || taken === requests || !selects(request)) return false;
      const rewrite = partitionFailures[api].begin(request.body as never, nth - 1 + taken++);
      const respond = (response: unknown): void => {
        const rewritten = rewrite(response as never);
        if (rewritten === null) taken--;
        else failed++;
        request.respond((rewritten ?? response) as never);
      };
      handle(withEnds(request, { respond }));
      return true;
    });
    return { end, effect: () => ({ [api]: failed }) };
  },
  messages: Object.fromEntries(
    apis.map((api) => [api, `failed one partition in % ${api} requests`]),
  ),
});
