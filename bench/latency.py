"""Prints the p50 and p99, in ms, from produce to consume for a warm librdkafka client.

Usage: latency.py <broker> <topic>. It sends 500 records a second with acks=all and no linger.
"""
import sys
import threading
import time

from confluent_kafka import OFFSET_END, Consumer, Producer, TopicPartition

RATE, WARM_UP, MEASURED = 500, 2500, 5000
broker, topic = sys.argv[1:]
# Idempotence allows five requests in flight. Without a limit, a slow broker builds up a queue.
producer = Producer({"bootstrap.servers": broker, "enable.idempotence": True, "linger.ms": 0})
consumer = Consumer({"bootstrap.servers": broker, "group.id": "latency", "enable.auto.commit": False})
partitions = producer.list_topics(topic).topics[topic].partitions
consumer.assign([TopicPartition(topic, index, OFFSET_END) for index in partitions])
consumer.poll(2)


def send():
    start = time.monotonic()
    for number in range(WARM_UP + MEASURED):
        time.sleep(max(0, start + number / RATE - time.monotonic()))
        producer.produce(topic, f"{number} {time.monotonic()}".ljust(100))
    producer.flush()


threading.Thread(target=send, daemon=True).start()
latencies = []
while len(latencies) < MEASURED:
    record = consumer.poll(30)
    assert record is not None and record.error() is None, "all records arrive"
    number, sent = record.value().split()
    if int(number) >= WARM_UP:
        latencies.append((time.monotonic() - float(sent)) * 1000)
latencies.sort()
print(latencies[MEASURED // 2], latencies[MEASURED * 99 // 100])
