/** Modules such as `_http_agent`. They share some exports with a public module; the rest is refused. */
import { exportsOf } from '../loader/builtin-names.ts';
import type { MakeModule } from './context.ts';
import { refusedObjects } from './refused-modules.ts';

const symbols = (...names: string[]): object =>
  Object.fromEntries(names.map((name) => [name, Symbol(name)]));

const partOf =
  (whole: string, name: string, own: object = {}): MakeModule =>
  ({ module }) => {
    const members = module(whole) as Record<string, unknown>;
    const shared = exportsOf(name).filter((key) => key in members);
    return { ...Object.fromEntries(shared.map((key) => [key, members[key]])), ...own };
  };

export const internalModules: Readonly<Record<string, MakeModule>> = {
  _http_agent: partOf('http', '_http_agent'),
  _http_client: partOf('http', '_http_client'),
  _http_common: ({ module }) => ({
    ...refusedObjects('_http_common', 'chunkExpression', 'continueExpression', 'parsers'),
    ...symbols('kIncomingMessage', 'kSkipPendingData'),
    CRLF: '\r\n',
    methods: (module('http') as { METHODS: string[] }).METHODS,
  }),
  _http_incoming: partOf('http', '_http_incoming', symbols('kDetachAbortSignal', 'kHeadersCount')),
  _http_outgoing: partOf('http', '_http_outgoing', symbols('kHighWaterMark', 'kUniqueHeaders')),
  _http_server: partOf(
    'http',
    '_http_server',
    symbols('kServerResponse', 'kConnectionsCheckingInterval'),
  ),
  _tls_common: partOf('tls', '_tls_common'),
  _tls_wrap: partOf('tls', '_tls_wrap'),
};
