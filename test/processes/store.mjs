/** Appends each POST to a file that must exist, and responds with the file to a GET. */
import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [port, file] = process.argv.slice(2);
statSync(file);
createServer(async (request, response) => {
  if (request.method === 'POST') appendFileSync(file, `${await text(request)}\n`);
  response.end(request.method === 'GET' ? readFileSync(file) : '');
}).listen(port, '127.0.0.1');
