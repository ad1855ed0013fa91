"""The application under test: it reads orders and writes an invoice for each."""

import json
import threading

from confluent_kafka import Consumer, Producer


class Billing(threading.Thread):
    def __init__(self, bootstrap_servers: str) -> None:
        super().__init__()
        self._servers = bootstrap_servers
        self._stopping = threading.Event()

    def run(self) -> None:
        producer = Producer({"bootstrap.servers": self._servers, "enable.idempotence": True})
        consumer = Consumer(
            {
                "bootstrap.servers": self._servers,
                "group.id": "billing",
                "auto.offset.reset": "earliest",
                "enable.auto.commit": False,
            }
        )
        consumer.subscribe(["orders"])
        while not self._stopping.is_set():
            message = consumer.poll(0.1)
            if message is None or message.error():
                continue
            order = json.loads(message.value() or "{}")
            producer.produce("invoices", json.dumps({"amount": order["total"]}), message.key())
            producer.flush()
            consumer.commit(message=message)
        consumer.close()

    def stop(self) -> None:
        self._stopping.set()
        self.join()
