"""Topics and records, and their form in the HTTP API."""

from base64 import b64decode, b64encode
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from datetime import datetime
from typing import Any, Literal

from ._json import without_none

Config = Mapping[str, str | int | float | bool]
HeaderValue = str | bytes | None
Headers = Mapping[str, HeaderValue | Sequence[HeaderValue]]

_BINARY = (bytes, bytearray, memoryview)


@dataclass(frozen=True)
class Record:
    """A record to write."""

    value: object
    """A `str` is written as UTF-8, `bytes` unchanged, a `dict` or `list` as JSON, and None as a tombstone."""
    _: KW_ONLY
    key: object = None
    """A `str` or `bytes`, or any JSON value if the topic has a key schema. It selects the partition (murmur2)."""
    headers: Headers | None = None
    """A list stands for a header that occurs more than once."""
    partition: int | None = None
    timestamp: datetime | int | None = None
    """A time, or milliseconds since the epoch. The default is the broker's current time."""


@dataclass(frozen=True)
class StoredRecord:
    """A record that `Kafka.records` has read."""

    topic: str
    partition: int
    offset: int
    timestamp: int
    """Milliseconds since the epoch."""
    key: Any
    value: Any
    """A `dict` or `list` for JSON, a `str` for other text, `bytes` for binary data, and None for a tombstone."""
    headers: Headers
    key_bytes: bytes | None = field(repr=False)
    value_bytes: bytes | None = field(repr=False)
    """The value exactly as it is stored."""


@dataclass(frozen=True)
class Schema:
    """A schema for the keys or values of a topic. It requires ``schema_registry=True``."""

    definition: str | Mapping[str, object]
    type: Literal["AVRO", "JSON", "PROTOBUF"] = "AVRO"
    _: KW_ONLY
    message: str | None = None
    """The full name of the Protobuf message. The default is the first message."""
    references: Sequence[Mapping[str, object]] | None = None
    """Each has a ``name``, ``subject`` and ``version``, as in the registry's REST API."""
    view: Literal["natural", "branches"] | None = None
    """With ``natural``, a nullable Avro field is read as its plain value, and not as ``{"string": "x"}``."""


@dataclass(frozen=True, kw_only=True)
class Topic:
    """A topic to create, with its seed records."""

    partitions: int | None = None
    config: Config | None = None
    records: Sequence[Record] = ()
    key_schema: Schema | None = None
    value_schema: Schema | None = None


def epoch_ms(time: datetime | int) -> int:
    return round(time.timestamp() * 1000) if isinstance(time, datetime) else time


def topic_body(name: str, topic: Topic) -> dict[str, object]:
    if not isinstance(topic, Topic):
        raise TypeError(f"topic {name!r} must be an odradek.Topic, not {topic!r}")
    return without_none(
        name=name,
        partitions=topic.partitions,
        config=topic.config,
        records=[record_body(record) for record in topic.records],
        keySchema=_schema_body(topic.key_schema),
        valueSchema=_schema_body(topic.value_schema),
    )


def record_body(record: Record) -> dict[str, object]:
    if not isinstance(record, Record):
        raise TypeError(f"expected an odradek.Record, not {record!r}")
    if not isinstance(record.headers, Mapping | None):
        raise TypeError(f'headers must be a dict, such as {{"trace": b"1"}}, not {record.headers!r}')
    body = without_none(
        headers=record.headers and {name: _header_body(value) for name, value in record.headers.items()},
        partition=record.partition,
        timestamp=None if record.timestamp is None else epoch_ms(record.timestamp),
    )
    for name, data in (("key", record.key), ("value", record.value)):
        if isinstance(data, _BINARY):
            body[f"{name}Base64"] = b64encode(data).decode()
        else:
            body[name] = data
    return body


def parse_record(item: Any) -> StoredRecord:
    key, key_bytes = _parse_data(item["key"], item["keyBase64"])
    value, value_bytes = _parse_data(item["value"], item["valueBase64"])
    return StoredRecord(
        topic=item["topic"],
        partition=item["partition"],
        offset=item["offset"],
        timestamp=item["timestamp"],
        key=key,
        value=value,
        headers={name: _parse_header(header) for name, header in item["headers"].items()},
        key_bytes=key_bytes,
        value_bytes=value_bytes,
    )


def _schema_body(schema: Schema | None) -> dict[str, object] | None:
    if schema is None:
        return None
    return without_none(
        schema=schema.definition,
        type=schema.type,
        message=schema.message,
        references=schema.references,
        view=schema.view,
    )


def _header_body(value: object) -> object:
    if isinstance(value, _BINARY):
        return {"base64": b64encode(value).decode()}
    return [_header_body(item) for item in value] if isinstance(value, list | tuple) else value


def _parse_header(value: Any) -> Any:
    if isinstance(value, dict):
        return b64decode(value["base64"])
    return [_parse_header(item) for item in value] if isinstance(value, list) else value


def _parse_data(decoded: object, base64: str | None) -> tuple[object, bytes | None]:
    stored = None if base64 is None else b64decode(base64)
    # The comparison tells binary data from a JSON object that has a field named "base64".
    return stored if decoded == {"base64": base64} else decoded, stored
