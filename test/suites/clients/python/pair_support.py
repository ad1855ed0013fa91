"""What the Python programs of ../testing/reported-pairs.js share. Their usage: FILE NAME VERSION [regression]"""
import asyncio
import json
import os
import sys
import time
import unittest

SERVERS = os.environ["KAFKA_BROKERS"]
VERSION = sys.argv[2]
IS_BUGGY = VERSION == "buggy"
PATIENCE_S = 20


def confluent_producer(settings=None):
    from confluent_kafka import Producer

    return Producer({"bootstrap.servers": SERVERS, **(settings or {})})


def confluent_consumer(topic, settings=None):
    from confluent_kafka import Consumer

    common = {"bootstrap.servers": SERVERS, "group.id": f"{topic}-service", "auto.offset.reset": "earliest"}
    consumer = Consumer({**common, **(settings or {})})
    consumer.subscribe([topic])
    return consumer


def publish(topic, rows, checks_delivery=True, waits_for_space=True, settings=None):
    """Sends a dictionary's items as JSON, and raises if one is not delivered."""
    producer = confluent_producer(settings)
    errors = []
    callback = {"on_delivery": lambda error, _: error and errors.append(error)} if checks_delivery else {}
    for key, row in rows.items():
        while True:
            try:
                producer.produce(topic, json.dumps(row), key, **callback)
            except BufferError:
                producer.poll(0.1)
                if waits_for_space:
                    continue
            break
    producer.flush()
    if errors:
        raise RuntimeError(f"{len(errors)} records were not delivered: {errors[0]}")


def read(topic, count):
    """Returns the topic's rows by key, as soon as there are `count` of them or the time is up."""
    consumer = confluent_consumer(topic)
    rows = {}
    end = time.monotonic() + PATIENCE_S
    while len(rows) < count and time.monotonic() < end:
        message = consumer.poll(0.1)
        if message is not None and not message.error():
            rows[message.key().decode()] = json.loads(message.value())
    consumer.close()
    return rows


def until(condition):
    end = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < end, "timed out"
        time.sleep(0.02)


class AiokafkaCase(unittest.IsolatedAsyncioTestCase):
    async def send(self, topic, rows):
        from aiokafka import AIOKafkaProducer

        async with AIOKafkaProducer(bootstrap_servers=SERVERS) as producer:
            for key, row in rows.items():
                await producer.send_and_wait(topic, None if row is None else json.dumps(row).encode(), key.encode())

    async def consumer(self, topic, **settings):
        from aiokafka import AIOKafkaConsumer

        consumer = AIOKafkaConsumer(topic, bootstrap_servers=SERVERS, auto_offset_reset="earliest", **settings)
        self.addAsyncCleanup(consumer.stop)
        await consumer.start()
        return consumer

    def spawn(self, coroutine):
        task = asyncio.create_task(coroutine)
        self.addCleanup(task.cancel)
        return task

    async def until(self, condition):
        end = time.monotonic() + PATIENCE_S
        while not condition():
            self.assertLess(time.monotonic(), end, "timed out")
            await asyncio.sleep(0.02)


def run_tests():
    """Runs the ordinary tests of the class that NAME selects, or its regression test."""
    case = sys.argv[1].title().replace("-", "")
    unittest.main(argv=[sys.argv[0], ".".join([case, *sys.argv[3:]])])
