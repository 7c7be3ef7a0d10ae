import { createServer } from 'node:http';

createServer((request, response) => {
  response.writeHead(request.url.endsWith('refuse') ? 409 : 201).end();
}).listen(4000);
