class OdradekError(Exception):
    """The broker failed to start, has exited, or rejected a call. The message names the cause."""


class WaitError(OdradekError, TimeoutError):
    """A wait timed out. The message says what the broker found instead."""


class OdradekWarning(UserWarning):
    """A config or a topic name is probably a mistake. The message names it."""
