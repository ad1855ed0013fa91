"""An Apache-Kafka-compatible broker for tests. With pytest, use the ``kafka`` fixture. Otherwise call `start`."""

from ._audit import AuditFinding, AuditReport
from ._connect import Connector
from ._controls import Broker, Clock, Snapshot
from ._errors import OdradekError, OdradekWarning, WaitError
from ._faults import Fault, Faults, Request
from ._groups import Group, GroupMember, GroupOffset
from ._kafka import Kafka, start
from ._records import Record, Schema, StoredRecord, Topic

__all__ = [
    "AuditFinding",
    "AuditReport",
    "Broker",
    "Clock",
    "Connector",
    "Fault",
    "Faults",
    "Group",
    "GroupMember",
    "GroupOffset",
    "Kafka",
    "OdradekError",
    "OdradekWarning",
    "Record",
    "Request",
    "Schema",
    "Snapshot",
    "StoredRecord",
    "Topic",
    "WaitError",
    "start",
]
