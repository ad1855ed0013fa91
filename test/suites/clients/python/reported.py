"""The Python programs of ../testing/reported-pairs.js. Usage: reported.py NAME buggy|corrected [regression]"""
import asyncio
import json
import threading
import unittest
from collections import defaultdict, deque
from concurrent.futures import ThreadPoolExecutor

from pair_support import IS_BUGGY, PATIENCE_S, SERVERS, AiokafkaCase, confluent_consumer, publish, read, run_tests, until


class QueueFull(unittest.TestCase):
    """A bulk loader. The bug: a record is not sent again after produce() has found the local queue full.

    Report: https://github.com/confluentinc/confluent-kafka-python/issues/235
    """

    def load(self, topic, rows, settings=None):
        publish(topic, rows, waits_for_space=not IS_BUGGY, settings=settings)

    def test_loads_a_row(self):
        self.load("products-one", {"p-1": {"price": 3}})
        self.assertEqual(read("products-one", 1), {"p-1": {"price": 3}})

    def test_loads_a_catalog(self):
        rows = {f"p-{number}": {"price": number} for number in range(200)}
        self.load("products-many", rows)
        self.assertEqual(read("products-many", 200), rows)

    def test_keeps_accents(self):
        self.load("products-text", {"p-1": {"name": "crème brûlée"}})
        self.assertEqual(read("products-text", 1)["p-1"]["name"], "crème brûlée")

    def regression(self):
        rows = {f"p-{number}": number for number in range(30)}
        self.load("products", {**rows, "last": 0}, {"queue.buffering.max.messages": 10, "linger.ms": 500})
        self.assertEqual(len(read("products", 31)), 31)


class NoDeliveryReport(unittest.TestCase):
    """An export job. The bug: it has no delivery callback, so it succeeds although the broker has rejected records.

    Report: https://github.com/tenzir/tenzir/pull/6406
    """

    def export(self, topic, events, severity=0):
        selected = {key: event for key, event in events.items() if event["severity"] >= severity}
        publish(topic, selected, checks_delivery=not IS_BUGGY)
        return len(selected)

    def test_exports_events(self):
        events = {"e-1": {"severity": 1}, "e-2": {"severity": 5}}
        self.export("alerts-all", events)
        self.assertEqual(read("alerts-all", 2), events)

    def test_filters_by_severity(self):
        self.export("alerts-severe", {"e-1": {"severity": 1}, "e-2": {"severity": 5}}, severity=3)
        self.assertEqual(list(read("alerts-severe", 1)), ["e-2"])

    def test_returns_the_count(self):
        self.assertEqual(self.export("alerts-count", {f"e-{number}": {"severity": 1} for number in range(5)}), 5)

    def regression(self):
        from confluent_kafka.admin import AdminClient, NewTopic

        admin = AdminClient({"bootstrap.servers": SERVERS})
        admin.create_topics([NewTopic("alerts", 1, config={"max.message.bytes": "200"})])["alerts"].result()
        with self.assertRaises(RuntimeError):
            self.export("alerts", {"e-1": {"severity": 1, "text": "x" * 1000}})


class ThumbnailService:
    """Renders images in a thread pool. The bug: a finished job stores its offset while earlier jobs still run.

    Report: https://github.com/confluentinc/confluent-kafka-go/issues/1179
    """

    def __init__(self, topic, render):
        self.consumer = confluent_consumer(topic, {"enable.auto.offset.store": False})
        self.render = render
        self.pool = ThreadPoolExecutor(4)
        self.jobs = defaultdict(deque)
        self.is_running = True
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        while self.is_running:
            message = self.consumer.poll(0.05)
            if message is not None and not message.error():
                job = self.pool.submit(self.render, message.key().decode(), json.loads(message.value()))
                self.jobs[message.partition()].append((job, message))
            self.store_finished()
        self.store_finished()
        self.consumer.close()

    def store_finished(self):
        from confluent_kafka import KafkaError, KafkaException

        for jobs in self.jobs.values():
            for job, message in list(jobs):
                if job.done():
                    jobs.remove((job, message))
                    try:
                        self.consumer.store_offsets(message)
                    except KafkaException as error:
                        # The partition was revoked, and its next owner repeats the job.
                        if error.args[0].code() != KafkaError._STATE:
                            raise
                elif not IS_BUGGY:
                    break

    def stop(self):
        self.is_running = False
        self.thread.join()


class OutOfOrderStore(unittest.TestCase):
    def start(self, topic):
        widths = {}
        service = ThumbnailService(topic, lambda key, image: widths.update({key: min(image["width"], 100)}))
        self.addCleanup(service.stop)
        return widths

    def test_shrinks_a_large_image(self):
        publish("images-large", {"a": {"width": 4000}})
        widths = self.start("images-large")
        until(lambda: widths)
        self.assertEqual(widths, {"a": 100})

    def test_keeps_a_small_image(self):
        publish("images-small", {"a": {"width": 40}})
        widths = self.start("images-small")
        until(lambda: widths)
        self.assertEqual(widths, {"a": 40})

    def test_renders_an_album(self):
        publish("images-album", {f"i-{number}": {"width": 500} for number in range(10)})
        widths = self.start("images-album")
        until(lambda: len(widths) == 10)
        self.assertEqual(set(widths.values()), {100})

    def regression(self):
        publish("images", {"slow": {"width": 1}, "quick": {"width": 1}})
        release, has_rendered = threading.Event(), threading.Event()
        self.addCleanup(release.set)
        service = ThumbnailService("images", lambda key, _: release.wait() if key == "slow" else has_rendered.set())
        has_rendered.wait(PATIENCE_S)
        service.stop()
        publish("images", {"last": {"width": 1}})
        self.assertIn("slow", read("images", 1))


class CommitOnReceive(AiokafkaCase):
    """Forwards the first event with each key. The bug: a batch is committed when it is handed to the worker.

    Report: https://github.com/PostHog/posthog/pull/43945
    """

    async def start(self, topic):
        from aiokafka import AIOKafkaProducer
        from aiokafka.errors import CommitFailedError, IllegalStateError, KafkaError

        producer = AIOKafkaProducer(bootstrap_servers=SERVERS)
        self.addAsyncCleanup(producer.stop)
        await producer.start()
        consumer = await self.consumer(topic, group_id=f"{topic}-service", enable_auto_commit=False)
        self.batches, seen = asyncio.Queue(), set()

        async def commit(partition, records):
            try:
                await consumer.commit({partition: records[-1].offset + 1})
            except (CommitFailedError, IllegalStateError):
                pass  # After the rebalance, the partition's owner gets the batch again.

        async def receive():
            while True:
                for batch in (await consumer.getmany(timeout_ms=1000)).items():
                    if IS_BUGGY:
                        await commit(*batch)
                    self.batches.put_nowait(batch)

        async def work():
            while True:
                partition, records = await self.batches.get()
                for record in records:
                    while record.key not in seen:
                        try:
                            await producer.send_and_wait(f"{topic}-unique", record.value, record.key)
                            seen.add(record.key)
                        except KafkaError:
                            await asyncio.sleep(0.1)
                if not IS_BUGGY:
                    await commit(partition, records)

        self.spawn(receive())
        return consumer, self.spawn(work())

    async def output(self, topic, count):
        consumer = await self.consumer(f"{topic}-unique")
        rows = {}
        while len(rows) < count:
            record = await asyncio.wait_for(consumer.getone(), PATIENCE_S)
            rows[record.key.decode()] = json.loads(record.value)
        return rows

    async def test_forwards_an_event(self):
        await self.start("clicks-one")
        await self.send("clicks-one", {"c-1": "home"})
        self.assertEqual(await self.output("clicks-one", 1), {"c-1": "home"})

    async def test_drops_a_repeated_key(self):
        await self.start("clicks-repeat")
        await self.send("clicks-repeat", {"c-1": "home"})
        await self.send("clicks-repeat", {"c-1": "again", "c-2": "cart"})
        self.assertEqual(await self.output("clicks-repeat", 2), {"c-1": "home", "c-2": "cart"})

    async def test_forwards_a_backlog(self):
        clicks = {f"c-{number}": "home" for number in range(5)}
        await self.send("clicks-backlog", clicks)
        await self.start("clicks-backlog")
        self.assertEqual(await self.output("clicks-backlog", 5), clicks)

    async def regression(self):
        consumer, worker = await self.start("clicks")
        worker.cancel()
        await self.send("clicks", {"c-1": "home"})
        await self.until(self.batches.qsize)
        await consumer.stop()
        await self.send("clicks", {"c-2": "cart"})
        await self.start("clicks")
        self.assertEqual(await self.output("clicks", 1), {"c-1": "home"})


class Tombstone(AiokafkaCase):
    """A cache that a background task fills from a topic. The bug: a tombstone kills the task.

    Report: https://github.com/confluentinc/schema-registry/issues/836
    """

    async def start(self, topic):
        consumer = await self.consumer(topic)
        cache = {}

        async def follow():
            async for record in consumer:
                if record.value is None and not IS_BUGGY:
                    cache.pop(record.key.decode(), None)
                else:
                    cache[record.key.decode()] = json.loads(record.value)

        self.reader = self.spawn(follow())
        return cache

    async def test_loads_existing_entries(self):
        await self.send("schemas-old", {"user": 1, "order": 2})
        cache = await self.start("schemas-old")
        await self.until(lambda: len(cache) == 2)
        self.assertEqual(cache, {"user": 1, "order": 2})

    async def test_sees_a_new_entry(self):
        cache = await self.start("schemas-new")
        await self.send("schemas-new", {"user": 1})
        await self.until(lambda: cache)
        self.assertEqual(cache, {"user": 1})

    async def test_replaces_an_entry(self):
        cache = await self.start("schemas-replace")
        await self.send("schemas-replace", {"user": 1})
        await self.send("schemas-replace", {"user": 2})
        await self.until(lambda: cache.get("user") == 2)
        self.assertEqual(len(cache), 1)

    async def regression(self):
        cache = await self.start("schemas")
        await self.send("schemas", {"user": None, "order": 2})
        await self.until(lambda: cache or self.reader.done())
        self.assertEqual(cache, {"order": 2})


run_tests()
