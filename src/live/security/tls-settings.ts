/** Reads the key and certificates of a TLS listener, from PEM or a PKCS #12 keystore. */
import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import type { TlsOptions } from '../../host/network.ts';
import { contextOptions } from '../../real/tls.ts';
import { listOf, type Scoped } from './scoped.ts';

/** Where the apache/kafka image looks for `*.filename` and `*.credentials`. */
const secretsFolder = '/etc/kafka/secrets';
const mostBytes = 4 * 1024 * 1024;
const jksMagic = 'feedfeed';
const keystore = 'ssl.keystore.location';

/** Throws a SettingError. */
export function readTls(scoped: Scoped, hasSasl: boolean): TlsOptions {
  // The content of a store shows its type.
  for (const name of ['ssl.keystore.type', 'ssl.truststore.type']) scoped.text(name);
  checkFixedSettings(scoped);
  const clientAuth = readClientAuth(scoped, hasSasl);
  const passwords = ['ssl.key', 'ssl.keystore'].map(
    (name) =>
      scoped.text(`${name}.password`) ??
      fileOf(scoped, `${name}.credentials`, secretsFolder)?.toString().trim(),
  );
  const identity = readIdentity(scoped);
  const passphrase =
    identity.pfx === undefined ? (passwords[0] ?? passwords[1]) : (passwords[1] ?? passwords[0]);
  const tls: TlsOptions = {
    ...identity,
    clientAuth,
    ...(passphrase && { passphrase }),
    ...(clientAuth !== 'none' && { ca: readAuthorities(scoped) }),
  };
  try {
    createSecureContext(contextOptions(tls));
  } catch (error) {
    const remedy = 'check the password, and that the key belongs to the certificate';
    throw scoped.error(keystore, `it cannot be loaded (${(error as Error).message}): ${remedy}`);
  }
  return tls;
}

/** A listener offers TLS 1.2 and 1.3 with the runtime's cipher suites, and cannot offer less. */
function checkFixedSettings(scoped: Scoped): void {
  scoped.checkClass('ssl.engine.factory.class', 'DefaultSslEngineFactory');
  if (listOf(scoped, 'ssl.enabled.protocols')?.includes('TLSv1.2') === false) {
    throw scoped.error('ssl.enabled.protocols', 'TLSv1.2 cannot be disabled: add it to the list');
  }
  if (scoped.text('ssl.cipher.suites') !== undefined) {
    throw scoped.error('ssl.cipher.suites', 'cipher suites cannot be restricted: remove it');
  }
}

/** As in Kafka, a SASL_SSL listener ignores the setting without its prefix. */
function readClientAuth(scoped: Scoped, hasSasl: boolean): TlsOptions['clientAuth'] {
  const name = 'ssl.client.auth';
  const text = scoped.text(name)?.toLowerCase() ?? 'none';
  if (text !== 'none' && text !== 'requested' && text !== 'required') {
    throw scoped.error(name, 'expected none, requested or required');
  }
  if (!hasSasl || text === 'none' || scoped.nameOf(name) !== name) return text;
  const own = scoped.ownName(name);
  scoped.warn(name, `${name} does not apply to the SASL listener ${scoped.listener}: set ${own}`);
  return 'none';
}

function readIdentity(scoped: Scoped): Pick<TlsOptions, 'key' | 'cert' | 'pfx'> {
  const inline = ['ssl.keystore.key', 'ssl.keystore.certificate.chain'].map(
    (name) => scoped.text(name) ?? '',
  );
  const store = fileOf(scoped, keystore) ?? fileOf(scoped, 'ssl.keystore.filename', secretsFolder);
  const text = store?.toString('latin1') ?? inline.join('\n');
  if (store !== undefined && !text.includes('-----BEGIN')) {
    if (store.toString('hex', 0, 4) !== jksMagic) return { pfx: store.toString('base64') };
    throw scoped.error(
      keystore,
      'JKS is not supported: convert it with keytool -importkeystore -deststoretype pkcs12',
    );
  }
  const [key, cert] = [pemBlocks(text, 'PRIVATE KEY'), pemBlocks(text, 'CERTIFICATE')];
  if (key !== '' && cert !== '') return { key, cert };
  throw scoped.error(
    keystore,
    `listener ${scoped.listener} needs a private key and a certificate: give a PEM or PKCS #12 file with both`,
  );
}

function readAuthorities(scoped: Scoped): string {
  const name = 'ssl.truststore.location';
  const store = fileOf(scoped, name) ?? fileOf(scoped, 'ssl.truststore.filename', secretsFolder);
  const ca = pemBlocks(
    store?.toString('latin1') ?? scoped.text('ssl.truststore.certificates') ?? '',
    'CERTIFICATE',
  );
  try {
    new X509Certificate(ca);
    return ca;
  } catch {
    throw scoped.error(
      name,
      'client authentication needs the CA certificates in PEM: export them with keytool -list -rfc',
    );
  }
}

/** The blocks of one type. Their line breaks are restored, because a properties file drops them. */
function pemBlocks(text: string, type: string): string {
  const blocks = [...text.matchAll(/-----BEGIN ([A-Z ]{1,40})-----([\w+/=\s]+)-----END/g)];
  return blocks
    .filter(([, label]) => label!.endsWith(type))
    .map(
      ([, label, body]) =>
        `-----BEGIN ${label}-----\n${body!.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`,
    )
    .join('');
}

function fileOf(scoped: Scoped, name: string, folder = ''): Buffer | undefined {
  const given = scoped.text(name);
  if (given === undefined) return undefined;
  try {
    const path = join(folder, given);
    const stats = statSync(path);
    if (stats.isFile() && stats.size <= mostBytes) return readFileSync(path);
  } catch {}
  throw scoped.error(
    name,
    `expected a readable file of at most 4 MiB${folder && ` in ${folder}`}: check the path`,
  );
}
