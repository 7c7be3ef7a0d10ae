/** Sends a welcome mail for each sign-up. With RESPOND_FIRST set, it has a bug. */
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const { MAIL_HOST, MAIL_PORT, RESPOND_FIRST } = process.env;

function sendMail(line) {
  return new Promise((resolve) => {
    const socket = connect(Number(MAIL_PORT), MAIL_HOST);
    let reply = '';
    socket.setTimeout(2_000, () => socket.destroy());
    socket.on('error', () => {});
    socket.on('close', () => resolve(reply === 'OK\n'));
    socket.on('data', (chunk) => {
      reply += chunk;
      if (reply.endsWith('\n')) socket.destroy();
    });
    socket.write(`${line}\n`);
  });
}

createServer(async (request, response) => {
  const body = await text(request);
  if (RESPOND_FIRST) response.writeHead(202).end();
  const isSent = await sendMail(body);
  if (!RESPOND_FIRST) response.writeHead(isSent ? 201 : 503).end();
}).listen(3000);
