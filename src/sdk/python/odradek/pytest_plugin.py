"""The pytest plug-in: the ``kafka`` fixture and marker, and the broker's report for a failed test."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from typing import TYPE_CHECKING, Any

import pytest

from ._errors import WaitError
from ._kafka import Kafka, start

if TYPE_CHECKING:
    from pluggy import Result

_BROKER = pytest.StashKey[Kafka]()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "kafka(**options): the options of odradek.start for the kafka fixture")


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[Kafka]:
    """A new in-memory Kafka broker for this test. ``@pytest.mark.kafka(...)`` sets the options of `odradek.start`."""
    options: dict[str, Any] = {}
    # A test's marker overrides the same option in the marker of its class or module.
    for marker in request.node.iter_markers("kafka"):
        if marker.args:
            raise TypeError('pytest.mark.kafka takes only keyword arguments, such as topics=["orders"]')
        options = {**marker.kwargs, **options}
    with start(**options) as broker:
        request.node.stash[_BROKER] = broker
        yield broker


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, Result[pytest.TestReport], None]:
    report = (yield).get_result()
    if not report.failed or report.when == "teardown":
        return
    # `funcargs` has the brokers of the user's own fixtures, but is incomplete if a fixture has failed.
    values = [item.stash.get(_BROKER, None), *(getattr(item, "funcargs", None) or {}).values()]
    is_wait = call.excinfo is not None and _includes_wait(call.excinfo.value, set())
    for broker in dict.fromkeys(value for value in values if isinstance(value, Kafka)):
        report.sections.append((f"Kafka broker {broker.bootstrap_servers}", broker.report(new_causes_only=is_wait)))


def _includes_wait(error: BaseException | None, seen: set[int]) -> bool:
    """Returns whether pytest prints a failed wait as part of this error. Causes can form a cycle."""
    if error is None or id(error) in seen:
        return False
    seen.add(id(error))
    earlier = error.__cause__ if error.__suppress_context__ else error.__context__
    return isinstance(error, WaitError) or _includes_wait(earlier, seen)
