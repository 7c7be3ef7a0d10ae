/** `ordeal/mongodb`: a real MongoDB server in lock-step, as a machine of a scenario. */

import { mongodb as declared } from './dependencies/mongodb/mongodb.ts';
import type { MongodbOptions } from './dependencies/mongodb/options.ts';
import type { DependencyMachine } from './kafka-services/context.ts';

export type { MongodbOptions, MongoInvariant } from './dependencies/mongodb/options.ts';
export type { DependencyMachine } from './kafka-services/context.ts';

/**
 * A MongoDB server for the `machines` of a scenario. It needs the program `mongod`. Services get
 * its address in `MONGO_URL` and `MONGODB_URI`. Throws InvalidInputError.
 */
export const mongodb: (options?: MongodbOptions) => DependencyMachine = declared;
