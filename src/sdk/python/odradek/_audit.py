from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class AuditFinding:
    """What one client did to one partition."""

    kind: str
    """The rule, such as ``sequenceReused``."""
    severity: str
    """``loss`` or ``risk``."""
    client_id: str
    group: str | None
    topic: str
    partition: int
    offsets: Sequence[range]
    """Empty for records that never got an offset."""
    record_count: int
    sentence: str
    fix: str
    """The setting or habit that prevents it."""


@dataclass(frozen=True)
class AuditReport:
    """Where clients have lost records, or risk losing them."""

    losses: Sequence[AuditFinding]
    risks: Sequence[AuditFinding]
    accepted: Sequence[AuditFinding]
    gaps: Sequence[str]
    """A sentence for each check that is incomplete, because the audit's memory is bounded."""
    produced_records: int
    fetched_records: int


def parse_audit(report: Any) -> AuditReport:
    return AuditReport(
        losses=[_parse_finding(it) for it in report["losses"]],
        risks=[_parse_finding(it) for it in report["risks"]],
        accepted=[_parse_finding(it) for it in report["accepted"]],
        gaps=report["gaps"],
        produced_records=report["producedRecords"],
        fetched_records=report["fetchedRecords"],
    )


def _parse_finding(item: Any) -> AuditFinding:
    return AuditFinding(
        kind=item["kind"],
        severity=item["severity"],
        client_id=item["clientId"],
        group=item["group"],
        topic=item["topic"],
        partition=item["partition"],
        offsets=[range(it["first"], it["last"] + 1) for it in item["offsets"]],
        record_count=item["recordCount"],
        sentence=item["sentence"],
        fix=item["fix"],
    )
