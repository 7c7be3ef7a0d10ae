/** The same count as Count.java, with the same arguments. */
import { KafkaStreams, Serdes, StreamsBuilder } from 'ordeal/streams';

const [broker, input, output, stateDir] = process.argv.slice(2);
const builder = new StreamsBuilder();
builder
  .stream(input, { value: Serdes.bytes })
  .groupByKey()
  .count()
  .toStream()
  .to(output, { value: Serdes.long });
await new KafkaStreams(builder.build(), {
  applicationId: output,
  brokers: [broker],
  stateDir,
  processingGuarantee: 'exactly_once_v2',
}).run();
