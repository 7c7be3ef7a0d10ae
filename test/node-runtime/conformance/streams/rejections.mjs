import { EventEmitter, once } from 'node:events';
import http from 'node:http';
import { PassThrough } from 'node:stream';
import { body, show } from '../http/fixtures/kit.mjs';

const fail = () => Promise.reject(new Error('failed'));
for (const Class of [EventEmitter, PassThrough]) {
  const emitter = new Class({ captureRejections: true }).once('job', fail);
  emitter.emit('job');
  console.log((await once(emitter, 'error'))[0].message, emitter.destroyed, emitter.emit('job'));
}
EventEmitter.captureRejections = true;
await show('server', fail, (to) => body(http.get(to)));
