import { shutDown, shutDownWords } from '../controls/shut-down.ts';
import { baseKind } from '../kind.ts';

export const restart = baseKind({
  name: 'restart',
  description: 'shuts the process down cleanly (SIGTERM), and starts it again when the fault ends',
  story: '% is|are shut down cleanly for ~',
  harm: 'ends-process',
  onClients: true,
  unseats: true,
  fields: {},
  inject: ({ machine, context }) => shutDown(machine, context),
  messages: shutDownWords,
});
