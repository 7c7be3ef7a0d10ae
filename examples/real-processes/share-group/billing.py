"""Takes orders from a share group, and pays each. With BUG=1, it accepts them first."""

import os
import signal
import sys

from confluent_kafka import Producer, ShareConsumer

has_bug = os.environ.get("BUG") == "1"
brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer({**brokers, "enable.idempotence": True})
consumer = ShareConsumer(
    {**brokers, "group.id": "billing", "share.acknowledgement.mode": "explicit"}
)
signals = []
signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))


def pay(orders):
    errors = []
    for order in orders:
        producer.produce("payments", order.value(), on_delivery=lambda e, _: errors.append(e))
    producer.flush()
    if any(errors):
        sys.exit(f"a payment failed: {errors}")


def accept(orders):
    for order in orders:
        consumer.acknowledge(order)
    consumer.commit_sync()


consumer.subscribe(["orders"])
while not signals:
    orders = [order for order in consumer.poll(0.5) if not order.error()]
    if has_bug:
        accept(orders)
        pay(orders)
    else:
        pay(orders)
        accept(orders)
consumer.close()
