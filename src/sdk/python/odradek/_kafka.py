from __future__ import annotations

import os
import warnings
from collections.abc import Iterable, Mapping, Sequence
from contextlib import ExitStack
from datetime import datetime

from ._api import Api, check_timeout, segment, text
from ._audit import AuditReport, parse_audit
from ._connect import Connector
from ._controls import Broker, Clock, Snapshot
from ._errors import OdradekError, OdradekWarning, is_own_error
from ._faults import Faults, Request, parse_request
from ._groups import Group
from ._host import HostedBroker, start_broker
from ._process import BrokerProcess
from ._records import Config, Headers, Record, StoredRecord, Topic, parse_record, record_body, topic_body
from ._security import Security, user_options

__tracebackhide__ = is_own_error

# Seeding must not fail on a busy machine just because the test wants short waits.
_SEED_SECONDS_MAX = 60


def start(
    *,
    topics: Mapping[str, Topic] | Sequence[str] = (),
    brokers: int | None = None,
    ports: Sequence[int] | None = None,
    config: Config | None = None,
    strict: bool = False,
    short_waits: bool | None = None,
    kafka_version: str | None = None,
    schema_registry: bool = False,
    rest: bool = False,
    console: bool = False,
    users: Mapping[str, str] | None = None,
    tls: bool = False,
    connect: bool | Mapping[str, Config] = False,
    snapshot: str | os.PathLike[str] | None = None,
    own_process: bool = False,
    timeout: float = 10,
) -> Kafka:
    """Starts an in-memory broker on free ports. It runs until `Kafka.stop` is called or this process ends.

    >>> with odradek.start(topics=["orders"]) as kafka:
    ...     producer = Producer({"bootstrap.servers": kafka.bootstrap_servers})

    :param topics: The topics to create: names, or a `Topic` by name.
    :param brokers: The number of brokers. The default is one, or as many as `ports` or `snapshot` has.
    :param ports: The client port of each broker, where 0 selects a free port. The default is free ports.
    :param config: Broker configs, such as ``{"num.partitions": 3}``.
    :param strict: Whether the broker also has Apache Kafka's waits, timeouts and replica defaults.
    :param short_waits: Whether to shorten the waits for rebalances and pending fetches, also in strict mode.
    :param kafka_version: An Apache Kafka release, such as ``"3.6"``. Clients get only its APIs and features.
    :param schema_registry: Whether to start the schema registry.
    :param rest: Whether to start the REST proxy.
    :param console: Whether to serve the web console at `Kafka.admin_url`.
    :param users: Passwords by user name. Clients must then authenticate with SASL: see `Kafka.client_config`. The
        methods of `Kafka` act as the first user.
    :param tls: Whether clients must use TLS, and trust the generated CA in `Kafka.ca_file`.
    :param connect: Whether to start Kafka Connect, or the configs of the connectors to create in it, by name.
    :param snapshot: A directory that `Snapshot.save` has written.
    :param own_process: Whether the broker gets a process of its own, as it does with `connect`. The default is a
        process that the brokers of all tests share, in which they start much faster.
    :param timeout: The default timeout of all waits in seconds, at most 60.
    :raises OdradekError: If a config, a topic or a connector is invalid.
    """
    check_timeout(timeout)
    if isinstance(topics, str):
        raise TypeError(f"topics must be a list or a dict: write topics=[{topics!r}]")
    options = [f"--override={key}={text(value)}" for key, value in (config or {}).items()]
    if ports is not None:
        options.append(f"--ports={','.join(map(str, ports))}")
    elif "listeners" not in (config or {}):
        options.append("--port=0")
    if strict:
        options.append("--strict")
    if short_waits is not None:
        options.append("--short-waits" if short_waits else "--override=odradek.short.waits=false")
    if kafka_version is not None:
        options.append(f"--kafka-version={kafka_version}")
    by_name = topics if isinstance(topics, Mapping) else dict.fromkeys(topics, Topic())
    # The broker creates plain topics itself, which is faster than the HTTP API and needs no credentials.
    plain = {name: topic for name, topic in by_name.items() if _is_plain(topic)}
    options += [
        f"--topic={name}" if topic.partitions is None else f"--topic={name}:{topic.partitions}"
        for name, topic in plain.items()
    ]
    if brokers is not None and (brokers != 1 or len(ports or ()) > 1):
        options.append(f"--brokers={brokers}")
    if schema_registry:
        options.append("--schema-registry=0")
    if rest:
        options.append("--rest=0")
    if console:
        options += ["--console", "--admin-port=0"]
    if users is not None:
        options += user_options(users)
    if tls:
        options.append("--tls")
    if connect is not False:
        options.append("--connect-port=0")
    if snapshot is not None:
        options.append(f"--from={os.fspath(snapshot)}")
    with ExitStack() as on_failure:
        process = start_broker(options, own_process=own_process or connect is not False)
        kafka = on_failure.enter_context(Kafka(process, timeout, users))
        for warning in process.addresses.get("warnings", ()):
            warnings.warn(warning, OdradekWarning, stacklevel=2)
        for name, topic in by_name.items():
            if name not in plain:
                kafka.create_topic(name, topic, timeout=_SEED_SECONDS_MAX)
        if isinstance(connect, Mapping):
            for name, connector_config in connect.items():
                kafka.connector(name).apply(connector_config)
        on_failure.pop_all()
    return kafka


def _is_plain(topic: object) -> bool:
    return isinstance(topic, Topic) and topic == Topic(partitions=topic.partitions)


class Kafka:
    """A running broker or cluster, as returned by `start` and by the ``kafka`` fixture.

    Each ``timeout`` is in seconds. A method raises `WaitError` on timeout, and `OdradekError` on any other failure.
    """

    def __init__(
        self, process: HostedBroker | BrokerProcess, timeout: float, users: Mapping[str, str] | None = None
    ) -> None:
        addresses = process.addresses
        self._process = process
        self._security = Security(dict(users or {}), addresses.get("caFile"))
        self._api = Api(addresses["adminUrl"] + "/testing", timeout, process.log, self._security)
        self.bootstrap_servers: str = addresses["bootstrapServers"]
        """The value for a client's ``bootstrap.servers``."""
        self.admin_url: str = addresses["adminUrl"]
        """The URL of the admin server, which serves the HTTP testing API and metrics."""
        self.brokers: Mapping[int, Broker] = {
            it["nodeId"]: Broker(self._api, it["nodeId"], it["bootstrapServers"]) for it in addresses["brokers"]
        }
        """The brokers by node id, which starts at 1."""
        self.faults = Faults(self._api)
        self.time = Clock(self._api)

    def __enter__(self) -> Kafka:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<Kafka {self.bootstrap_servers}>"

    @property
    def schema_registry_url(self) -> str:
        """The URL of the schema registry. It requires ``schema_registry=True``."""
        return self._service_url("schemaRegistryUrl", "the schema registry", "schema_registry=True")

    @property
    def connect_url(self) -> str:
        """The URL of Connect's REST API. It requires the option ``connect``."""
        return self._service_url("connectUrl", "Connect", "connect=True")

    @property
    def rest_url(self) -> str:
        """The URL of the REST proxy. It requires ``rest=True``."""
        return self._service_url("restUrl", "the REST proxy", "rest=True")

    @property
    def ca_file(self) -> str:
        """The path of a PEM file with the CA that clients must trust. It requires ``tls=True``."""
        if self._security.ca_file is None:
            raise OdradekError("the broker has no CA: start it with tls=True")
        return self._security.ca_file

    def client_config(self, user: str | None = None) -> dict[str, str]:
        """Returns the config of a confluent-kafka client, with the settings that ``users`` and ``tls`` require.

        :param user: A name from ``users``. The default is the first one.
        :raises ValueError: If ``users`` does not contain the name.
        """
        return {"bootstrap.servers": self.bootstrap_servers, **self._security.client_config(user)}

    def connector(self, name: str) -> Connector:
        return Connector(self._api, self._api.at(self.connect_url), name)

    def create_topic(self, name: str, topic: Topic | None = None, *, timeout: float | None = None) -> None:
        """Creates a topic, registers its schemas and writes its records."""
        self._api.wait("POST", "topics", timeout, topic_body(name, Topic() if topic is None else topic))

    def produce(
        self,
        topic: str,
        value: object,
        *,
        key: object = None,
        headers: Headers | None = None,
        partition: int | None = None,
        timestamp: datetime | int | None = None,
        schema: bool | None = None,
        timeout: float | None = None,
    ) -> None:
        """Writes one record: see `Record` and `produce_all`."""
        record = Record(value, key=key, headers=headers, partition=partition, timestamp=timestamp)
        self.produce_all(topic, [record], schema=schema, timeout=timeout)

    def produce_all(
        self, topic: str, records: Iterable[Record], *, schema: bool | None = None, timeout: float | None = None
    ) -> None:
        """Writes records and waits for their acknowledgement. Creates the topic if it does not exist.

        :param schema: Whether to encode with the latest registered schema. The default is true for a `Topic` that has
            a schema.
        """
        body = [record_body(record) for record in records]
        self._api.wait("POST", f"records/{segment(topic)}", timeout, body, schema=schema)

    def records(
        self,
        topic: str,
        count: int | None = None,
        *,
        partition: int | None = None,
        schema: bool | None = None,
        timeout: float | None = None,
    ) -> list[StoredRecord]:
        """Reads a topic from the beginning, as a ``read_committed`` consumer does.

        A topic that does not exist counts as empty, and causes an `OdradekWarning`. A likely typo raises
        `OdradekError`, as does a record that a client wrote without the id of the topic's schema.

        :param count: Waits for this many records and returns them. The default returns the records that exist now.
        :param schema: Whether to decode with the schema registry. The default is true for a `Topic` that has a schema.
        """
        path = f"records/{segment(topic)}"
        found = self._api.wait("GET", path, timeout, count=count, partition=partition, schema=schema)
        if "warning" in found:
            warnings.warn(found["warning"], OdradekWarning, stacklevel=2)
        return [parse_record(item) for item in found["items"]]

    def group(self, group_id: str) -> Group:
        return Group(self._api, group_id)

    def requests(
        self,
        *,
        api: str | None = None,
        topic: str | None = None,
        group: str | None = None,
        client_id: str | None = None,
    ) -> list[Request]:
        """Returns the matching client requests among the last 1,000, oldest first."""
        found = self._api.call("GET", "requests", api=api, topic=topic, group=group, clientId=client_id)
        return [parse_request(item) for item in found["items"]]

    def clear_requests(self) -> None:
        """Forgets the client requests so far, and the possible causes of earlier failures."""
        self._api.call("DELETE", "requests")

    def audit(self, *accept: str) -> AuditReport:
        """Returns where clients have lost records so far, or risk losing them. Call it when they have finished.

        :param accept: Known findings, each as ``KIND`` or ``KIND:TOPIC``.
        """
        return parse_audit(self._api.call("GET", "audit", accept=",".join(accept) or None))

    def clear_audit(self) -> None:
        """Starts a new audit, which knows nothing of earlier requests."""
        self._api.call("DELETE", "audit")

    def snapshot(self) -> Snapshot:
        """Captures all topics, records, groups, transactions and configs."""
        return Snapshot(self._api, self._api.call("POST", "snapshots")["id"])

    def cut_power(self) -> None:
        """Simulates a power loss and a restart of a single broker, which loses its unflushed data."""
        self._api.call("POST", "power-cut")

    def move_leader(self, topic: str, partition: int, node_id: int, *, timeout: float | None = None) -> None:
        """Makes a broker of the cluster the leader of a partition, and waits until it leads."""
        self._api.wait("POST", "move-leader", timeout, {"topic": topic, "partition": partition, "nodeId": node_id})

    def partition(self, *sides: Sequence[int]) -> None:
        """Splits the network between brokers, as in ``partition([1], [2, 3])``. Clients still reach every broker."""
        self._api.call("POST", "partition", {"sides": sides})

    def heal(self) -> None:
        """Ends the network partition."""
        self._api.call("POST", "heal")

    def report(self, *, new_causes_only: bool = False) -> str:
        """Describes recent and pending requests, the possible causes, and the broker's warnings. It never raises.

        :param new_causes_only: Omits the possible causes that the error of the last failed wait has named.
        """
        try:
            requests: str = self._api.call("GET", "report", newCausesOnly=new_causes_only or None)["report"]
        except OdradekError as error:
            return str(error)
        log = self._process.log()
        return f"{requests}\nBroker log:\n{log}" if log else requests

    def stop(self) -> None:
        """Stops the broker and discards its data. A second call does nothing."""
        self._process.stop()

    def _service_url(self, field: str, service: str, option: str) -> str:
        url: str | None = self._process.addresses.get(field)
        if url is None:
            raise OdradekError(f"{service} is not running: start the broker with {option}")
        return url
