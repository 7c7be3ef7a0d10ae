package org.apache.kafka.clients;

/** Like Kafka's class of this name, it sets a deadline by the wall clock. */
public class NetworkClient {
  public final long deadlineMs = System.currentTimeMillis() + 2000;
}
