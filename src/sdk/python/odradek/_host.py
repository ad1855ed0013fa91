"""Starts brokers in ``odradek host``, a child process that has its code loaded already."""

from __future__ import annotations

import atexit
import json
import logging
import os
import re
import shutil
import socket
import sys
import threading
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from . import _json
from ._errors import OdradekError
from ._process import STARTUP_SECONDS_MAX, BrokerProcess, Child, child_command, child_environment, last_lines

_LOGGER = logging.getLogger("odradek")
_LOG_BYTES_MAX = 64 * 1024
# Windows cannot delete the working directory of a running process, so a host must not linger in a test's own directory.
_LASTING_DIRECTORY = Path.cwd() if sys.platform == "win32" else None


def start_broker(options: Sequence[str], *, own_process: bool) -> HostedBroker | BrokerProcess:
    """Starts a broker in the host if that works. Otherwise a process of its own starts it, or reports why it cannot."""
    if not own_process:
        # A plug-in that forbids Python's sockets, such as pytest-socket, raises a RuntimeError.
        with suppress(OSError, RuntimeError):
            environment = child_environment()
            return HostedBroker(_Host.acquire(environment), options, environment)
    return BrokerProcess(options)


def _context() -> object:
    """Returns what a new process would take from this one, besides its environment."""
    command = child_command()
    program = Path(shutil.which(command[-1]) or command[-1]).stat()
    return command, program.st_ino, program.st_mtime_ns, Path.cwd(), Path().stat().st_ino


class _Host:
    """New brokers start in the current host. Any other host ends with its last broker."""

    _lock = threading.RLock()
    _current: _Host | None = None

    def __init__(self, context: object, environment: dict[str, str]) -> None:
        self._environment = environment
        self._context = context
        self._owner = os.getpid()
        self._brokers = 0
        self._child: Child | None = None
        try:
            self._child = Child(["host"])
        except OdradekError as error:
            # An older executable has no such command. A Python warning would fail suites that make warnings errors.
            _LOGGER.warning("odradek: the host failed, so each broker gets a process: %s", error)
        self._process_variables: str | None = self._child.addresses.get("processVariables") if self._child else None

    @classmethod
    def acquire(cls, environment: dict[str, str]) -> _Host:
        context = _context()
        with cls._lock:
            host = cls._current
            if host is None or not host._can_serve(context, environment):
                cls.retire()
                host = cls._current = cls(context, environment)
            host._brokers += 1
            if _LASTING_DIRECTORY not in (None, Path.cwd()):
                cls.retire()
            return host

    @classmethod
    def retire(cls) -> None:
        with cls._lock:
            host, cls._current = cls._current, None
            if host is not None:
                host._stop_if_unused()

    @classmethod
    def after_fork(cls) -> None:
        cls._lock = threading.RLock()
        if cls._current is not None and cls._current._child is not None:
            cls._current._child.disown()
        cls._current = None

    def is_inherited(self) -> bool:
        return self._owner != os.getpid()

    def release(self) -> None:
        with self._lock:
            self._brokers -= 1
            self._stop_if_unused()

    def receive(self, connection: socket.socket) -> bytes:
        """Reads a part of a response. A host that hangs gets no further brokers."""
        try:
            return connection.recv(65536)
        except OSError as error:
            _LOGGER.warning("odradek: the host does not respond, and gets no further brokers: %s", error)
            with self._lock:
                if self is self._current:
                    self.retire()
            raise

    def log(self) -> str:
        return self._child.log() if self._child else ""

    def request_broker(self, options: Sequence[str], environment: dict[str, str]) -> socket.socket:
        # Only a host that has announced its process variables takes the field `env`.
        body = _json.without_none(args=list(options), env=environment if self._process_variables else None)
        return self.send("POST", "brokers", json.dumps(body).encode())

    def send(self, method: str, path: str, body: bytes = b"") -> socket.socket:
        """Sends a request with HTTP/1.0, whose response has no chunks and ends with the connection."""
        if self._child is None:
            raise ConnectionError("the host did not start")
        url = urlsplit(self._child.addresses["hostUrl"])
        with ExitStack() as on_failure:
            connection = on_failure.enter_context(socket.socket())
            connection.settimeout(STARTUP_SECONDS_MAX)
            connection.connect((url.hostname, url.port))
            head = f"{method} {url.path}/{path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n"
            connection.sendall(head.encode() + body)
            on_failure.pop_all()
        return connection

    def _can_serve(self, context: object, environment: dict[str, str]) -> bool:
        """Only the variables that apply to the host's whole process must be equal. A broker gets the others itself."""
        if self._context != context or (self._child and not self._child.is_running()):
            return False
        changed = {name for name, _ in self._environment.items() ^ environment.items()} - {"PYTEST_CURRENT_TEST"}
        return not any(re.match(self._process_variables or "", name, re.IGNORECASE) for name in changed)

    def _stop_if_unused(self) -> None:
        if self._brokers == 0 and self is not self._current and self._child is not None:
            self._child.stop()


class HostedBroker:
    """A broker in a host. It ends when the connection that created it closes."""

    def __init__(self, host: _Host, options: Sequence[str], environment: dict[str, str]) -> None:
        self._host = host
        self._log = b""
        self._stopping = threading.Lock()
        with ExitStack() as cleanup:
            cleanup.callback(host.release)
            self._connection = cleanup.enter_context(host.request_broker(options, environment))
            self.addresses = self._read_addresses()
            self._connection.settimeout(None)
            self._reader = threading.Thread(target=self._read_log, name="odradek-log", daemon=True)
            self._reader.start()
            self._cleanup = cleanup.pop_all()

    def log(self) -> str:
        """Returns the last warnings and errors of the broker, and what the host has printed if it has failed."""
        return f"{last_lines(self._log)}\n{self._host.log()}".strip()

    def stop(self) -> None:
        if self._host.is_inherited() or not self._stopping.acquire(blocking=False):
            return
        with self._cleanup:
            # The host responds when the ports are free. If it has ended, they are free too.
            path = f"brokers/{self.addresses['id']}"
            with suppress(OSError, RuntimeError), self._host.send("DELETE", path) as connection:
                self._host.receive(connection)
            with suppress(OSError):
                self._connection.shutdown(socket.SHUT_RDWR)
            self._reader.join()

    def _read_addresses(self) -> Any:
        received = b""
        while more := self._host.receive(self._connection):
            received += more
            line, is_whole, self._log = received.partition(b"\r\n\r\n")[2].partition(b"\n")
            if is_whole and received.startswith(b"HTTP/1.1 201 "):
                return _json.loads(line)
        raise ConnectionError("the host did not start the broker")

    def _read_log(self) -> None:
        with suppress(OSError):
            while more := self._connection.recv(65536):
                self._log = (self._log + more)[-_LOG_BYTES_MAX:]


atexit.register(_Host.retire)
if sys.platform != "win32":
    os.register_at_fork(after_in_child=_Host.after_fork)
