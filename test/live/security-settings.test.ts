import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseRules } from '../../src/live/security/principal-rules.ts';
import { configure } from '../../src/live/settings/configure.ts';
import { GivenSettings, settingsOfFlags } from '../../src/live/settings/given.ts';

const fixture = (name: string): string => join(import.meta.dirname, '../fixtures/tls', name);
const sasl = ['listeners=SASL_PLAINTEXT://:9092', 'ordeal.users=alice:hunter2'];
const ssl = ['listeners=SSL://:9092', `ssl.keystore.location=${fixture('broker.pem')}`];

function read(...flags: string[]) {
  const given = new GivenSettings(settingsOfFlags(flags));
  const { security } = configure(given, [1], { port: 9092, emptyHost: '127.0.0.1' }).layout;
  return { ...security, warnings: given.warnings };
}

it('keeps no password, and protects a plain controller listener', () => {
  const security = read(...sasl, 'listener.security.protocol.map=CONTROLLER:PLAINTEXT');
  expect(JSON.stringify(security)).not.toContain('hunter2');
  expect(security).toMatchObject({
    needsSecret: true,
    warnings: [],
    listeners: [{ sasl: {} }, { name: 'CONTROLLER', sasl: {} }],
  });
  expect(read(...ssl)).toMatchObject({ needsSecret: false });
});

it('reads a keystore in PKCS #12, and PEM without its line breaks', () => {
  const p12 = [
    `ssl.keystore.location=${fixture('broker.p12')}`,
    'ssl.keystore.password=store-password',
  ];
  expect(read(...ssl, ...p12).listeners[0].tls.pfx).toBeDefined();
  const flat = readFileSync(fixture('broker.pem'), 'utf8').replaceAll('\n', ' ');
  expect(read(ssl[0], `ssl.keystore.key=${flat}`).listeners[0].tls).toEqual(
    read(...ssl).listeners[0].tls,
  );
});

it.each([
  [['ssl.client.auth=required'], 'ssl.client.auth has no effect with these listeners'],
  [[...sasl, 'sasl.enabled.mechanisms=OAUTHBEARER'], 'accepts unsigned tokens for any user'],
  [[...sasl, 'sasl.enabled.mechanisms=PLAIN,GSSAPI'], 'only these mechanisms are supported'],
  [[sasl[0]], 'has no configured users'],
])('%j gets a warning', (flags, warning) => {
  expect(read(...flags).warnings.join()).toContain(warning);
});

it.each([
  [[ssl[0]], 'ssl.keystore.location: listener SSL needs a private key and a certificate'],
  [
    [...ssl, 'ssl.keystore.location=/no/such/file'],
    'ssl.keystore.location: expected a readable file',
  ],
  [
    [...ssl, `ssl.keystore.location=${fixture('broker.p12')}`, 'ssl.keystore.password=hunter2'],
    'check the password',
  ],
  [[...ssl, 'ssl.client.auth=required'], 'ssl.truststore.location: client authentication needs'],
  [[...ssl, 'ssl.principal.mapping.rules=RULE:(/x/'], 'ssl.principal.mapping.rules: expected'],
  [[...sasl, 'ordeal.users=hunter2'], 'ordeal.users: entry 1 is not of the form name:password'],
  [['authorizer.class.name=my.Authorizer'], 'authorizer.class.name: expected'],
  [
    [...sasl, 'controller.quorum.voters=1@a:9093,2@b:9093'],
    'ordeal.node.secret: nodes that start separately',
  ],
])('%j is an error without the secret', (flags, problem) => {
  expect(() => read(...flags)).toThrow(problem);
  expect(() => read(...flags)).not.toThrow('hunter2');
});

it('maps a subject by the first rule that matches', () => {
  const map = parseRules('RULE:^CN=(.*?),OU=(.*)$/$1@$2/U, RULE:CN=a\\/b/slash/');
  expect(['CN=x,OU=y', 'CN=a/b', 'O=z'].map(map)).toEqual(['X@Y', 'slash', null]);
});
