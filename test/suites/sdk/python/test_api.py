"""The package's methods, checked against confluent-kafka where bytes matter."""

import json
import socket
import struct
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from urllib.request import ProxyHandler, build_opener

import odradek
import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource
from odradek import GroupOffset, OdradekError, Record, Schema, Topic, WaitError

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}
NEW_YEAR = datetime(2040, 1, 1, tzinfo=timezone.utc)


@pytest.fixture(scope="module")
def shared():
    with odradek.start(schema_registry=True, config={"auto.create.topics.enable": True}, timeout=60) as kafka:
        yield kafka


def new_consumer(kafka, group="reader"):
    return Consumer({"bootstrap.servers": kafka.bootstrap_servers, "group.id": group, "auto.offset.reset": "earliest"})


def first_message(kafka, topic):
    consumer = new_consumer(kafka)
    consumer.assign([TopicPartition(topic, 0, 0)])
    message = consumer.poll(60)
    consumer.close()
    return message


def send(kafka, topic, value):
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "client.id": "shop"})
    producer.produce(topic, value)
    assert producer.flush(60) == 0


def test_numbers_keep_every_digit(shared):
    value = {"id": 2**53 + 1, "price": 10.0, "rate": 0.1, "exact": Decimal("0.12345678901234567890123")}
    shared.produce("numbers", value)
    stored = b'{"id":9007199254740993,"price":10.0,"rate":0.1,"exact":0.12345678901234567890123}'
    assert first_message(shared, "numbers").value() == stored
    [record] = shared.records("numbers")
    assert (record.value, record.value_bytes) == (value, stored)


def test_bytes_headers_and_timestamps_are_written_unchanged(shared):
    headers = {"trace": [b"\xff", "é"], "none": None}
    hour_ago = int((datetime.now(timezone.utc) - timedelta(hours=1)).timestamp() * 1000)
    shared.produce("bytes", b"\x00\xff", key=b"\xfe", headers=headers, partition=0, timestamp=hour_ago)
    message = first_message(shared, "bytes")
    assert (message.key(), message.value(), message.timestamp()[1]) == (b"\xfe", b"\x00\xff", hour_ago)
    assert message.headers() == [("trace", b"\xff"), ("trace", "é".encode()), ("none", None)]
    [record] = shared.records("bytes")
    assert (record.key, record.value, record.headers) == (b"\xfe", b"\x00\xff", headers)


def test_values_are_read_as_they_were_written(shared):
    values = [None, "", "größer 🙂", [1, "a"], {"base64": "AA=="}]
    shared.produce_all("values", (Record(value) for value in values))
    assert [record.value for record in shared.records("values", count=5, partition=0)] == values


def test_registry_faults_and_refusals(shared):
    url = f"{shared.schema_registry_url}/subjects/absent-value/versions/1"
    fault = shared.faults.add(registry="read", subject="absent-value", status=503, times=1)
    for status in (503, 404):
        with pytest.raises(OSError, match=f"HTTP Error {status}"):
            build_opener(ProxyHandler({})).open(url)
    assert fault.hits == 1
    shared.create_topic("absent")
    with pytest.raises(WaitError, match="requested subject absent-value"):
        shared.records("absent", count=1, timeout=0.1)
    shared.clear_requests()


def test_schemas_encode_in_the_wire_format(shared):
    shared.create_topic("avro", Topic(value_schema=Schema(ORDER), records=[Record({"id": 1})]))
    shared.produce("avro", {"id": 2**53 + 1})
    with build_opener(ProxyHandler({})).open(f"{shared.schema_registry_url}/subjects/avro-value/versions/1") as reply:
        schema_id = json.load(reply)["id"]
    stored = b"\x00" + schema_id.to_bytes(4, "big") + b"\x02"
    assert first_message(shared, "avro").value() == stored
    assert [record.value for record in shared.records("avro")] == [{"id": 1}, {"id": 2**53 + 1}]
    assert shared.records("avro", schema=False)[0].value == stored


@pytest.mark.kafka(timeout=60)
def test_clearing_the_requests_also_clears_the_possible_causes(kafka):
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "allow.auto.create.topics": False})
    producer.list_topics("lost", timeout=60)
    producer.close()
    assert "topic lost, which does not exist" in kafka.report()
    kafka.clear_requests()
    assert kafka.requests() == []
    assert "lost" not in kafka.report()


def test_a_group_whose_name_needs_escaping_is_awaited_and_reset(shared):
    shared.produce("jobs", "one")
    group = shared.group("a/b c?é")
    consumer = new_consumer(shared, "a/b c?é")
    consumer.subscribe(["jobs"])
    consumer.commit(message=consumer.poll(60), asynchronous=False)
    assert [member.assignment for member in group.ready(1)] == [{"jobs": [0]}]
    group.caught_up()
    consumer.close()
    group.reset()
    assert group.offsets() == [GroupOffset("jobs", 0, offset=0, end=1)]


def test_faults_hit_and_requests_are_listed(shared):
    shared.create_topic("faulty")
    fault = shared.faults.add(api="Produce", client_id="shop", error="NOT_LEADER_OR_FOLLOWER", times=1)
    producer = Producer({"bootstrap.servers": shared.bootstrap_servers, "client.id": "shop"})
    producer.produce("faulty", "one")
    assert producer.flush(60) == 0
    assert fault.hits == 1
    requests = shared.requests(api="Produce", client_id="shop")
    assert [request.errors for request in requests] == [["NOT_LEADER_OR_FOLLOWER"], []]
    assert (requests[0].topics, requests[0].acks, requests[0].record_count) == ({"faulty": [0]}, -1, 1)
    fault.remove()
    with pytest.raises(OdradekError, match="no fault"):
        fault.hit()


def test_a_fetch_with_records_evicts_its_member(shared):
    shared.produce("evicting", "one")
    fault = shared.faults.add(api="Fetch", topic="evicting", has_records=True, nth=1, event="evict")
    consumer = new_consumer(shared, "evicted")
    consumer.subscribe(["evicting"])
    assert consumer.poll(60).value() == b"one"
    fault.hit()
    fault.remove()
    consumer.close()


def test_the_audit_finds_a_retry_that_was_stored_twice(shared):
    shared.create_topic("doubled")
    shared.clear_audit()
    shared.faults.add(api="Produce", topic="doubled", error="REQUEST_TIMED_OUT", times=1)
    producer = Producer({"bootstrap.servers": shared.bootstrap_servers, "client.id": "shop"})
    producer.produce("doubled", "one")
    assert producer.flush(60) == 0
    [risk] = shared.audit().risks
    assert (risk.kind, risk.client_id, risk.topic, risk.offsets) == ("storedTwice", "shop", "doubled", [range(1, 2)])
    assert shared.audit("keySplit", "storedTwice:doubled").accepted == [risk]


def test_tier_faults_hit_the_uploads(tmp_path):
    config = {
        "odradek.tier": str(tmp_path),
        "remote.log.manager.task.interval.ms": 20,
        "remote.log.manager.task.retry.backoff.ms": 10,
    }
    with odradek.start(config=config, timeout=60) as kafka:
        kafka.create_topic("tiered", Topic(config={"internal.segment.bytes": 100}))
        fault = kafka.faults.add(tier="down")
        for value in "ab":
            kafka.produce("tiered", value)
        fault.hit()
        names = [path.name for path in tmp_path.iterdir()]
        assert [it for it in names if not it.startswith("odradek-claim-")] == []


def test_errors_name_their_cause(shared):
    shared.create_topic("empty")
    with pytest.raises(WaitError, match="empty"):
        shared.records("empty", count=1, timeout=0.2)
    with pytest.raises(OdradekError, match="NOT_LEADER_OR_FOLLOWER"):
        shared.faults.add(api="Produce", error="NOT_LEADER_OR_FOLOWER")
    with pytest.raises(ValueError, match="NaN"):
        shared.produce("empty", {"price": Decimal("NaN")})
    with pytest.raises(TypeError, match=r"odradek\.Record"):
        shared.produce_all("empty", [{"value": 1}])
    with pytest.raises(TypeError, match="headers must be a dict"):
        shared.produce("empty", "one", headers=[("trace", b"1")])
    with pytest.raises(ValueError, match="60 seconds, not 5000"):
        shared.records("empty", timeout=5000)
    with pytest.raises(ValueError, match="60 seconds, not 120"):
        odradek.start(timeout=120)
    with pytest.raises(OdradekError, match=r"(?s)did not start.*num\.partitions"):
        odradek.start(config={"num.partitions": "many"})
    with pytest.raises(OdradekError, match=r'unknown Kafka version "2\.8"'):
        odradek.start(kafka_version="2.8")


@pytest.mark.kafka(timeout=60)
def test_time_expires_records(kafka):
    kafka.time.freeze()
    kafka.time.set(NEW_YEAR)
    kafka.produce("orders", "old")
    kafka.time.advance(timedelta(days=8))
    assert kafka.time.now() == NEW_YEAR + timedelta(days=8)
    assert kafka.records("orders") == []
    with pytest.raises(OdradekError, match="schema_registry=True"):
        _ = kafka.schema_registry_url


def test_a_saved_snapshot_starts_another_broker(shared, tmp_path, monkeypatch):
    shared.produce("saved", "one")
    snapshot = shared.snapshot()
    snapshot.save(tmp_path)
    with pytest.raises(OdradekError, match="not empty"):
        snapshot.save(tmp_path)
    snapshot.delete()
    monkeypatch.setenv("KAFKA_LISTENERS", "meant for the application")
    with odradek.start(snapshot=tmp_path, timeout=60) as copy:
        assert [record.value for record in copy.records("saved")] == ["one"]
    copy.stop()
    assert "does not respond" in copy.report()


@pytest.mark.kafka(brokers=3, topics=["orders"], timeout=60)
def test_a_cluster_recovers_from_a_network_partition_and_a_restart(kafka):
    kafka.move_leader("orders", 0, 1)
    kafka.partition([1], [2, 3])
    kafka.heal()
    kafka.brokers[1].stop()
    kafka.produce("orders", "one")
    kafka.brokers[1].restart()
    kafka.move_leader("orders", 0, 1)
    assert first_message(kafka, "orders").value() == b"one"


def test_connect_ignores_the_variables_of_the_application_and_does_not_stall_on_its_output(monkeypatch):
    monkeypatch.setenv("CONNECT_OFFSET_FLUSH_INTERVAL_MS", "not a number")
    config = {"connector.class": "FileStreamSink", "topics": "lines", "value.converter": "StringConverter"}
    with odradek.start(connect={"printer": config}, topics=["lines"], timeout=60) as kafka:
        for _ in range(8):
            kafka.produce("lines", "x" * 500_000)
        kafka.group("connect-printer").caught_up()


def test_a_connector_copies_a_file(tmp_path):
    file = tmp_path / "lines.txt"
    file.write_text("one\n")
    config = {"connector.class": "FileStreamSource", "file": str(file), "topic": "lines", "tasks.max": 1}
    config["value.converter"] = "org.apache.kafka.connect.storage.StringConverter"
    with odradek.start(connect={"my lines": config}, topics=["lines"], timeout=60) as kafka:
        kafka.connector("my lines").ready()
        assert kafka.records("lines", count=1)[0].value == "one"
        kafka.connector("my lines").delete()
        with pytest.raises(OdradekError, match="NoSuchConnector"):
            kafka.connector("other").apply({"connector.class": "NoSuchConnector"})


def test_a_misspelled_config_and_a_missing_topic_cause_warnings():
    with pytest.warns(odradek.OdradekWarning, match="num.partitons is ignored: did you mean num.partitions"):
        kafka = odradek.start(config={"num.partitons": 3}, topics=["orders"], timeout=60)
    with kafka, pytest.warns(odradek.OdradekWarning, match="orders.DLT does not exist"):
        assert kafka.records("orders.DLT") == []


def test_a_misspelled_topic_and_a_forgotten_serializer_fail(shared):
    shared.create_topic("invoices", Topic(value_schema=Schema(ORDER)))
    with pytest.raises(OdradekError, match="did you mean invoices"):
        shared.records("invocies")
    shared.produce("invoices", b"own")
    assert shared.records("invoices")[0].value == "own"
    send(shared, "invoices", b'{"id":1}')
    with pytest.raises(OdradekError, match="offset 1 of invoices-0 has no schema id: client shop"):
        shared.records("invoices")
    assert shared.records("invoices", schema=False)[1].value == {"id": 1}


@pytest.mark.kafka(timeout=60, topics=["orders"])
def test_advancing_time_waits_for_retention_and_does_not_age_later_records(kafka):
    kafka.time.advance(timedelta(days=8))
    send(kafka, "orders", b"new")
    kafka.time.advance(timedelta(minutes=6))
    assert len(kafka.records("orders")) == 1
    kafka.faults.add(disk="slow", delay_ms=20)
    kafka.time.advance(timedelta(days=8))
    assert kafka.records("orders") == []


def test_topics_are_created_with_only_a_sasl_listener():
    module = "org.apache.kafka.common.security.plain.PlainLoginModule"
    config = {
        "listeners": "SASL_PLAINTEXT://127.0.0.1:0",
        "security.inter.broker.protocol": "SASL_PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config": f'{module} required user_alice="secret";',
    }
    protocol = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN"}
    login = {**protocol, "sasl.username": "alice", "sasl.password": "secret"}
    with odradek.start(config=config, topics={"orders": Topic(partitions=3)}) as kafka:
        client = Producer({"bootstrap.servers": kafka.bootstrap_servers, **login})
        assert len(client.list_topics(timeout=60).topics["orders"].partitions) == 3


@pytest.mark.kafka(strict=True, ports=[0, 0], topics=["orders"])
def test_a_strict_cluster_has_the_replication_factor_of_apache_kafka(kafka):
    cluster = Producer({"bootstrap.servers": kafka.bootstrap_servers}).list_topics(timeout=60)
    assert (len(kafka.brokers), len(cluster.topics["orders"].partitions[0].replicas)) == (2, 1)


@pytest.mark.parametrize("config", [{}, {"odradek.auto.create.immediate": True}])
def test_only_immediate_creation_returns_a_topic_to_the_request_that_creates_it(config):
    # confluent-kafka's list_topics sends two requests, so the test sends its own: Metadata v4, without a client id.
    name = b"\0\3new"
    request = struct.pack(">hhihi", 3, 4, 1, -1, 1) + name + b"\1"
    with odradek.start(config=config, timeout=60) as kafka:
        host, port = kafka.bootstrap_servers.rsplit(":", 1)
        with socket.create_connection((host, int(port)), timeout=60) as connection, connection.makefile("rb") as stream:
            connection.sendall(struct.pack(">i", len(request)) + request)
            response = stream.read(*struct.unpack(">i", stream.read(4)))
    [error_code] = struct.unpack_from(">h", response, response.index(name) - 2)
    assert error_code == (KafkaError.NO_ERROR if config else KafkaError.UNKNOWN_TOPIC_OR_PART)


@pytest.mark.kafka(strict=True, short_waits=True)
def test_short_waits_remove_the_rebalance_delay_of_strict_mode(kafka):
    admin = AdminClient({"bootstrap.servers": kafka.bootstrap_servers})
    [configs] = admin.describe_configs([ConfigResource("broker", "1")]).values()
    assert configs.result(timeout=60)["group.initial.rebalance.delay.ms"].value == "0"
