"""The Python programs of HIDDEN in ../testing/reported-pairs.js. Usage: hidden_bugs.py NAME VERSION [regression]"""
import asyncio
import json
import threading
import time
import unittest

from pair_support import (
    IS_BUGGY,
    SERVERS,
    VERSION,
    AiokafkaCase,
    confluent_consumer,
    confluent_producer,
    publish,
    read,
    run_tests,
    until,
)

# A tombstone, an empty value, malformed JSON, and a value with an unknown schema id.
BAD_VALUES = [None, b"", b"{", b"\0\0\0\0\x63"]
PARSE_ERRORS = (ValueError, TypeError, KeyError)


class Outbox(unittest.TestCase):
    """A relay. The bug: it deletes its rows after flush(), which also returns if the broker has refused them."""

    def relay(self, topic, outbox, attempts=5):
        producer = confluent_producer()
        for _ in range(attempts):
            delivered = []
            for key, row in outbox.items():
                producer.produce(topic, json.dumps(row), key, on_delivery=lambda error, it: error or delivered.append(it))
            producer.flush()
            for key in list(outbox) if IS_BUGGY else [it.key().decode() for it in delivered]:
                del outbox[key]

    def test_publishes_the_rows(self):
        outbox = {f"order-{number}": number for number in range(3)}
        self.relay("orders-rows", dict(outbox))
        self.assertEqual(read("orders-rows", 3), outbox)

    def test_empties_the_outbox(self):
        outbox = {"order-1": 10}
        self.relay("orders-empty", outbox)
        self.assertEqual(outbox, {})

    def regression(self):
        from confluent_kafka.admin import AdminClient, NewTopic

        admin = AdminClient({"bootstrap.servers": SERVERS})
        admin.create_topics([NewTopic("orders", 1, config={"max.message.bytes": "200"})])["orders"].result()
        outbox = {"order-1": "x" * 1000}
        self.relay("orders", outbox, attempts=1)
        self.assertIn("order-1", outbox)


class ConfluentCase(unittest.TestCase):
    def serve(self, topic, handle, close=lambda consumer: None):
        """Calls `handle` for each record in a thread, and returns a function that stops the thread."""
        consumer = confluent_consumer(topic, {"enable.auto.commit": False})
        is_stopping = threading.Event()

        def run():
            while not is_stopping.is_set():
                message = consumer.poll(0.05)
                if message is not None and not message.error():
                    handle(consumer, message)
            close(consumer)
            consumer.close()

        def stop():
            is_stopping.set()
            thread.join()

        thread = threading.Thread(target=run)
        thread.start()
        self.addCleanup(stop)
        return stop


def commit(consumer, message):
    from confluent_kafka import KafkaException

    try:
        consumer.commit(message, asynchronous=False)
    except KafkaException as error:
        print(f"cannot commit, so the record may come again: {error}")


def retry_later(consumer, message):
    from confluent_kafka import TopicPartition

    time.sleep(0.2)
    consumer.seek(TopicPartition(message.topic(), message.partition(), message.offset()))


class BufferedRows(ConfluentCase):
    """Inserts rows three at a time, and the rest at shutdown. The bug: it commits rows that are only in its memory."""

    def start(self, topic, crashes=False):
        self.table, self.buffer = {}, []

        def insert(consumer):
            self.table.update({it.key().decode(): json.loads(it.value()) for it in self.buffer})
            if not IS_BUGGY:
                for message in {it.partition(): it for it in self.buffer}.values():
                    commit(consumer, message)
            self.buffer.clear()

        def handle(consumer, message):
            self.buffer.append(message)
            if IS_BUGGY:
                commit(consumer, message)
            if len({it.key() for it in self.buffer}) == 3:
                insert(consumer)

        return self.serve(topic, handle, lambda consumer: crashes or insert(consumer))

    def test_inserts_a_full_batch(self):
        rows = {"a": 1, "b": 2, "c": 3}
        publish("rows-full", rows)
        self.start("rows-full")
        until(lambda: self.table)
        self.assertEqual(self.table, rows)

    def test_inserts_the_rest_at_shutdown(self):
        publish("rows-rest", {"a": 1})
        stop = self.start("rows-rest")
        until(lambda: self.buffer)
        stop()
        self.assertEqual(self.table, {"a": 1})

    def regression(self):
        publish("rows", {"a": 1})
        stop = self.start("rows", crashes=True)
        until(lambda: self.buffer)
        stop()
        publish("rows", {"b": 2, "c": 3, "d": 4})
        self.start("rows")
        until(lambda: self.table)
        self.assertIn("a", self.table)


class SkipsRefused(ConfluentCase):
    """Saves rows in a database. The bug: it skips a row that the database refuses."""

    def start(self, topic, refusals=()):
        table, errors = {}, list(refusals)

        def save(key, row):
            if errors:
                raise errors.pop()
            table[key] = row

        def handle(consumer, message):
            try:
                save(message.key().decode(), json.loads(message.value()))
            except ConnectionError:
                if not IS_BUGGY:
                    return retry_later(consumer, message)
            commit(consumer, message)

        self.serve(topic, handle)
        return table

    def test_saves_a_row(self):
        publish("rows-one", {"a": 1})
        table = self.start("rows-one")
        until(lambda: table)
        self.assertEqual(table, {"a": 1})

    def test_saves_several_rows(self):
        publish("rows-many", {"a": 1, "b": 2})
        table = self.start("rows-many")
        until(lambda: len(table) == 2)
        self.assertEqual(table, {"a": 1, "b": 2})

    def regression(self):
        publish("rows", {"a": 1, "b": 2})
        table = self.start("rows", [ConnectionError()])
        until(lambda: "b" in table)
        self.assertIn("a", table)


class ConfluentBadRecord(ConfluentCase):
    """The bug: the consumer seeks back after every error, also if the value can never be parsed."""

    def start(self, topic):
        totals, producer = {}, confluent_producer()

        def handle(consumer, message):
            try:
                totals[message.key()] = json.loads(message.value())["total"]
            except PARSE_ERRORS:
                if IS_BUGGY or (VERSION == "dead-letters" and not park(message)):
                    return retry_later(consumer, message)
            commit(consumer, message)

        def park(message):
            errors = []
            producer.produce("parked", message.value(), message.key(), on_delivery=lambda error, _: errors.append(error))
            producer.flush()
            return errors == [None]

        self.serve(topic, handle)
        return totals

    def test_stores_an_order(self):
        publish("orders-one", {"order-1": {"total": 10}})
        totals = self.start("orders-one")
        until(lambda: b"order-1" in totals)
        self.assertEqual(totals[b"order-1"], 10)

    def test_stores_several_orders(self):
        publish("orders-many", {"order-1": {"total": 10}, "order-2": {"total": 20}})
        totals = self.start("orders-many")
        until(lambda: len(totals) == 2)
        self.assertEqual(totals, {b"order-1": 10, b"order-2": 20})

    def regression(self):
        producer = confluent_producer()
        for value in [*BAD_VALUES, b'{"total": 10}']:
            producer.produce("orders", value, "order-1")
        producer.flush()
        totals = self.start("orders")
        until(lambda: totals)


class AiokafkaBadRecord(AiokafkaCase):
    """The bug: a supervisor replaces the consumer after every error, and the new one starts at the same record."""

    async def start(self, topic):
        from aiokafka import AIOKafkaProducer

        totals = {}
        self.producer = AIOKafkaProducer(bootstrap_servers=SERVERS)
        self.addAsyncCleanup(self.producer.stop)
        await self.producer.start()

        async def handle(record):
            try:
                totals[record.key] = json.loads(record.value)["total"]
            except PARSE_ERRORS:
                if IS_BUGGY:
                    raise
                if VERSION == "dead-letters":
                    await self.producer.send_and_wait("parked", record.value, record.key or b"")

        async def supervise():
            while True:
                consumer = await self.consumer(topic, group_id=f"{topic}-service", enable_auto_commit=False)
                try:
                    async for record in consumer:
                        await handle(record)
                        await consumer.commit()
                    return
                except Exception as error:
                    print(f"restarting after {error!r}")
                    await consumer.stop()
                    await asyncio.sleep(0.5)

        self.spawn(supervise())
        return totals

    async def test_stores_an_order(self):
        totals = await self.start("orders-one")
        await self.send("orders-one", {"order-1": {"total": 10}})
        await self.until(lambda: b"order-1" in totals)
        self.assertEqual(totals[b"order-1"], 10)

    async def test_stores_several_orders(self):
        totals = await self.start("orders-many")
        await self.send("orders-many", {"order-1": {"total": 10}, "order-2": {"total": 20}})
        await self.until(lambda: len(totals) == 2)
        self.assertEqual(totals, {b"order-1": 10, b"order-2": 20})

    async def regression(self):
        totals = await self.start("orders")
        for value in [*BAD_VALUES, b'{"total": 10}']:
            await self.producer.send_and_wait("orders", value, b"order-1")
        await self.until(lambda: totals)


run_tests()
