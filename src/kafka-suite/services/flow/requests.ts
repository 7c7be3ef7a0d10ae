/** The requests of an HTTP load as the inputs of a flow. */
import { refused } from '../../../dependencies/http/client.ts';
import { isCallOf } from '../../../dependencies/http/endpoint.ts';
import { isAccepted } from '../../../dependencies/http/message.ts';
import type { EventOrigin, RequestEvent } from '../../history/observed.ts';
import type { ServiceContext } from '../context.ts';
import type { End } from './ends.ts';
import type { FlowRecord } from './flow.ts';

export const isRequest = (origin: EventOrigin): origin is RequestEvent =>
  (origin as Partial<RequestEvent>).is === 'request';

/** A request that failed, or that `setUp` sent, may have an output but needs none. */
export const isOptional = ({ origin }: { readonly origin: EventOrigin }): boolean =>
  isRequest(origin) && (origin.load === null || !isAccepted(origin.response));

/**
 * In the order in which they ended. An end that has the URL of a load takes the requests of that
 * load, whatever their paths. A refused request has reached no service.
 */
export function requestsOf({ history, loads }: ServiceContext, end: End): RequestEvent[] {
  const namesLoad = loads.some(({ http }) => http === end.name);
  return history.observed.of('request').filter((one) => {
    if (one.error === refused) return false;
    if (!namesLoad || one.load === null) return isCallOf(end, one);
    const { method = one.method } = end;
    return loads[one.load]!.http === end.name && method.toUpperCase() === one.method;
  });
}

export function recordOfRequest(request: RequestEvent, offset: number): FlowRecord {
  const { url, key, body, headers, machine, response } = request;
  const encoder = new TextEncoder();
  return {
    topic: url,
    partition: 0,
    offset,
    key,
    value: body,
    headers,
    keyBytes: key === null ? null : encoder.encode(key),
    valueBytes: encoder.encode(body),
    machine,
    ...(response === null ? {} : { response }),
  };
}
