from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from ._api import Api, segment
from ._errors import is_own_error
from ._json import without_none
from ._records import epoch_ms

__tracebackhide__ = is_own_error


@dataclass(frozen=True)
class GroupMember:
    member_id: str
    client_id: str
    assignment: Mapping[str, Sequence[int]]
    """The assigned partitions by topic."""


@dataclass(frozen=True)
class GroupOffset:
    topic: str
    partition: int
    offset: int
    """The committed offset, which is the next one to read."""
    end: int
    """The last stable offset of the partition."""


class Group:
    """A classic, consumer or share group. The waits raise `WaitError` with the reason why the group is behind."""

    def __init__(self, api: Api, group_id: str) -> None:
        self._api = api
        self._path = f"groups/{segment(group_id)}"

    def ready(self, members: int | None = None, *, timeout: float | None = None) -> list[GroupMember]:
        """Waits until the group has exactly `members` members (default: at least one), and each is consuming."""
        query = {"ready": True} if members is None else {"members": members}
        found = self._api.wait("GET", self._path, timeout, **query)["members"]
        return [GroupMember(it["memberId"], it["clientId"], it["assignment"]) for it in found]

    def caught_up(self, *, timeout: float | None = None) -> None:
        """Waits until the group has committed the end offset of each of its partitions."""
        self._api.wait("GET", self._path, timeout, caughtUp=True)

    def offsets(self, *, timeout: float | None = None) -> list[GroupOffset]:
        """Returns the committed offsets."""
        found = self._api.wait("GET", self._path, timeout)["offsets"]
        return [GroupOffset(it["topic"], it["partition"], it["offset"], it["end"]) for it in found]

    def reset(
        self,
        to: Literal["earliest", "latest"] | datetime = "earliest",
        *,
        topics: Sequence[str] | None = None,
        timeout: float | None = None,
    ) -> None:
        """Waits until all members have left, and resets the offsets in `topics` (default: all that it has read)."""
        body = without_none(to=epoch_ms(to) if isinstance(to, datetime) else to, topics=topics)
        self._api.wait("POST", f"{self._path}/reset", timeout, body)
