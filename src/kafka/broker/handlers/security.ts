/** A broker's security APIs: it answers reads itself and forwards changes to the controller. */
import { decidedSecurityApis, isMalformed } from '../../controller/security/served.ts';
import { errorAnswer } from '../../rpc/error-answers.ts';
import { securityApis, servedDescribeClientQuotas } from '../../security/served.ts';
import type { BrokerApi } from '../context.ts';

const forward: BrokerApi['handle'] = ({ forwarder }, request) => {
  const { api, version } = request;
  if (isMalformed(request)) request.disconnect();
  else forwarder.forward(request, (body, code) => errorAnswer(api, version, body, code));
};

export const securityHandlers: readonly BrokerApi[] = [
  ...securityApis,
  servedDescribeClientQuotas,
  ...decidedSecurityApis.map((decided) => ({ ...decided, handle: forward })),
];
