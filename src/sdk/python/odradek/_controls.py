"""Virtual time, snapshots, and the brokers of a cluster."""

import os
from datetime import datetime, timedelta
from pathlib import Path

from ._api import Api
from ._errors import OdradekError, is_own_error
from ._records import epoch_ms

__tracebackhide__ = is_own_error


class Clock:
    """The broker's clock. When a call returns, retention, compaction and timeouts that became due have happened."""

    def __init__(self, api: Api) -> None:
        self._api = api

    def now(self) -> datetime:
        # Python 3.10 does not parse the suffix Z.
        return datetime.fromisoformat(self._api.call("GET", "time")["now"].replace("Z", "+00:00"))

    def advance(self, by: timedelta | str, *, expire_sessions: bool = False) -> None:
        """Moves the clock forward, for example by ``"8d"``. Group members stay unless `expire_sessions` is set."""
        if not isinstance(by, timedelta | str):
            raise TypeError(f'expected a timedelta or a duration such as "90s", not {by!r}')
        duration = by if isinstance(by, str) else round(by / timedelta(milliseconds=1))
        self._api.call("POST", "time", {"advance": duration, "expireSessions": expire_sessions})

    def set(self, to: datetime) -> None:
        self._api.call("POST", "time", {"set": epoch_ms(to)})

    def freeze(self) -> None:
        """Stops the clock. Only `advance` and `set` move a frozen clock."""
        self._api.call("POST", "time", {"frozen": True})

    def resume(self) -> None:
        self._api.call("POST", "time", {"frozen": False})


class Snapshot:
    """The complete state of a broker or cluster, held in its memory until it stops."""

    def __init__(self, api: Api, snapshot_id: int) -> None:
        self._api = api
        self._path = f"snapshots/{snapshot_id}"

    def restore(self) -> None:
        """Returns the broker to this state. Clients stay connected, and group members rejoin."""
        self._api.call("POST", self._path)

    def save(self, directory: str | os.PathLike[str]) -> None:
        """Writes the snapshot to a new or empty directory, which ``start(snapshot=directory)`` can load."""
        root = Path(directory)
        if root.exists() and any(root.iterdir()):
            raise OdradekError(f"cannot save the snapshot: {root} is not empty")
        for file in self._api.call("GET", self._path)["files"]:
            path = root / file["path"]
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(self._api.download("GET", f"{self._path}/files", path=file["path"]))

    def delete(self) -> None:
        """Frees the snapshot. A broker keeps at most 100."""
        self._api.call("DELETE", self._path)


class Broker:
    """One broker of a cluster."""

    def __init__(self, api: Api, node_id: int, bootstrap_servers: str) -> None:
        self._api = api
        self.node_id = node_id
        self.bootstrap_servers = bootstrap_servers

    def kill(self) -> None:
        """Stops the broker immediately, like SIGKILL. The controller elects new leaders about 3 s later."""
        self._api.call("POST", f"brokers/{self.node_id}/kill")

    def stop(self) -> None:
        """Performs a controlled shutdown."""
        self._api.call("POST", f"brokers/{self.node_id}/stop")

    def restart(self) -> None:
        """Starts the broker again with its data and address. A running broker is stopped first."""
        self._api.call("POST", f"brokers/{self.node_id}/restart")
