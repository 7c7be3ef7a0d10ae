import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { captured } from '../../cli/captured.ts';
import { writePackage } from '../../node-runtime/stage.ts';

export const client = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer();
await producer.connect();
const send = (topic, value, key) => producer.send({ topic, messages: [{ key, value }] });`;

export const server = `import express from 'express';
const app = express().use(express.json());`;

export const consumer = (each: string, topic = 'carts'): string => `{
const consumer = kafka.consumer({ groupId: 'of-${topic}' });
await consumer.connect();
await consumer.subscribe({ topics: ['${topic}'], fromBeginning: true });
await consumer.run({ async eachMessage({ message }) { ${each} } }); }`;

/** Runs `init` on a project whose start script runs `source`. `run` runs its scenario without faults. */
export async function initOf(
  source: string,
  files: Record<string, string> = {},
  samples: string[] = [],
  flagsIn = (_project: string): string[] => [],
) {
  const manifest = { name: 'shop', scripts: { start: 'node main.mjs' } };
  const project = writePackage({
    'package.json': JSON.stringify(manifest),
    'main.mjs': source,
    ...files,
  });
  symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), join(project, 'node_modules'));
  const { stdout, code } = await captured(
    'init',
    project,
    ...samples.flatMap((one) => ['--sample', join(project, one)]),
    ...flagsIn(project),
  );
  const file = join(project, 'scenarios/shop.ts');
  const written = readFileSync(file, 'utf8');
  const run = async () => {
    const calm = 'faults: {}, phases: { chaosMs: 10_000, calmMs: 0 } });\n';
    writeFileSync(file, written.replace(/\}\);\n$/, calm));
    const reports = join(project, 'reports');
    const flags = '--runs 1 -j 1 --no-shrink --keep none --reporter verbose'.split(' ');
    const ended = await captured('run', file, ...flags, '--output-dir', reports);
    return { code: ended.code, output: ended.stdout + ended.stderr + written };
  };
  return { project, stdout, code, written, run };
}
