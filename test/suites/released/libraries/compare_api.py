"""Prints the changes by which the installed package breaks the API of the sources in the given folder."""

import sys

import griffe


def is_new_hook_argument(change: griffe.Breakage) -> bool:
    """Only pytest calls this hook, and it passes `call` if the hook names it."""
    return (
        change.obj.path == "odradek.pytest_plugin.pytest_runtest_makereport"
        and change.kind is griffe.BreakageKind.PARAMETER_ADDED_REQUIRED
        and change.new_value.name == "call"
    )


released = griffe.load("odradek", search_paths=[sys.argv[1]], resolve_aliases=True)
installed = griffe.load("odradek", resolve_aliases=True)
breaks = [change for change in griffe.find_breaking_changes(released, installed) if not is_new_hook_argument(change)]
for change in breaks:
    print(change.explain(griffe.ExplanationStyle.MARKDOWN))
sys.exit(1 if breaks else 0)
