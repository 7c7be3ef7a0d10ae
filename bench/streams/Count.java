import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** Arguments: broker, input topic, output topic, state directory. */
public class Count {
  public static void main(String[] args) {
    var builder = new StreamsBuilder();
    builder.stream(args[1], Consumed.with(Serdes.String(), Serdes.ByteArray()))
        .groupByKey().count().toStream().to(args[2]);
    var config = new Properties();
    config.put("application.id", args[2]);
    config.put("bootstrap.servers", args[0]);
    config.put("state.dir", args[3]);
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("replication.factor", "3");
    new KafkaStreams(builder.build(), config).start();
  }
}
