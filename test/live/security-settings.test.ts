import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseRules } from '../../src/live/security/principal-rules.ts';
import { configure } from '../../src/live/settings/configure.ts';
import { GivenSettings, settingsOfFlags } from '../../src/live/settings/given.ts';

const fixture = (name: string): string => join(import.meta.dirname, '../fixtures/tls', name);
const sasl = ['listeners=SASL_PLAINTEXT://:9092', 'ordeal.users=alice:hunter2'];
const ssl = ['listeners=SSL://:9092', `ssl.keystore.location=${fixture('broker.pem')}`];
const oauth = ['sasl.enabled.mechanisms=OAUTHBEARER'];
const keys = 'sasl.oauthbearer.jwks.endpoint.url=file:///keys.json';
const validator =
  'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';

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
  [['ssl.client.auth=none'], 'ssl.client.auth has no effect with these listeners'],
  [[...sasl, ...oauth, `listener.name.sasl_plaintext.${keys}`], 'CONTROLLER accepts no tokens'],
  [
    ['listener.security.protocol.map=OTHER:SSL', 'listener.name.other.ssl.client.auth=required'],
    'has no effect with these listeners',
  ],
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
  [['ssl.client.auth=required'], 'ssl.client.auth: no listener has TLS'],
  [['ordeal.users=a:hunter2'], 'ordeal.users: no listener has SASL'],
  [[...sasl, 'listener.name.sasl_plaintext.ssl.client.auth=required'], 'does not have TLS'],
  [['listener.name.plaintext.plain.sasl.jaas.config=hunter2'], 'PLAINTEXT does not have SASL'],
  [[...ssl, 'listener.name.SSL.ssl.client.auth=required'], 'it names no listener: use one of ssl'],
  [['allow.everyone.if.no.acl.found=false'], 'set authorizer.class.name'],
  [[...sasl, 'principal.builder.class=my.Builder'], 'principal.builder.class: Java classes'],
  [[...sasl, 'sasl.server.callback.handler.class=my.Ldap'], 'handler.class: Java classes'],
  [[...sasl, ...oauth, keys, 'sasl.server.callback.handler.class=my.Own'], 'Java classes'],
  [[...sasl, ...oauth, `sasl.server.callback.handler.class=${validator}`], 'unsigned tokens'],
  [[...sasl, ...oauth, `listener.name.controller.${keys}`], 'SASL_PLAINTEXT accepts unsigned'],
  [[...ssl, 'ssl.enabled.protocols=TLSv1.3'], 'TLSv1.2 cannot be disabled'],
  [[...ssl, 'ssl.cipher.suites=TLS_AES_256_GCM_SHA384'], 'cannot be restricted'],
  [[...sasl, `ordeal.users=a:\${env:hunter2}`], 'config providers are not resolved'],
  [
    ['process.roles=controller', 'controller.quorum.voters=1@a:9093', 'ordeal.users=a:hunter2'],
    'ordeal.node.secret: nodes that start separately',
  ],
])('%j is an error without the secret', (flags, problem) => {
  expect(() => read(...flags)).toThrow(problem);
  expect(() => read(...flags)).not.toThrow('hunter2');
});

it('finds no PLAIN user in a comment or in the value of another option', () => {
  const module = 'Plain required /* user_a="x" */ note="a user_b=x" user_c="//" // user_d="x"';
  const { plainUsers } = read(...sasl, `sasl.jaas.config=${module}`).listeners[0].sasl;
  expect(plainUsers.map(({ name }) => name)).toEqual(['c']);
});

it('maps a subject by the first rule that matches', () => {
  const map = parseRules('RULE:^CN=(.*?),OU=(.*)$/$1@$2/U, RULE:CN=a\\/b/slash/');
  expect(['CN=x,OU=y', 'CN=a/b', 'O=z'].map(map)).toEqual(['X@Y', 'slash', null]);
});
