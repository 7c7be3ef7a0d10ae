import { basename } from 'node:path';
import { Kafka } from 'npm:kafkajs@2';
import { isMain } from '@/greeting.ts';
import { greeting } from 'greeting';
import mapped from 'kafka';
import errors from 'kafka/src/errors.js';
import { scoped } from './scoped/user.ts';

console.log(greeting, scoped, import.meta.main, isMain, basename(Deno.mainModule), Deno.args);
console.log(mapped.Kafka === Kafka, typeof errors.KafkaJSError, basename(Deno.cwd()));
console.log(
  typeof Bun,
  self === globalThis,
  'Deno' in globalThis,
  navigator.userAgent.split('/')[0],
);
Deno.env.set('REGION', 'north');
console.log(Deno.env.get('REGION'), process.env.REGION, Deno.env.has('toString'));
Deno.env.delete('REGION');
console.log(Deno.env.get('REGION'), 'REGION' in Deno.env.toObject());
Deno.stdout.writeSync(new TextEncoder().encode('written\n'));
Deno.unrefTimer(setInterval(() => console.log('never'), 50_000));

addEventListener('unload', () => console.log('unload'));
addEventListener('unhandledrejection', (event) => {
  console.log('rejected:', event.reason.message);
  event.preventDefault();
});
Promise.reject(new Error('ignored'));
await new Promise((resolve) => setTimeout(resolve, 5));

Deno.addSignalListener('SIGTERM', () => {
  console.log('SIGTERM');
  Deno.exitCode = 3;
  Deno.exit();
});
setTimeout(() => console.log('not reached'), 30_000);
Deno.kill(Deno.pid, 'SIGTERM');
