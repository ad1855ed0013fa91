class OdradekError(Exception):
    """The broker failed to start, has exited, or rejected a call. The message names the cause."""


class WaitError(OdradekError, TimeoutError):
    """A wait timed out. The message says what the broker found instead, and names the possible causes."""


class OdradekWarning(UserWarning):
    """A config or a topic name is probably a mistake. The message names it."""


def is_own_error(excinfo: object) -> bool:
    """As a module's ``__tracebackhide__``, makes pytest hide that module's frames for an `OdradekError`."""
    return isinstance(getattr(excinfo, "value", None), OdradekError)
