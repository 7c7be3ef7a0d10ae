// Responds with the names of its variables.
import { createServer } from 'node:http';
import { connect } from 'node:net';

if (process.env.PEER) connect(9092, process.env.PEER).on('error', () => {});
createServer((_, response) => response.end(Object.keys(process.env).join())).listen(3000);
