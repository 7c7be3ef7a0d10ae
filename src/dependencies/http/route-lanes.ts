/** The lanes of an HTTP load: each route, on each instance that shares it. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { oncePer } from '../../services/context/end.ts';
import { withoutIds } from '../../services/effects/table/words.ts';
import type { Lane, LaneInput } from '../../services/recovery/lane.ts';
import type { HttpFacts, RequestEvent } from './events.ts';

const routeOf = oncePer(({ method, url }: RequestEvent): string => {
  return `${method} ${withoutIds(new URL(url).pathname)}`;
});

/** Any other status is a decision of a service that works. */
const isUnavailable = (status: number): boolean => status >= 500 || [408, 429].includes(status);

function inputOf(event: RequestEvent): LaneInput {
  const status = event.response?.status ?? null;
  const [record, request] = [`request ${event.number}`, routeOf(event)];
  return {
    atUs: event.atUs,
    machine: event.machine,
    served: status === null || isUnavailable(status) ? undefined : event,
    isRejected: status !== null && status >= 400 && !isUnavailable(status),
    tell: (story) => story.add<HttpFacts>(event, { did: 'respond', record, request, status }),
  };
}

/** After a fault, a failover changes the instance that serves once, or twice if it fails back. */
const leastChanges = 3;

/** Whether instances have taken turns without a failure. A leader and its standby never do. */
function isShared(inputs: readonly LaneInput[], faultUs: Micros): boolean {
  let changes = 0;
  return inputs.some(({ served, atUs }, at) => {
    const before = inputs[at - 1]?.served;
    changes = served && before ? changes + Number(served.machine !== before.machine) : 0;
    return changes >= (atUs < faultUs ? 1 : leastChanges);
  });
}

export function lanesOfRoutes({ effects, processes, disturbances, now }: ServiceContext): Lane[] {
  const faultUs = Math.min(...disturbances(0, now()).map(({ fromUs }) => fromUs));
  const requests = effects.of<RequestEvent>('request').filter(({ load }) => load !== null);
  const serviceOf = ({ machine }: RequestEvent): string =>
    processes.on(machine)[0]?.service ?? machine;
  return [...Map.groupBy(requests, serviceOf)].flatMap(([service, own]) => {
    const routes = [...Map.groupBy(own, routeOf)];
    return routes.flatMap(([route, all]) => {
      const isOfEach = isShared(all.map(inputOf), faultUs);
      return [...Map.groupBy(all, ({ machine }) => (isOfEach ? machine : service))].map(
        ([place, same]): Lane => ({
          kind: 'route',
          name: `${route} on ${place}`,
          inputs: same.map(inputOf),
        }),
      );
    });
  });
}
