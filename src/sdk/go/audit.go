package odradektest

import (
	"net/http"
	"net/url"
)

// AuditReport says where clients have lost records, or risk losing them.
type AuditReport struct {
	// Losses are proved by the requests. Risks may be harmless, or known to the application.
	Losses []AuditFinding
	Risks  []AuditFinding
	// Accepted has the findings that an argument of [Kafka.Audit] matches.
	Accepted []AuditFinding
	// Gaps has a sentence for each check that is incomplete, because the audit's memory is bounded.
	Gaps            []string
	ProducedRecords int64
	FetchedRecords  int64
}

// AuditFinding is what one client did to one partition.
type AuditFinding struct {
	// Kind names the rule, such as "sequenceReused". Severity is "loss" or "risk".
	Kind     string
	Severity string
	ClientID string
	// Group is empty if the finding concerns a producer.
	Group     string
	Topic     string
	Partition int32
	// Offsets is empty for records that never got an offset.
	Offsets     []OffsetRange
	RecordCount int64
	// Sentence says what happened, and Fix which setting or habit prevents it.
	Sentence string
	Fix      string
}

// OffsetRange is an inclusive range of offsets.
type OffsetRange struct{ First, Last int64 }

// Audit returns the findings so far. Call it when the clients have finished. Each argument accepts known findings, as
// "KIND" or "KIND:TOPIC".
func (k *Kafka) Audit(accept ...string) AuditReport {
	k.t.Helper()
	var report AuditReport
	k.must(http.MethodGet, "audit", url.Values{"accept": accept}, nil, &report)
	return report
}

// ClearAudit starts a new audit, which knows nothing of earlier requests.
func (k *Kafka) ClearAudit() {
	k.t.Helper()
	k.must(http.MethodDelete, "audit", nil, nil, nil)
}
