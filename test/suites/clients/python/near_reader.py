"""Consumes TOPIC with client.rack set to RACK while brokers fail and restart, for test/suites/clients/cluster/near-replica.js.

Each value is a number that exceeds the previous one in its partition by PARTITIONS. Prints `read N` as it makes
progress. A line `N` on stdin gives the total, and the program exits when it has read that many.
"""
import os
import sys
import threading

from confluent_kafka import Consumer, TopicPartition

PARTITIONS = 3
total = []


def listen():
    total.append(int(sys.stdin.readline()))


consumer = Consumer({
    "bootstrap.servers": os.environ["BOOTSTRAP"], "group.id": "none", "enable.auto.commit": False,
    "client.rack": os.environ["RACK"], "auto.offset.reset": "error",
    "socket.timeout.ms": 5000, "reconnect.backoff.max.ms": 200, "topic.metadata.refresh.interval.ms": 2000,
})
consumer.assign([TopicPartition(os.environ["TOPIC"], p, 0) for p in range(PARTITIONS)])
threading.Thread(target=listen, daemon=True).start()
expected = list(range(PARTITIONS))
count = 0
while not total or count < total[0]:
    for message in consumer.consume(1000, 0.1):
        if message.error():
            # librdkafka also reports errors that it recovers from, which are ignored here.
            if message.error().fatal() or message.error().name() == "_AUTO_OFFSET_RESET":
                raise AssertionError(str(message.error()))
            continue
        partition, value = message.partition(), int(message.value())
        if value != expected[partition]:
            raise AssertionError(f"partition {partition} has {value}, not {expected[partition]}, at {message.offset()}")
        expected[partition] += PARTITIONS
        count += 1
    print(f"read {count}", flush=True)
consumer.close()
