/** node:http and node:https, on the simulated node:net and node:tls. */

import { defineLazily } from '../../process/globals.ts';
import { viewOf } from '../arguments.ts';
import { callable } from '../callable.ts';
import type { MakeModule } from '../context.ts';
import type { ServerClass } from '../net/server.ts';
import { type Agent, type AgentClass, makeAgentClass } from './agent.ts';
import { makeRequestClass, type RequestClass } from './client.ts';
import { forbiddenCharacter, token, validateHeaderName, validateHeaderValue } from './headers.ts';
import { makeIncomingClass } from './incoming.ts';
import { makeOutgoingClass } from './outgoing.ts';
import { maxHeaderSize, methods } from './parse.ts';
import { requestArguments } from './request-options.ts';
import { makeResponseClass } from './response.ts';
import type { MessageClasses } from './served-connection.ts';
import { makeHttpServerClass } from './server.ts';
import { statusTexts } from './status-texts.ts';

interface Transport {
  readonly Server: ServerClass;
  connect(options: object): unknown;
}

export const makeHttp: MakeModule = (context) => {
  const OutgoingMessage = makeOutgoingClass(context);
  const classes: MessageClasses = {
    IncomingMessage: makeIncomingClass(context),
    ServerResponse: makeResponseClass(OutgoingMessage),
  };
  const net = context.module('net') as Transport;
  const Server = makeHttpServerClass(context, classes, net.Server, 'connection');
  const ClientRequest = makeRequestClass(context, OutgoingMessage);
  const members = protocolMembers(Server, makeAgentClass(context), ClientRequest);
  for (const name of ['WebSocket', 'CloseEvent', 'MessageEvent'])
    defineLazily(members, name, () => context.globals[name]);
  return Object.assign(members, classes, {
    websocketMask,
    websocketUnmask: (bytes: ArrayBufferView, key: Uint8Array) => websocketMask(bytes, key, bytes),
    isValidHeaderName: (name: unknown) => typeof name === 'string' && token.test(name),
    isValidHeaderValue: (value: unknown) =>
      value !== undefined && !forbiddenCharacter.test(`${value}`),
    ...{ METHODS: [...methods], STATUS_CODES: statusTexts, maxHeaderSize, OutgoingMessage },
    ...{ validateHeaderName, validateHeaderValue, setMaxIdleHTTPParsers() {} },
  });
};

function websocketMask(
  source: ArrayBufferView,
  key: Uint8Array,
  output: ArrayBufferView,
  offset = 0,
  length = source.byteLength,
): void {
  const masked = Uint8Array.from(
    viewOf(source).subarray(0, length),
    (byte, at) => byte ^ key[at % 4]!,
  );
  viewOf(output).set(masked, offset);
}

export const makeHttps: MakeModule = (context) => {
  const http = context.module('http') as MessageClasses & {
    Agent: AgentClass;
    ClientRequest: RequestClass;
  };
  const tls = context.module('tls') as Transport;
  const initialize = (agent: Agent, options?: { defaultPort?: number }): void => {
    Reflect.apply(http.Agent, agent, [options]);
    Object.assign(agent, { protocol: 'https:', defaultPort: options?.defaultPort ?? 443 });
  };
  const createConnection = (options: object): unknown => tls.connect(options);
  return protocolMembers(
    makeHttpServerClass(context, http, tls.Server, 'secureConnection'),
    callable('Agent', http.Agent, initialize, { createConnection }),
    http.ClientRequest,
  );
};

function protocolMembers(
  Server: ServerClass,
  Agent: AgentClass,
  ClientRequest: RequestClass,
): object {
  const request = (...values: unknown[]): InstanceType<RequestClass> => {
    const [options, callback] = requestArguments(values);
    return new ClientRequest({ _defaultAgent: members.globalAgent, ...options }, callback);
  };
  const members = {
    ...{ Agent, ClientRequest, Server, request },
    globalAgent: new Agent({ keepAlive: true, timeout: 5000 }),
    get: (...values: unknown[]) => request(...values).end(),
    createServer: (...values: []) => new Server(...values),
  };
  return members;
}
