/** A client of the mail server in examples/own-dependency. */
import { connect } from 'node:net';

export async function write(order) {
  const socket = connect(Number(process.env.MAIL_PORT), process.env.MAIL_HOST);
  socket.setTimeout(10_000, () => socket.destroy(new Error('The mail server timed out')));
  socket.write(`${JSON.stringify(order)}\n`);
  let reply = '';
  for await (const chunk of socket) {
    reply += chunk;
    if (reply.endsWith('\n')) break;
  }
  if (reply !== 'OK\n') throw new Error(`The mail server replied "${reply}"`);
}
