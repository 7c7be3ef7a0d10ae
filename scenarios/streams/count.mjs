/** Counts the views of each page. The input is keyed by user. */
import { StreamsBuilder } from 'ordeal/streams';
import { run } from './run.mjs';

const builder = new StreamsBuilder();
builder
  .stream('views')
  .groupBy((_user, view) => view.page)
  .count()
  .toStream()
  .to('counts');
await run('count', builder);
