/** How `init` recognizes it in a project. */
import type { DependencySigns } from '../../services/signs.ts';
import { mongodb } from './mongodb.ts';
import { port } from './options.ts';

export const mongodbSigns: DependencySigns = {
  kind: 'mongodb',
  machine: 'mongo',
  port,
  images: /(^|\/)(mongo(db)?|example-mongodb|mongodb-(community-server|atlas-local))$/,
  clients: /data-mongodb|mongodb-driver|pymongo|\bmotor\b|mongoengine|\bbeanie\b|mongo-driver/,
  packages: [
    'mongodb',
    'mongoose',
    '@nestjs/mongoose',
    '@typegoose/typegoose',
    '@fastify/mongodb',
    '@mikro-orm/mongodb',
  ],
  variables: /MONGO/,
  isDatabase: true,
  schemes: ['mongodb', 'mongodb+srv'],
  initScripts: /\.js$/,
  // The operation is OP_QUERY or OP_MSG.
  speaks: (bytes) => bytes.length >= 16 && [2004, 2013].includes(bytes.readInt32LE(12)),
  declare: mongodb,
  serverOf({ env, option }) {
    const value = (name: string): string | undefined =>
      env[`MONGO_INITDB_${name}`] || env[`MONGODB_INITDB_${name}`] || env[`MONGODB_${name}`];
    const database = value('DATABASE');
    const account =
      value('ROOT_PASSWORD') || !value('PASSWORD')
        ? { user: value('ROOT_USERNAME') || value('ROOT_USER'), password: value('ROOT_PASSWORD') }
        : { user: value('USERNAME'), password: value('PASSWORD'), authSource: database };
    // It is not durable: by default, it acknowledges a write before the journal has it.
    return { port: option('port') || value('PORT_NUMBER'), login: { ...account, database } };
  },
};
