import type { Admin } from '../../../../src/kafka/client/admin/admin.ts';
import type { GroupAdmin } from '../../../../src/kafka/client/admin/group-admin.ts';
import type { KafkaClient } from '../../../../src/kafka/client/client.ts';
import type { ClientError } from '../../../../src/kafka/client/errors.ts';
import type { FakeCluster } from '../fake-cluster.ts';

/** Lets the admin do something; says what came of it. */
export const outcome = (cluster: FakeCluster, act: (admin: Admin) => Promise<unknown>) =>
  outcomeOf(cluster, (client) => act(client.admin()));

export const groupOutcome = (cluster: FakeCluster, act: (admin: GroupAdmin) => Promise<unknown>) =>
  outcomeOf(cluster, (client) => act(client.groupAdmin()));

async function outcomeOf(
  cluster: FakeCluster,
  act: (client: KafkaClient) => Promise<unknown>,
): Promise<unknown> {
  let result: unknown = 'pending';
  await cluster.client((client) => {
    act(client).then(
      (value) => (result = value ?? 'done'),
      (error: ClientError) => (result = `${error.outcome} ${error.kind} ${error.code}`),
    );
  });
  await cluster.runFor(70_000);
  return result;
}
