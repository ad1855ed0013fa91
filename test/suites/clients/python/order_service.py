"""Handles one order with librdkafka, and makes the mistake in its argument. For testing/service-hints.js."""

import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

mistake = sys.argv[1]
client = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
reset = "latest" if mistake == "latest" else "earliest"
consumer = Consumer({**client, "group.id": "billing", "auto.offset.reset": reset, "enable.auto.commit": False})
consumer.subscribe(["orders"])
producer = Producer({**client, "transactional.id": "billing-tx"})
producer.init_transactions()
message = None
while message is None:
    message = consumer.poll(0.1)

producer.begin_transaction()
try:
    if mistake == "dead-letter":
        producer.produce("orders.DLT", "a", headers={"x-error": "no price"})
    else:
        topic = "invoice" if mistake == "other-topic" else "invoices"
        producer.produce(topic, "x" * (20_000 if mistake == "too-large" else 1))
    producer.flush()
    if mistake == "abort":
        producer.abort_transaction()
    else:
        offsets = [TopicPartition("orders", 0, message.offset() + 1)]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        if mistake != "no-commit":
            producer.commit_transaction()
except KafkaException:
    producer.abort_transaction()
print("handled", flush=True)
while True:
    consumer.poll(1)
