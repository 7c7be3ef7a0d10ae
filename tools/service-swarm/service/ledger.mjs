/** A second service, which accepts every call. */
import { createServer } from 'node:http';

createServer((request, response) => {
  request.resume().on('end', () => response.writeHead(201).end());
}).listen(3000);
