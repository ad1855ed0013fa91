"""Tests of a confluent-kafka application with the `kafka` fixture. Requires pytest, confluent-kafka and odradek."""

import pytest
from odradek import Record, Topic

from billing import Billing

# The long timeout is for busy CI machines. The default is 10 s.
pytestmark = pytest.mark.kafka(topics=["orders", "invoices"], timeout=60)


@pytest.fixture
def billing(kafka):
    service = Billing(kafka.bootstrap_servers)
    service.start()
    yield service
    service.stop()


def test_an_order_is_billed(kafka, billing):
    kafka.produce("orders", {"total": 3}, key="1")
    [invoice] = kafka.records("invoices", count=1)
    assert (invoice.key, invoice.value) == ("1", {"amount": 3})


@pytest.mark.kafka(topics={"orders": Topic(records=[Record({"total": 3}), Record({"total": 4})]), "invoices": Topic()})
def test_earlier_orders_are_billed(kafka, billing):
    kafka.group("billing").ready()
    kafka.group("billing").caught_up()
    assert [invoice.value["amount"] for invoice in kafka.records("invoices")] == [3, 4]


def test_a_lost_response_causes_no_second_invoice(kafka, billing):
    fault = kafka.faults.add(api="Produce", topic="invoices", connection="close", when="after", times=1)
    kafka.group("billing").ready()
    kafka.produce("orders", {"total": 3})
    fault.hit()
    kafka.group("billing").caught_up()
    assert len(kafka.records("invoices")) == 1


def test_a_snapshot_undoes_an_order(kafka):
    before = kafka.snapshot()
    kafka.produce("orders", {"total": 3})
    before.restore()
    assert kafka.records("orders") == []


@pytest.mark.kafka(brokers=3)
def test_billing_survives_the_loss_of_a_leader(kafka, billing):
    kafka.move_leader("orders", 0, node_id=2)
    kafka.group("billing").ready()
    kafka.brokers[2].kill()
    kafka.produce("orders", {"total": 3})
    assert kafka.records("invoices", count=1)[0].value == {"amount": 3}
