import { linksOf } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { baseKind } from '../kind.ts';

export const clog = baseKind({
  name: 'clog',
  description: 'all traffic to and from the target is held, and delivered when the fault ends',
  story: 'traffic to and from % is held for ~',
  harm: 'nothing',
  onClients: true,
  fields: {},
  inject: ({ machine: { name }, context }) => obstruct(linksOf(name, context), 'clog', context),
  messages: obstructionWords,
});
