import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Arguments: broker, topic, records, passes. In each pass, three consumers of a new share group
 * read the topic. Prints the best rate in records per second, from the first delivery to the last
 * confirmed acceptance.
 */
public class ShareConsumers {
  public static void main(String[] args) throws Exception {
    double best = 0;
    for (int pass = 0; pass < Integer.parseInt(args[3]); pass++)
      best = Math.max(best, read(args[0], args[1], args[1] + pass, Long.parseLong(args[2])));
    System.out.println(best);
  }

  static double read(String broker, String topic, String group, long count) throws Exception {
    // The last acceptances are confirmed by a fetch that finds no more records.
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker, "group.id", group, "fetch.max.wait.ms", 50);
    try (var admin = Admin.create(config)) {
      var starts = new HashMap<TopicPartition, Long>();
      var described = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
      for (var one : described.partitions())
        starts.put(new TopicPartition(topic, one.partition()), 0L);
      admin.alterShareGroupOffsets(group, starts).all().get();
    }
    AtomicLong accepted = new AtomicLong(), firstNs = new AtomicLong(), lastNs = new AtomicLong();
    Callable<Void> member = () -> {
      var bytes = new ByteArrayDeserializer();
      try (var consumer = new KafkaShareConsumer<>(config, bytes, bytes)) {
        consumer.setAcknowledgementCommitCallback((offsets, error) -> {
          if (error != null) return;
          offsets.values().forEach(some -> accepted.addAndGet(some.size()));
          if (accepted.get() >= count) lastNs.compareAndSet(0, System.nanoTime());
        });
        consumer.subscribe(List.of(topic));
        while (lastNs.get() == 0)
          if (!consumer.poll(Duration.ofMillis(20)).isEmpty())
            firstNs.compareAndSet(0, System.nanoTime());
      }
      return null;
    };
    var threads = Executors.newCachedThreadPool();
    var members = threads.invokeAll(Collections.nCopies(3, member), 2, TimeUnit.MINUTES);
    threads.shutdown();
    for (var one : members) one.get();
    if (accepted.get() != count) throw new IllegalStateException(accepted + " of " + count);
    return count * 1e9 / (lastNs.get() - firstNs.get());
  }
}
