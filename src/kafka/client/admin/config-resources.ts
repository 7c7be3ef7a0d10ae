/** Lists the resources that can have settings (KIP-1142). */
import { listConfigResourcesApi } from '../../protocol/apis/74-list-config-resources.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { AdminCall } from './admin-call.ts';
import { eachNamed } from './each-named.ts';

/** The names of the resources of one type, by its id on the wire. */
export async function listConfigResources(call: AdminCall, type: number): Promise<string[]> {
  let names: string[] = [];
  await eachNamed(call, [{ name: `${type}` }], 'resource type', errorCode.none, async () => {
    const { response } = await call.ask(listConfigResourcesApi, { resourceTypes: [type] });
    if (response === null) return null;
    names = response.configResources.map(({ resourceName }) => resourceName);
    return [{ name: `${type}`, errorCode: response.errorCode, errorMessage: null }];
  });
  return names;
}
