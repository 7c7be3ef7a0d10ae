/**
 * A guard authorizes the requests of one API before its handler sees them. It rejects a request,
 * removes what is denied and adds the errors to the response, or filters the response.
 */
import type { Uuid } from '../../../base/ids.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api, RequestOf, ResponseInput } from '../../protocol/schema.ts';
import type { Request } from '../../rpc/contract.ts';
import { errorAnswer } from '../../rpc/error-answers.ts';
import { withEnds } from '../../rpc/request.ts';
import {
  type Access,
  clusterName,
  type Operation,
  operation as operationIds,
  type Resource,
} from '../acl/model.ts';

export interface GuardContext {
  readonly access: Access;
  readonly image: MetadataImage;
  readonly autoCreatesTopics: boolean;
}

/** Returns the request for the handler, or null if it has responded itself. */
export type Guard<A extends Api = Api> = (
  request: Request<A>,
  context: GuardContext,
) => Request<A> | null;

export type GuardRow = readonly [key: number, guard: Guard];

/** The guards run in order, each on what the one before let through. */
export function guarded<A extends Api>(api: A, ...guards: readonly NoInfer<Guard<A>>[]): GuardRow {
  const all: Guard<A> = (request, context) =>
    guards.reduce<Request<A> | null>((left, guard) => left && guard(left, context), request);
  return [api.key, all as unknown as Guard];
}

const denials: Partial<Record<Resource, number>> = {
  topic: errorCode.topicAuthorizationFailed,
  group: errorCode.groupAuthorizationFailed,
  transactionalId: errorCode.transactionalIdAuthorizationFailed,
};

const messages: ReadonlyMap<number, string> = new Map([
  [errorCode.topicAuthorizationFailed, 'Topic authorization failed.'],
  [errorCode.groupAuthorizationFailed, 'Group authorization failed.'],
  [errorCode.clusterAuthorizationFailed, 'Cluster authorization failed.'],
  [errorCode.transactionalIdAuthorizationFailed, 'Transactional Id authorization failed.'],
]);

/** The error code for an operation on a resource; NONE if it is allowed. */
export function denial(
  { access }: GuardContext,
  operation: Operation,
  type: Resource,
  name: string = clusterName,
): number {
  if (access.demand(operation, type, name)) return errorCode.none;
  return denials[type] ?? errorCode.clusterAuthorizationFailed;
}

/** An unknown id is rejected here: the topic may exist by the time a handler looks for it. */
export function topicDenial(
  context: GuardContext,
  operation: Operation,
  name: string,
  id: Uuid | null,
): number {
  const found = id === null ? name : context.image.topicsById.get(id)?.name;
  return found === undefined
    ? errorCode.unknownTopicId
    : denial(context, operation, 'topic', found);
}

type Fields = Record<string, unknown>;

/** The API's error response, with a message beside each error code. */
export function failed({ api, version }: Request, body: unknown, code: number): Fields | null {
  const explain = (value: unknown): void => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
    const fields = value as Fields;
    if (fields.errorCode === code) fields.errorMessage = messages.get(code) ?? null;
    for (const field of Object.values(fields)) explain(field);
  };
  const response = errorAnswer(api, version, body, code);
  explain(response);
  return response as Fields | null;
}

export function reject(request: Request, code: number): null {
  const response = failed(request, request.body, code);
  if (response === null) request.disconnect();
  else request.respond(response);
  return null;
}

/** Rejects the whole request with the code, unless it is NONE. */
export const whole =
  <A extends Api>(
    code: (body: RequestOf<A>, context: GuardContext, version: number) => number,
  ): Guard<A> =>
  (request, context) => {
    const found = code(request.body, context, request.version);
    return found === errorCode.none ? request : reject(request, found);
  };

export const onCluster = <A extends Api>(operation: Operation): Guard<A> =>
  whole<A>((_, context) => denial(context, operation, 'cluster'));

/** The same request, with a response that is changed on its way out. */
export const amended = <A extends Api>(
  request: Request<A>,
  change: (response: ResponseInput<A>) => ResponseInput<A>,
  body: RequestOf<A> = request.body,
): Request<A> =>
  withEnds(request, {
    body,
    respond: (response) => request.respond(change(response as ResponseInput<A>)),
  }) as Request<A>;

export const filtering =
  <A extends Api>(
    change: (
      response: ResponseInput<A>,
      context: GuardContext,
      body: RequestOf<A>,
    ) => ResponseInput<A>,
  ): Guard<A> =>
  (request, context) =>
    amended(request, (response) => change(response, context, request.body));

type ItemOf<List> = List extends readonly (infer Item)[] ? Item : never;

/**
 * Authorizes each item of a list in the request. Denied items do not reach the handler; their
 * errors are added to a list of the response.
 */
export const each =
  <A extends Api, List extends keyof RequestOf<A> & string>(
    list: List,
    results: keyof ResponseInput<A> & string,
    code: (item: ItemOf<RequestOf<A>[List]>, context: GuardContext, request: Request<A>) => number,
  ): Guard<A> =>
  (request, context) => {
    const items = (request.body[list] ?? []) as ItemOf<RequestOf<A>[List]>[];
    const codes = items.map((item) => code(item, context, request));
    const allowed = items.filter((_, i) => codes[i] === errorCode.none);
    if (allowed.length === items.length) return request;
    const bodyWith = (some: readonly unknown[]): RequestOf<A> => ({
      ...(request.body as Fields),
      [list]: some,
    });
    const errors = items.flatMap((item, i) =>
      codes[i] === errorCode.none
        ? []
        : (failed(request, bodyWith([item]), codes[i]!)?.[results] ?? []),
    );
    const merged = (response: unknown): ResponseInput<A> => {
      const fields = response as Fields;
      // An error of the whole request replaces those of its items.
      if (fields.errorCode) return fields;
      return { ...fields, [results]: [...((fields[results] ?? []) as unknown[]), ...errors] };
    };
    // A request that has no response reports an error by closing the connection.
    const respondNothing = (): void => request.disconnect();
    return withEnds(amended(request, merged, bodyWith(allowed)), { respondNothing }) as Request<A>;
  };

const operationsOn: Partial<Record<Resource, readonly Operation[]>> = {
  topic: [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describeConfigs',
    'alterConfigs',
  ],
  group: ['read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'],
  cluster: [
    'create',
    'alter',
    'describe',
    'clusterAction',
    'describeConfigs',
    'alterConfigs',
    'idempotentWrite',
  ],
};

/** Narrows the authorized operations of a response (KIP-430). Negative means not requested. */
export function authorizedOperations(
  { access }: GuardContext,
  all: number | undefined,
  type: Resource,
  name: string = clusterName,
): number | undefined {
  if (all === undefined || all < 0) return all;
  if (type === 'cluster' && !access.allows('describe', type, name)) return 0;
  const allowed = operationsOn[type]!.filter((one) => access.allows(one, type, name));
  return allowed.reduce((bits, one) => bits | (1 << operationIds[one]), 0);
}
