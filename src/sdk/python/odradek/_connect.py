from ._api import Api, segment, text
from ._errors import is_own_error
from ._records import Config

__tracebackhide__ = is_own_error


class Connector:
    """A connector in the broker's Connect worker. It need not exist yet."""

    def __init__(self, api: Api, connect_api: Api, name: str) -> None:
        self._api = api
        self._connect_api = connect_api
        self._path = f"connectors/{segment(name)}"

    def apply(self, config: Config) -> None:
        """Creates the connector, or replaces its config. An invalid config raises `OdradekError` with every reason."""
        self._connect_api.call("PUT", f"{self._path}/config", {key: text(value) for key, value in config.items()})

    def ready(self, *, timeout: float | None = None) -> None:
        """Waits until the connector and all its tasks are RUNNING. A failed task raises `OdradekError` at once."""
        self._api.wait("GET", self._path, timeout, ready=True)

    def delete(self) -> None:
        """Deletes the connector. Its offsets are kept."""
        self._connect_api.call("DELETE", self._path)
