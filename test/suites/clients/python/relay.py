"""A librdkafka relay from orders to bills, for test/suites/clients/testing/mistakes.js.

The first argument names its mistake, or is `none`. Further arguments are consumer settings, as NAME=VALUE.
It ends when it has handled the last of the ten records in both partitions.
"""

import contextlib
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

MISTAKE = sys.argv[1]
CLIENT = {"bootstrap.servers": os.environ["KAFKA_BROKERS"], "log_level": 0}
MEMBER = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": MISTAKE == "auto-commit"}
STEP = {"too-far": 2, "one-behind": 0}.get(MISTAKE, 1)

producer = Producer(CLIENT)
consumer = Consumer({**CLIENT, **MEMBER, **dict(it.split("=") for it in sys.argv[2:])})
offsets = {}


def bill(order):
    errors = []
    producer.produce("bills", order.value(), order.key(), on_delivery=lambda error, _: errors.append(error))
    producer.flush(0.02 if MISTAKE == "no-flush" else -1)
    if any(errors) and MISTAKE != "ignored-error":
        bill(order)


def commit(order):
    if MISTAKE != "revoked":
        offsets.clear()
    offsets[order.partition()] = TopicPartition("orders", order.partition(), order.offset() + STEP)
    # After a refused commit, the consumer rejoins and continues at the committed offset.
    with contextlib.suppress(KafkaException):
        consumer.commit(offsets=list(offsets.values()), asynchronous=False)


STEPS = {"commit-first": [commit, bill], "auto-commit": [bill]}.get(MISTAKE, [bill, commit])
finished = set()
# With a callback, librdkafka rebalances only inside consume().
consumer.subscribe(["orders"], on_revoke=lambda *_: None)
while len(finished) < 2:
    orders = [it for it in consumer.consume(2 if MISTAKE == "out-of-order" else 1, 0.1) if it.error() is None]
    for order in reversed(orders):
        for step in STEPS:
            step(order)
        if order.offset() == 9:
            finished.add(order.partition())
consumer.close()
