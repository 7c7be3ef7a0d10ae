/** A service whose client commits with a version that Kafka 4 removed. */
import { expect, it } from 'vitest';
import { offsetCommitApi } from '../../src/kafka/protocol/apis/08-offset-commit.ts';
import { apiVersionsApi } from '../../src/kafka/protocol/apis/18-api-versions.ts';
import { openChannel } from '../../src/kafka/rpc/channel.ts';
import { base, billing, paid, passes, run } from './kit.ts';

/** It sends one request before each record, and exits if the connection is closed. */
const sending = (api, version: number, body) =>
  billing(
    (_, { host }) =>
      new Promise((resolve) => {
        const options = { clientId: 'old', connectTimeoutUs: 1_000_000 };
        const channel = openChannel(host, { host: 'b1', port: 9092 }, options);
        channel.send(api, version, body, 1_000_000, (_, failure) => {
          channel.close();
          if (failure === 'disconnected') host.exit(1, 'the broker closed the connection');
          resolve(false);
        });
      }),
  );

const oldCommit = sending(offsetCommitApi, 1, { groupId: 'other', topics: [] });

it('is not blamed for the refusal, and the verdict names the version and its remedy', async () => {
  const { verdict, reason, warnings } = await run(oldCommit, { expect: paid() });
  const message =
    'billing sent OffsetCommit v1, and the brokers serve only v2 to v10: upgrade the client. If ' +
    'your cluster runs Kafka 3, add cluster: { settings: { serveKafka3Versions: true } }';
  expect(verdict).toBe('inconclusive');
  expect(reason).toContain(message);
  expect(warnings).toContainEqual(
    expect.objectContaining({ rule: 'version-refused', subject: 'billing', message }),
  );
});

it('passes with that remedy', async () => {
  const cluster = { settings: { ...base.cluster.settings, serveKafka3Versions: true } };
  expect(await run(oldCommit, { cluster, expect: paid() })).toMatchObject({
    ...passes,
    warned: [],
  });
});

it('may ask for a version of ApiVersions that is not served', async () => {
  const request = { ...apiVersionsApi.request, maxVersion: 99, compiled: [] };
  const response = { ...apiVersionsApi.response, maxVersion: 99, compiled: [] };
  const names = { clientSoftwareName: 'a', clientSoftwareVersion: '1' };
  const newer = sending({ ...apiVersionsApi, request, response }, 99, names);
  expect(await run(newer, { expect: paid() })).toMatchObject({ ...passes, warned: [] });
});
