/** The statements that change a table. One that matched no row has still done its part. */

import type { ServiceContext } from '../../services/context.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import { effectOf } from './effect.ts';
import type { SqlEvent } from './events.ts';
import { changesRows, isWrite, tellStatement } from './sql-steps.ts';

export interface SqlWrite {
  readonly origin: SqlEvent;
  readonly to: string;
  readonly text: string;
  readonly isDone: boolean;
  tell(story: Story): StoryStep;
}

export function sqlWrites({ effects }: ServiceContext): SqlWrite[] {
  const events = effects.of<SqlEvent>('sql');
  const keyOf = ({ database, transaction }: SqlEvent): string => `${database} ${transaction}`;
  const commits = new Map(
    events.filter(({ step }) => step === 'commit').map((one) => [keyOf(one), one]),
  );
  return events
    .filter(({ result }) => changesRows.test(result ?? ''))
    .map((origin) => {
      const commit = commits.get(keyOf(origin));
      const [verb, table] = effectOf(origin.text)?.operation.split(' ') ?? [];
      return {
        origin,
        to: table === undefined ? `${origin.database} ${verb}` : `table ${table}`,
        text: [origin.text, ...origin.parameters].join(' '),
        isDone: !isWrite(origin) || (commit !== undefined && !commit.isLost),
        tell: (story) => tellStatement(story, origin, isWrite(origin) && commit === undefined),
      };
    });
}
