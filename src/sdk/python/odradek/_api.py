"""The client of the broker's HTTP testing API and of Connect's REST API."""

import ssl
from collections.abc import Callable
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from . import _json
from ._errors import OdradekError, WaitError, is_own_error
from ._security import Security

__tracebackhide__ = is_own_error

_WAIT_SECONDS_MAX = 60
# The broker ends every wait within 60 s. This limit only detects a broker that hangs.
_RESPONSE_SECONDS_MAX = 120


def segment(name: str) -> str:
    return quote(name, safe="")


def check_timeout(seconds: float) -> float:
    if not 0 <= seconds <= _WAIT_SECONDS_MAX:
        raise ValueError(f"timeout must be from 0 to {_WAIT_SECONDS_MAX} seconds, not {seconds}")
    return seconds


class Api:
    def __init__(self, base_url: str, timeout: float, log: Callable[[], str], security: Security) -> None:
        self._base = urlsplit(base_url)
        self._timeout = timeout
        self._log = log
        self._security = security

    def at(self, base_url: str) -> "Api":
        return Api(base_url, self._timeout, self._log, self._security)

    def call(self, method: str, path: str, /, body: object = None, **query: object) -> Any:
        """Returns the parsed response, or None if it is empty. Query parameters that are None are omitted."""
        content = self.download(method, path, body, **query)
        return _json.loads(content) if content else None

    def wait(self, method: str, path: str, timeout: float | None, body: object = None, **query: object) -> Any:
        """Calls a route that waits, with the default timeout if `timeout` is None."""
        seconds = self._timeout if timeout is None else check_timeout(timeout)
        return self.call(method, path, body, timeoutMs=round(seconds * 1000), **query)

    def download(self, method: str, path: str, /, body: object = None, **query: object) -> bytes:
        parameters = {name: text(value) for name, value in query.items() if value is not None}
        content = None if body is None else _json.dumps(body).encode()
        headers = self._security.http_headers()
        if content is not None:
            headers["content-type"] = "application/json"
        try:
            # `urllib.request` would send the request to the proxy in `http_proxy`.
            with closing(self._connect()) as connection:
                connection.request(method, f"{self._base.path}/{path}?{urlencode(parameters)}", content, headers)
                response = connection.getresponse()
                content = response.read()
        except (OSError, HTTPException) as error:
            raise OdradekError(f"the broker does not respond: {error}\n{self._log()}".rstrip()) from error
        if response.status < HTTPStatus.BAD_REQUEST:
            return content
        failure = _json.loads(content)
        message = failure.get("message") or failure["error"]
        raise WaitError(message) if response.status == HTTPStatus.REQUEST_TIMEOUT else OdradekError(message)

    def _connect(self) -> HTTPConnection:
        if self._base.scheme == "http":
            return HTTPConnection(self._base.netloc, timeout=_RESPONSE_SECONDS_MAX)
        context = ssl.create_default_context(cafile=self._security.ca_file)
        return HTTPSConnection(self._base.netloc, timeout=_RESPONSE_SECONDS_MAX, context=context)


def text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
