/** Removes a stopped broker's registration from the cluster metadata. */
import type { NodeId } from '../../../base/ids.ts';
import { unregisterBrokerApi } from '../../protocol/apis/64-unregister-broker.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { AdminCall } from './admin-call.ts';
import { eachNamed } from './each-named.ts';

export function unregisterBroker(call: AdminCall, brokerId: NodeId): Promise<void> {
  const name = String(brokerId);
  return eachNamed(call, [{ name }], 'broker', errorCode.brokerIdNotRegistered, async () => {
    const { response } = await call.ask(unregisterBrokerApi, { brokerId });
    if (response === null) return null;
    return [{ name, errorCode: response.errorCode, errorMessage: response.errorMessage }];
  });
}
