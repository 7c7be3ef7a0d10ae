/** The settings that src/live/security reads. */
import { table } from './markdown.ts';

export const securitySettings = (): string[] => [
  '## Security settings',
  table(
    ['setting', 'meaning'],
    [
      [
        '`ordeal.users`',
        '`name:password` pairs for SCRAM and PLAIN, in place of `kafka-storage.sh --add-scram`. An admin client can change these passwords but cannot delete the users.',
      ],
      ['`sasl.enabled.mechanisms`', 'By default PLAIN and both SCRAM mechanisms.'],
      [
        '`listener.name.<name>.plain.sasl.jaas.config`',
        'Its `user_<name>="<password>"` options are PLAIN users of that listener. JAAS files are not read.',
      ],
      ['`connections.max.reauth.ms`', "The lifetime of a session. A token's expiry also ends it."],
      [
        '`sasl.oauthbearer.jwks.endpoint.url`',
        'An `http`, `https` or `file` URL of signing keys. **Without it, any unsigned token is accepted**, as in Kafka.',
      ],
      [
        '`sasl.oauthbearer.expected.issuer`, `.expected.audience`, `.sub.claim.name`, `.clock.skew.seconds`',
        "Checks of a token's claims.",
      ],
      [
        '`ssl.keystore.location`, `.password`, `ssl.key.password`',
        'A PEM file with key and certificate chain, or a PKCS #12 file. `ssl.keystore.key` and `ssl.keystore.certificate.chain` take PEM text. JKS is not supported.',
      ],
      [
        '`ssl.client.auth`, `ssl.truststore.location`',
        'Mutual TLS, with the CA certificates in PEM. `ssl.truststore.certificates` takes the text.',
      ],
      ['`ssl.principal.mapping.rules`', "The user name for a certificate's subject."],
      [
        '`authorizer.class.name`, `super.users`, `allow.everyone.if.no.acl.found`',
        'The standard authorizer.',
      ],
      [
        '`quota.window.num`, `quota.window.size.seconds`',
        'The window over which quotas are measured.',
      ],
      [
        '`ordeal.node.secret`',
        'The secret with which nodes in separate data directories authenticate to each other.',
      ],
    ],
  ),
  'The `ssl.*` and `sasl.*` settings accept the prefix `listener.name.<name>.`. The `*_FILENAME` and `*_CREDENTIALS` variables of the `apache/kafka` image work too. Any other security setting is refused or gets a warning, and none can be changed while the cluster runs.',
];
