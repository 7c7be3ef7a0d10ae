package billing;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Writes a payment for each order. With BUG=1, the listener does not wait for its send. */
@SpringBootApplication
public class Billing {
  private final KafkaTemplate<String, String> kafka;

  Billing(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  /** Spring commits the offset when this returns. */
  @KafkaListener(topics = "orders")
  void pay(ConsumerRecord<String, String> order) {
    System.out.println("received " + order.value());
    var sent =
        kafka
            .send("payments", order.key(), order.value())
            .thenRun(() -> System.out.println("paid " + order.value()));
    if (!"1".equals(System.getenv("BUG"))) sent.join();
  }

  public static void main(String[] args) {
    SpringApplication.run(Billing.class, args);
  }
}
