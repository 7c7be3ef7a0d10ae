/** Changes ACLs while a client runs. The addon has no call for that, so these are raw requests. */
const net = require('node:net');
const { brokers, sleep } = require('../kit.cjs');

const resources = { topic: 2, group: 3, transactionalId: 5 };
const operations = { all: 2, read: 3, write: 4 };
const [createAcls, deleteAcls, literal, denied, allowed] = [30, 31, 3, 2, 3];

const text = (value) => [0, value.length, ...Buffer.from(value)];
const sized = (bytes) => Buffer.from([0, 0, bytes.length >> 8, bytes.length & 255, ...bytes]);

/** In version 1, an ACL to create and a filter to delete by have the same fields. */
async function request(api, resource, name, operation, permission) {
  const header = [0, api, 0, 1, 0, 0, 0, 1, ...text('acls')];
  const subject = [resources[resource], ...text(name), literal, ...text('User:*'), ...text('*')];
  const [host, port] = brokers.split(',')[0].split(':');
  const socket = net.connect(Number(port), host);
  socket.write(sized([...header, 0, 0, 0, 1, ...subject, operations[operation], permission]));
  const response = await new Promise((resolve) => socket.once('data', resolve));
  socket.destroy();
  if (response.readInt16BE(16) !== 0) throw new Error(`ACL error ${response.readInt16BE(16)}`);
}

/** Denies one operation. Returns a function that allows it again. */
exports.deny = async (operation, resource, name) => {
  await request(createAcls, resource, name, 'all', allowed);
  await request(createAcls, resource, name, operation, denied);
  await sleep(1000);
  return async () => {
    await request(deleteAcls, resource, name, operation, denied);
    await sleep(1000);
  };
};
