// The service that `ordeal doctor` simulates.
import { createServer } from 'node:http';

createServer((_, response) => response.end()).listen(8080);
