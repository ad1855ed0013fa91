"""Makes one call on a cluster that has neither the topic nor a group yet, for hints.js. Exits with 1 if the call fails."""

import asyncio
import os
import sys

import aiokafka
import aiokafka.admin
import confluent_kafka
import kafka

SERVERS = os.environ["KAFKA_BROKERS"]
TOPIC, GROUP = "orders", "billing"


async def aiokafka_offsets() -> None:
    admin = aiokafka.admin.AIOKafkaAdminClient(bootstrap_servers=SERVERS)
    await admin.start()
    try:
        await admin.list_consumer_group_offsets(GROUP)
    finally:
        await admin.close()


async def aiokafka_consumer() -> None:
    async with aiokafka.AIOKafkaConsumer(TOPIC, bootstrap_servers=SERVERS, group_id=GROUP) as consumer:
        await consumer.getmany(timeout_ms=200)


def kafka_python_consumer() -> None:
    consumer = kafka.KafkaConsumer(TOPIC, bootstrap_servers=SERVERS, group_id=GROUP)
    while not consumer.assignment():
        consumer.poll(500)
    consumer.close()


def confluent_producer() -> None:
    errors = []
    producer = confluent_kafka.Producer({"bootstrap.servers": SERVERS})
    producer.produce(TOPIC, b"a", on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    assert errors == [None]


{
    "aiokafka-offsets": lambda: asyncio.run(aiokafka_offsets()),
    "aiokafka-consumer": lambda: asyncio.run(aiokafka_consumer()),
    "kafka-python-offsets": lambda: kafka.KafkaAdminClient(bootstrap_servers=SERVERS).list_group_offsets(GROUP),
    "kafka-python-consumer": kafka_python_consumer,
    "confluent-producer": confluent_producer,
}[sys.argv[1]]()
