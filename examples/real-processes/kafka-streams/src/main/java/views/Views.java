package views;

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts the views of each page in RocksDB. With BUG=1, a crash can count a view twice. */
public class Views {
  public static void main(String[] args) {
    var hasBug = "1".equals(System.getenv("BUG"));
    var config = new Properties();
    config.put("application.id", "views");
    config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    config.put("processing.guarantee", hasBug ? "at_least_once" : "exactly_once_v2");
    config.put("commit.interval.ms", 1000);
    config.put("replication.factor", 3);
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("consumer.heartbeat.interval.ms", 1000);
    config.put("consumer.session.timeout.ms", 6000);

    var builder = new StreamsBuilder();
    builder.<String, String>stream("views")
        .groupByKey()
        .count(Materialized.as("counts"))
        .toStream()
        .mapValues(count -> count.toString())
        .to("counts");

    var streams = new KafkaStreams(builder.build(), config);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
