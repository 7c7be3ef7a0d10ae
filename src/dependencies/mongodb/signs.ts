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
};
