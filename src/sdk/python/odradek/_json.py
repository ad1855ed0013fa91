"""JSON that keeps every digit of a number. The standard library rounds long fractions and cannot write a `Decimal`."""

import json
import math
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

# `json.dumps` with an option creates an encoder in every call.
_encode = json.JSONEncoder(allow_nan=False).encode


def dumps(value: object) -> str:
    if isinstance(value, str):
        return _encode(value)
    if type(value) is int or (type(value) is float and math.isfinite(value)):
        return repr(value)
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise ValueError(f"JSON cannot represent {value}")
        return str(value)
    if isinstance(value, Mapping):
        return "{" + ",".join([f"{_name(name)}:{dumps(item)}" for name, item in value.items()]) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(dumps, value)) + "]"
    return _encode(value)


def loads(text: bytes | str) -> Any:
    """Parses JSON. A fraction becomes a `float`, or a `Decimal` if a `float` would change it."""
    return json.loads(text, parse_float=_parse_fraction)


def without_none(**fields: object) -> dict[str, object]:
    return {name: value for name, value in fields.items() if value is not None}


def _name(name: object) -> str:
    if not isinstance(name, str):
        raise TypeError(f"the keys of a JSON object must be strings, not {name!r}")
    return _encode(name)


def _parse_fraction(text: str) -> float | Decimal:
    rounded = float(text)
    return rounded if repr(rounded) == text or Decimal(repr(rounded)) == Decimal(text) else Decimal(text)
