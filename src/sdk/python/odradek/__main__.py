"""The ``odradek`` command."""

import os
import signal
import subprocess
import sys

from ._process import bundled_command


def main() -> None:
    command = [*bundled_command(), *sys.argv[1:]]
    if sys.platform == "win32":
        # Windows cannot replace a process. The console sends Ctrl-C to the child too, which then shuts down.
        signal.signal(signal.SIGINT, lambda *_: None)
        sys.exit(subprocess.call(command))
    os.execv(command[0], command)


if __name__ == "__main__":
    main()
