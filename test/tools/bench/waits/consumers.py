"""Drives confluent-kafka, aiokafka and kafka-python. consumers.js describes the input and the output."""

import asyncio
import functools
import sys
import threading
import time

import aiokafka
import confluent_kafka
import confluent_kafka.admin
import kafka


def with_confluent(address, topic, client_id, got, stop):
    config = {"bootstrap.servers": address, "group.id": topic, "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer(config | ({"client.id": client_id} if client_id else {}))
    consumer.subscribe([topic])
    while not stop.is_set():
        if consumer.poll(0.02):
            got.set()
    consumer.close()


def options_of(address, topic, client_id):
    options = {"bootstrap_servers": address, "group_id": topic, "auto_offset_reset": "earliest"}
    return options | ({"client_id": client_id} if client_id else {})


def with_aiokafka(address, topic, client_id, got, stop):
    async def consume():
        async with aiokafka.AIOKafkaConsumer(topic, **options_of(address, topic, client_id)) as consumer:
            while not stop.is_set():
                if await consumer.getmany(timeout_ms=20):
                    got.set()

    asyncio.run(consume())


def with_kafka_python(address, topic, client_id, got, stop):
    consumer = kafka.KafkaConsumer(topic, **options_of(address, topic, client_id))
    while not stop.is_set():
        # The client can hang if a shorter poll times out during the join.
        if consumer.poll(200):
            got.set()
    consumer.close()


CONSUMERS = {"confluent-kafka": with_confluent, "aiokafka": with_aiokafka, "kafka-python": with_kafka_python}


@functools.cache
def clients_of(address):
    config = {"bootstrap.servers": address}
    return confluent_kafka.admin.AdminClient(config), confluent_kafka.Producer(config)


def run(action, client, address, topic, client_id=""):
    admin, producer = clients_of(address)
    start = time.perf_counter()
    admin.create_topics([confluent_kafka.admin.NewTopic(topic, 2)])[topic].result()
    got, stop = threading.Event(), threading.Event()
    consumer = threading.Thread(target=CONSUMERS[client], args=(address, topic, client_id, got, stop), daemon=True)
    consumer.start()
    while not got.is_set():
        for partition in 0, 1:
            producer.produce(topic, b"x", partition=partition)
        producer.flush()
        got.wait(0.05)
    if action == "test":
        stop.set()
        consumer.join()
    sys.stdout.write(f"{topic} {(time.perf_counter() - start) * 1000}\n")
    sys.stdout.flush()


for line in sys.stdin:
    threading.Thread(target=run, args=line.split(), daemon=True).start()
