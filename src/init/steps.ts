/** The commands that `init` prints as next steps. */

import { shellWord } from '../base/shell-word.ts';
import { commandFor } from '../services/commands/advice.ts';
import { commandWords, runtime } from '../sweep/self.ts';

export const ordeal = commandWords[runtime].join(' ');

export const initWith = (...words: string[]): string =>
  `${ordeal} init ${words.map(shellWord).join(' ')}`;

export const asRealProcess = (entry: string, root: string): string =>
  initWith('--command', commandFor(entry, root).map(shellWord).join(' '));

export const captureRecords = (topic: string): string =>
  `Give it real records: kcat -C -b "$BROKERS" -t ${shellWord(topic)} -c 20 -e -J > sample.jsonl && ${initWith('--sample', 'sample.jsonl')}`;

export const captureRequest = `Save a request that it accepts as sample.har, and run: ${initWith('--sample', 'sample.har')}`;

export const addToken = "Add a test token to its load: headers: { authorization: 'Bearer TOKEN' },";
