/** Writes the average of each sensor when a window closes. */
import { StreamsBuilder, TimeWindows } from 'ordeal/streams';
import { run } from './run.mjs';

const builder = new StreamsBuilder();
builder
  .stream('readings', { timestamp: (reading) => reading.at })
  .groupByKey()
  .windowedBy(TimeWindows.ofSizeAndGrace(5_000, 1_000))
  .emitStrategy('on-window-close')
  .average((reading) => reading.degrees)
  .toStream()
  .to('averages');
await run('average', builder);
