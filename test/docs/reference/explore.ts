import { actions } from '../../../src/services/faults/actions.ts';
import { glossary, type Parts } from './markdown.ts';

export const exploreParts = (): Parts => ({
  actions: glossary('action', [
    ...Object.entries(actions).map(([name, { description }]) => [name, description]),
    [
      'server-fault',
      'An ordinary fault. At a produce, up to three brokers are isolated in turn, each until another leader is elected. At a SQL write, the database loses power.',
    ],
  ]),
});
