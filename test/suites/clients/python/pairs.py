"""The Python programs of ../testing/verdicts.js. Usage: pairs.py NAME buggy|corrected"""
import os
import sys
import time

SERVERS = os.environ["KAFKA_BROKERS"]
IS_BUGGY = sys.argv[2] == "buggy"


def confluent_clients(settings):
    from confluent_kafka import Consumer, Producer

    common = {"bootstrap.servers": SERVERS}
    consumer = Consumer({**common, "group.id": "billing", "auto.offset.reset": "earliest", **settings})
    consumer.subscribe(["orders"])
    return Producer(common), consumer


def counter():
    """A test that sends one record, and polls until the topic is quiet. The correction remembers values, because a retry has a new offset."""
    producer, consumer = confluent_clients({})
    producer.produce("orders", b"10")
    producer.flush()
    charged = []
    while message := consumer.poll(0.7 if charged else 10):
        if not message.error() and (IS_BUGGY or message.value() not in charged):
            charged.append(message.value())
    consumer.close()
    assert len(charged) == 1


def five_orders():
    """Sends five records without duplicates, and returns a consumer that does not commit by itself."""
    from confluent_kafka import Producer

    producer = Producer({"bootstrap.servers": SERVERS, "enable.idempotence": True})
    for number in range(5):
        producer.produce("orders", b"10", f"order-{number}")
    producer.flush()
    return confluent_clients({"enable.auto.commit": False})[1]


def until_complete():
    """A test that closes its consumer as soon as it has seen every order."""
    consumer = five_orders()
    charged = []
    while len(set(charged)) < 5:
        key = consumer.poll(15).key()
        if IS_BUGGY or key not in charged:
            charged.append(key)
    consumer.commit(asynchronous=False)
    consumer.close()
    assert len(charged) == 5


def batches():
    """Collects records for 1 s. The buggy handler charges each. The correct one has a test of its first batch's size."""
    consumer = five_orders()

    def next_batch():
        batch = [consumer.poll(15)]
        end = time.monotonic() + 1
        while time.monotonic() < end:
            batch.append(consumer.poll(0.05))
        consumer.commit()
        return [message.key() for message in batch if message]

    keys = next_batch()
    while IS_BUGGY and len(set(keys)) < 5:
        keys += next_batch()
    consumer.close()
    assert len(keys) == 5


def whole_batch():
    """Waits for a full batch, which a rebalance empties, so that the handler sees no repeat."""
    consumer = five_orders()
    charged = consumer.consume(5, 20)
    consumer.commit(asynchronous=False)
    consumer.close()
    assert len({message.key() for message in charged}) == len(charged) == 5


def auto_commit():
    """A worker whose auto-commit does not wait for the output."""
    producer, consumer = confluent_clients({} if IS_BUGGY else {"enable.auto.commit": False})
    while True:
        message = consumer.poll(1)
        if message is None or message.error():
            continue
        producer.produce("bills", message.value(), message.key(), on_delivery=lambda error, _: error and os._exit(1))
        producer.flush()
        if not IS_BUGGY:
            consumer.commit(message)


def journal():
    """A test with one record, whose handler ignores a failed send, and also writes a journal."""
    import asyncio

    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
    from aiokafka.errors import KafkaError

    async def test():
        consumer = AIOKafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="billing", auto_offset_reset="earliest")
        async with AIOKafkaProducer(bootstrap_servers=SERVERS) as producer, consumer:
            await producer.send_and_wait("orders", b"10")
            order = await asyncio.wait_for(consumer.getone(), 5)
            for topic in ["bills", "journal"]:
                try:
                    await producer.send_and_wait(topic, order.value)
                except KafkaError:
                    if not (IS_BUGGY and topic == "bills"):
                        await producer.send_and_wait("parked", order.value)

    asyncio.run(test())


def kafka_python_clients():
    from kafka import KafkaConsumer, KafkaProducer

    return KafkaProducer(bootstrap_servers=SERVERS), KafkaConsumer(
        "orders", bootstrap_servers=SERVERS, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
    )


def unchecked():
    """A test with one record, whose handler flushes its output, and does not look at the result."""
    producer, consumer = kafka_python_clients()
    producer.send("orders", b"10").get()
    result = producer.send("bills", next(consumer).value)
    producer.flush()
    if not IS_BUGGY:
        result.get()
    consumer.commit()
    consumer.close()
    producer.close()


def ledger_path():
    return os.path.join(os.environ["LEDGERS"], SERVERS.split(":")[-1])


def ledger():
    """A worker that commits before it writes to a file."""
    _, consumer = kafka_python_clients()
    with open(ledger_path(), "ab", buffering=0) as file:
        for order in consumer:
            if IS_BUGGY:
                consumer.commit()
            file.write(order.key + b"\n")
            if not IS_BUGGY:
                consumer.commit()


def ledger_test():
    """Waits until the ledger has all ten orders."""
    for _ in range(150):
        with open(ledger_path()) as file:
            if len(set(file)) == 10:
                return
        time.sleep(0.1)
    sys.exit("an order is missing")


globals()[sys.argv[1].replace("-", "_")]()
