import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** Acknowledges implicitly: each poll accepts the records of the one before. */
public class Billing {
  public static void main(String[] args) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", System.getenv("KAFKA_BROKERS"), "group.id", "billing");
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    var consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    try {
      while (true) {
        var payments = new ArrayList<Future<RecordMetadata>>();
        for (var order : consumer.poll(Duration.ofSeconds(1)))
          payments.add(producer.send(new ProducerRecord<>("payments", order.value())));
        for (var payment : payments) payment.get();
      }
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
  }
}
