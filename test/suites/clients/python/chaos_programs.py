"""librdkafka programs with classic bugs, for test/suites/clients/testing/chaos.js.

The arguments are a program's name, and `buggy` or `fixed`. Each program checks its own result, as a test would.
"""
import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

IS_FIXED = sys.argv[2] == "fixed"
CLIENT = {"bootstrap.servers": os.environ["KAFKA_BROKERS"], "client.id": "shop", "log_level": 0}
READER = {**CLIENT, "auto.offset.reset": "earliest", "enable.auto.commit": False, "fetch.wait.max.ms": 50}
MEMBER = {**READER, "group.id": "billing", "heartbeat.interval.ms": 100}
ORDERS = [b"order %02d" % at for at in range(20)]


def send_orders(settings):
    producer = Producer({**CLIENT, **settings})
    for order in ORDERS:
        producer.produce("orders", order)
        producer.flush()


def read_all(topic):
    reader = Consumer({**READER, "group.id": "check", "enable.partition.eof": True})
    reader.assign([TopicPartition(topic, 0, 0)])
    values = []
    while True:
        message = reader.poll()
        if message.error() is None:
            values.append(message.value())
        elif message.error().name() == "_PARTITION_EOF":
            reader.close()
            return values


def next_batch(consumer):
    return [it for it in consumer.consume(4, 0.1) if it.error() is None]


def try_commit(consumer):
    """Returns False if the commit is refused. The consumer then rejoins, and continues at the committed offset."""
    try:
        return all(it.error is None for it in consumer.commit(asynchronous=False))
    except KafkaException:
        return False


def retries_off():
    """Neither retries nor looks at the result of a send."""
    send_orders({"enable.idempotence": True} if IS_FIXED else {"retries": 0})
    assert read_all("orders") == ORDERS


def commit_before_processing():
    """Commits a batch at once, and processes it after the next poll unless it has lost the partition by then."""
    send_orders({"enable.idempotence": True})
    billed, waiting = set(), []
    consumer = Consumer(MEMBER)
    consumer.subscribe(["orders"], on_revoke=lambda *_: waiting.clear())
    has_seen_last = False
    while waiting or not has_seen_last:
        batch = [it.value() for it in next_batch(consumer)]
        billed.update(waiting)
        waiting.clear()
        if not batch:
            continue
        has_seen_last = batch[-1] == ORDERS[-1]
        if IS_FIXED:
            billed.update(batch)
        else:
            waiting.extend(batch)
        try_commit(consumer)
        time.sleep(0.2)
    consumer.close()
    assert billed == set(ORDERS)


def retrying(step):
    while True:
        try:
            return step()
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


def offsets_outside_transaction():
    """Writes its results in a transaction, but commits its offsets afterwards."""
    send_orders({"enable.idempotence": True})
    producer = Producer({**CLIENT, "transactional.id": "billing"})
    producer.init_transactions()
    consumer = Consumer(MEMBER)
    # With a callback, librdkafka rebalances only inside consume(), and so never during a transaction.
    consumer.subscribe(["orders"], on_assign=lambda *_: None, on_revoke=lambda *_: None)
    is_done = False
    while not is_done:
        message = consumer.poll(0.1)
        if message is None or message.error() is not None:
            continue
        producer.begin_transaction()
        producer.produce("bills", message.value())
        if IS_FIXED:
            is_committed = commit_with_offsets(producer, consumer, message)
        else:
            retrying(producer.commit_transaction)
            is_committed = try_commit(consumer)
        is_done = is_committed and message.value() == ORDERS[-1]
    consumer.close()
    assert read_all("bills") == ORDERS


def commit_with_offsets(producer, consumer, message):
    offsets = [TopicPartition("orders", 0, message.offset() + 1)]
    try:
        retrying(lambda: producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata()))
        retrying(producer.commit_transaction)
        return True
    except KafkaException as error:
        if not error.args[0].txn_requires_abort():
            raise
    retrying(producer.abort_transaction)
    try:
        consumer.seek(TopicPartition("orders", 0, message.offset()))
    except KafkaException:
        pass  # The partition is lost, and its next assignment starts at the committed offset.
    return False


{
    "retries-off": retries_off,
    "commit-before-processing": commit_before_processing,
    "offsets-outside-transaction": offsets_outside_transaction,
}[sys.argv[1]]()
