"""Prints the changes by which the installed package breaks the API of the sources in the given folder."""

import sys

import griffe


def is_new_hook_argument(change: griffe.Breakage) -> bool:
    """Only pytest calls a hook, and it passes whichever of its arguments the hook names."""
    is_hook = change.obj.path.startswith("odradek.pytest_plugin.pytest_")
    return is_hook and change.kind is griffe.BreakageKind.PARAMETER_ADDED_REQUIRED


released = griffe.load("odradek", search_paths=[sys.argv[1]], resolve_aliases=True)
installed = griffe.load("odradek", resolve_aliases=True)
breaks = [change for change in griffe.find_breaking_changes(released, installed) if not is_new_hook_argument(change)]
for change in breaks:
    print(change.explain(griffe.ExplanationStyle.MARKDOWN))
sys.exit(1 if breaks else 0)
