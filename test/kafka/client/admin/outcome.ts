import type { Admin } from '../../../../src/kafka/client/admin/admin.ts';
import type { ClientError } from '../../../../src/kafka/client/errors.ts';
import type { FakeCluster } from '../fake-cluster.ts';

/** Lets the admin do something; says what came of it. */
export async function outcome(
  cluster: FakeCluster,
  act: (admin: Admin) => Promise<unknown>,
): Promise<unknown> {
  let result: unknown = 'pending';
  await cluster.client((client) => {
    act(client.admin()).then(
      (value) => (result = value ?? 'done'),
      (error: ClientError) => (result = `${error.outcome} ${error.kind} ${error.code}`),
    );
  });
  await cluster.runFor(70_000);
  return result;
}
