"""Tests that fail or are killed on purpose. test/suites/sdk/python.js checks what they leave behind."""

import os
import signal
from pathlib import Path

import pytest
from confluent_kafka import Consumer, Producer
from odradek import WaitError


@pytest.fixture
def sent(kafka):
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "client.id": "shop"})
    producer.produce("orders", "one")
    producer.flush(60)


@pytest.fixture
def broken(sent):
    raise RuntimeError("the application did not start")


def test_fails(kafka, sent):
    assert kafka.records("orders", timeout=60) == []


def test_fails_in_setup(broken):
    pass


@pytest.fixture
def misspelled(kafka, sent):
    consumer = Consumer({"bootstrap.servers": kafka.bootstrap_servers, "group.id": "billing"})
    consumer.subscribe(["order"])
    assert consumer.poll(60).error()
    yield
    consumer.close()


def test_waits(kafka, misspelled):
    kafka.records("bills", count=1, timeout=0.1)


@pytest.mark.parametrize("link", ["cause", "context", "hidden"])
def test_wraps(kafka, misspelled, link):
    try:
        kafka.records("bills", count=1, timeout=0.1)
    except WaitError as error:
        if link == "context":
            pytest.fail("no bill")
        raise AssertionError("no bill") from (error if link == "cause" else None)


def test_killed(kafka):
    Path("admin-url").write_text(kafka.admin_url)
    os.kill(os.getpid(), signal.SIGKILL)
