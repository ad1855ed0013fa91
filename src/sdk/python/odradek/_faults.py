from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from ._api import Api
from ._errors import is_own_error
from ._json import without_none

__tracebackhide__ = is_own_error


class Fault:
    """A fault that `Faults.add` has added."""

    def __init__(self, api: Api, fault_id: int) -> None:
        self._api = api
        self._path = f"faults/{fault_id}"

    @property
    def hits(self) -> int:
        """The number of requests that the fault has affected."""
        return int(self._api.call("GET", self._path)["hits"])

    def hit(self, count: int = 1, *, timeout: float | None = None) -> None:
        """Waits until the fault has affected `count` requests. A `WaitError` lists what clients sent instead."""
        self._api.wait("GET", self._path, timeout, hits=count)

    def remove(self) -> None:
        self._api.call("DELETE", self._path)


class Faults:
    """Fault injection. Faults never affect the calls of this package."""

    def __init__(self, api: Api) -> None:
        self._api = api

    def add(
        self,
        *,
        api: str | None = None,
        version: int | None = None,
        broker: int | None = None,
        topic: str | None = None,
        partition: int | None = None,
        group: str | None = None,
        transactional_id: str | None = None,
        client_id: str | None = None,
        has_records: bool | None = None,
        nth: int | None = None,
        times: int | None = None,
        probability: float | None = None,
        seed: int | None = None,
        error: str | None = None,
        level: Literal["response", "group", "transaction", "topic", "partition", "item"] | None = None,
        delay_ms: int | None = None,
        connection: Literal["close", "cut", "silent"] | None = None,
        event: Literal["evict", "rebalance", "moveCoordinator"] | None = None,
        when: Literal["before", "after"] | None = None,
        disk: Literal["full", "failing", "slow"] | None = None,
        tier: Literal["down", "denied", "slow"] | None = None,
        registry: Literal["any", "register", "read"] | None = None,
        subject: str | None = None,
        status: int | None = None,
    ) -> Fault:
        """Adds a fault for the requests that match all of the arguments from `api` to `has_records`.

        One of `error`, `delay_ms`, `connection`, `event`, `disk`, `tier` and `registry` is required.
        `registry` and `subject` select requests to the schema registry, which get the HTTP `status` or `delay_ms`.
        An `event` really happens: at a request of `api`, or at once without `api`.
        The fault begins with the `nth` matching request. With `nth` or `event`, `times` is 1 by default.
        An invalid fault raises `OdradekError`.

        >>> kafka.faults.add(api="Produce", topic="orders", error="NOT_LEADER_OR_FOLLOWER", times=2)
        """
        body = without_none(
            api=api,
            version=version,
            broker=broker,
            topic=topic,
            partition=partition,
            group=group,
            transactionalId=transactional_id,
            clientId=client_id,
            hasRecords=has_records,
            nth=nth,
            times=times,
            probability=probability,
            seed=seed,
            error=error,
            level=level,
            delayMs=delay_ms,
            connection=connection,
            event=event,
            when=when,
            disk=disk,
            tier=tier,
            registry=registry,
            subject=subject,
            status=status,
        )
        return Fault(self._api, self._api.call("POST", "faults", body)["id"])

    def clear(self) -> None:
        """Removes all faults."""
        self._api.call("DELETE", "faults")


@dataclass(frozen=True)
class Request:
    """A request that a client has sent. `acks`, `codec` and `record_count` are None except for Produce."""

    api: str
    version: int
    client_id: str | None
    broker: int
    timestamp: int
    topics: Mapping[str, Sequence[int]]
    """The partitions by topic."""
    groups: Sequence[str]
    transactional_id: str | None
    errors: Sequence[str]
    """The names of the errors in the response."""
    acks: int | None
    codec: str | None
    record_count: int | None


def parse_request(item: Any) -> Request:
    return Request(
        api=item["api"],
        version=item["version"],
        client_id=item["clientId"],
        broker=item["broker"],
        timestamp=item["timestamp"],
        topics={it["topic"]: it["partitions"] for it in item["topics"]},
        groups=item["groups"],
        transactional_id=item["transactionalId"],
        errors=item.get("errors", []),
        acks=item.get("acks"),
        codec=item.get("codec"),
        record_count=item.get("recordCount"),
    )
