// The keys were made for this program, and protect nothing.
const crypto = require('node:crypto');

const keyOf = (name) =>
  crypto.createPrivateKey({ key: require(`./keys/${name}.json`), format: 'jwk' });
const [rsa, p256, p521] = ['rsa', 'p256', 'p521'].map(keyOf);
const { RSA_PKCS1_PSS_PADDING: pss, RSA_PKCS1_PADDING: pkcs1 } = crypto.constants;
const data = Buffer.from('order');
// Random bytes differ between runs of Node, so they go to standard error. The digests cover it.
const show = (bytes) => console.error(bytes.toString('hex'));

for (const options of [
  { key: rsa },
  { key: rsa, padding: pss, saltLength: 32 },
  { key: p256 },
  { key: p521, dsaEncoding: 'ieee-p1363' },
]) {
  const once = crypto.sign('sha512', data, options);
  const streamed = crypto.createSign('RSA-SHA512').update('or').update('der').sign(options);
  const check = { ...options, key: crypto.createPublicKey(options.key) };
  console.log([once, streamed].map((one) => crypto.verify('sha512', data, check, one)).join());
  console.log(once.equals(streamed), crypto.verify('sha512', Buffer.from('other'), check, once));
  show(once);
}
console.log(crypto.createSign('RSA-SHA1-2').update(data).sign(rsa).length);
const pem = p256.export({ format: 'pem', type: 'pkcs8' });
console.log(
  crypto.verify(
    'sha384',
    data,
    crypto.createPublicKey(p256),
    crypto.createSign('sha384').update(data).sign(pem),
  ),
);

for (const options of [
  { key: rsa },
  { key: rsa, oaepHash: 'sha256', oaepLabel: Buffer.from('l') },
]) {
  const sealed = crypto.publicEncrypt(options, data);
  console.log(`${crypto.privateDecrypt(options, sealed)}`);
  show(sealed);
}
// Only Node can decrypt this padding, so the program does it itself.
const numberOf = (bytes) => BigInt(`0x${bytes.toString('hex')}`);
const [d, n] = ['d', 'n'].map((name) =>
  numberOf(Buffer.from(require('./keys/rsa.json')[name], 'base64url')),
);
const base = numberOf(crypto.publicEncrypt({ key: rsa, padding: pkcs1 }, data));
const plain = [...d.toString(2)].reduce(
  (result, bit) => (result * result * (bit === '1' ? base : 1n)) % n,
  1n,
);
const padded = Buffer.from(plain.toString(16).padStart(256, '0'), 'hex');
console.log(padded[1], `${padded.subarray(padded.indexOf(0, 1) + 1)}`);

const [alice, bob] = [crypto.createECDH('prime256v1'), crypto.createECDH('prime256v1')];
const keys = [alice.generateKeys(), bob.generateKeys()];
console.log(alice.computeSecret(keys[1]).equals(bob.computeSecret(keys[0])));
show(keys[0]);

const id = crypto.randomUUIDv7();
const ageMs = Date.now() - Number.parseInt(id.replace('-', '').slice(0, 12), 16);
console.log(
  /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(id),
  ageMs >= 0 && ageMs < 5000,
);
console.error(id);

crypto.sign('sha256', data, p256, (_, signature) => {
  crypto.verify('sha256', data, crypto.createPublicKey(p256), signature, console.log);
});
