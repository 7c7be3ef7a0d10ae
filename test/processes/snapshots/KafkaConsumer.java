package org.apache.kafka.clients.consumer;

/** The agent preloads this class and those that it leads to. No process uses them. */
public class KafkaConsumer {
  Object fetcher() {
    return new Fetcher();
  }
}

class Fetcher {
  static {
    System.setProperty("initialized", "Fetcher");
  }

  Object[] parts() {
    return new Object[] {new Decoder(), new org.apache.kafka.clients.NetworkClient()};
  }
}

class Decoder {}

class Unrelated {}
