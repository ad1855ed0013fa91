"""Tests that fail or are killed on purpose. test/suites/sdk/python.js checks what they leave behind."""

import os
import signal
from pathlib import Path

import pytest
from confluent_kafka import Consumer, Producer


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


def test_waits(kafka, sent):
    consumer = Consumer({"bootstrap.servers": kafka.bootstrap_servers, "group.id": "billing"})
    consumer.subscribe(["order"])
    assert consumer.poll(60).error()
    kafka.records("bills", count=1, timeout=0.1)


def test_killed(kafka):
    Path("admin-url").write_text(kafka.admin_url)
    os.kill(os.getpid(), signal.SIGKILL)
