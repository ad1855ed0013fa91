"""Prints the changes by which the installed package breaks the API of the sources in the given folder."""

import sys

import griffe

released = griffe.load("odradek", search_paths=[sys.argv[1]], resolve_aliases=True)
installed = griffe.load("odradek", resolve_aliases=True)
breaks = list(griffe.find_breaking_changes(released, installed))
for change in breaks:
    print(change.explain(griffe.ExplanationStyle.MARKDOWN))
sys.exit(1 if breaks else 0)
