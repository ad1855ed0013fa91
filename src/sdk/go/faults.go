package odradektest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// Fault describes which requests a fault selects, and what happens to them. A request must match every selector that
// is set. One of Error, Delay, Connection, Event, Disk, Tier and Registry is required.
type Fault struct {
	// API selects requests of a Kafka API, such as "Produce".
	API             string `json:"api,omitempty"`
	Version         *int16 `json:"version,omitempty"`
	Broker          int32  `json:"broker,omitempty"`
	Topic           string `json:"topic,omitempty"`
	Partition       *int32 `json:"partition,omitempty"`
	Group           string `json:"group,omitempty"`
	TransactionalID string `json:"transactionalId,omitempty"`
	ClientID        string `json:"clientId,omitempty"`
	// HasRecords selects a Fetch or ShareFetch only if its response contains records.
	HasRecords bool `json:"hasRecords,omitempty"`

	// Nth is the first matching request to hit, counted from 1.
	Nth int `json:"nth,omitempty"`
	// Times is the number of requests to hit. It is 1 by default with Nth or Event, and otherwise unlimited.
	Times int `json:"times,omitempty"`
	// Probability is the chance that a matching request is hit. The same Seed hits the same requests.
	Probability float64 `json:"probability,omitempty"`
	Seed        int     `json:"seed,omitempty"`

	// Error is the name of the error code to return, such as "NOT_LEADER_OR_FOLLOWER". It requires API.
	Error string `json:"error,omitempty"`
	// Level is the part of the response that carries Error: "response", "group", "transaction", "topic", "partition" or
	// "item". By default, it is where Apache Kafka reports that error.
	Level string `json:"level,omitempty"`
	// Delay delays the response. It is rounded down to milliseconds.
	Delay time.Duration `json:"-"`
	// Connection breaks the connection: "close", "cut" (in the middle of the response) or "silent".
	Connection string `json:"connection,omitempty"`
	// Event is "evict", "rebalance" or "moveCoordinator". It really happens: at a request of API, or at once without API.
	Event string `json:"event,omitempty"`
	// When is "before" if the request has no effect, and "after" if it takes effect but the client does not learn that.
	// An Event happens before the broker handles the request, or after it has responded.
	When string `json:"when,omitempty"`
	// Disk makes the disk of a single broker "full", "failing" or "slow". It takes no request selectors.
	Disk string `json:"disk,omitempty"`
	// Tier makes the object store of tiered storage "down", "denied" or "slow". It takes no request selectors.
	Tier string `json:"tier,omitempty"`

	// Registry selects requests to the built-in schema registry instead of Kafka requests: "any", "register", or "read"
	// for the lookups of a schema by subject or id. It requires Status or Delay, and its only other selector is Subject.
	Registry string `json:"registry,omitempty"`
	Subject  string `json:"subject,omitempty"`
	// Status is the HTTP status that the registry returns, from 400 to 599.
	Status int `json:"status,omitempty"`
}

// MarshalJSON returns the fault in the form of the testing API.
func (f Fault) MarshalJSON() ([]byte, error) {
	type fields Fault
	return json.Marshal(struct {
		fields
		DelayMs int64 `json:"delayMs,omitempty"`
	}{fields(f), f.Delay.Milliseconds()})
}

// ActiveFault is a fault that has been added.
type ActiveFault struct {
	kafka *Kafka
	path  string
}

// AddFault adds a fault, which applies immediately. Faults do not hit the methods of this package.
func (k *Kafka) AddFault(fault Fault) ActiveFault {
	k.t.Helper()
	var added struct{ ID int }
	k.must(http.MethodPost, "faults", nil, fault, &added)
	return ActiveFault{kafka: k, path: fmt.Sprintf("faults/%d", added.ID)}
}

// ClearFaults removes all faults.
func (k *Kafka) ClearFaults() {
	k.t.Helper()
	k.must(http.MethodDelete, "faults", nil, nil, nil)
}

// Hits returns the number of requests that the fault has hit so far.
func (f ActiveFault) Hits() int {
	f.kafka.t.Helper()
	return f.AwaitHits(0)
}

// AwaitHits waits until the fault has hit at least count requests, and returns their number.
func (f ActiveFault) AwaitHits(count int) int {
	f.kafka.t.Helper()
	query := f.kafka.waiting()
	query.Set("hits", strconv.Itoa(count))
	var state struct{ Hits int }
	f.kafka.must(http.MethodGet, f.path, query, nil, &state)
	return state.Hits
}

// Remove removes the fault.
func (f ActiveFault) Remove() {
	f.kafka.t.Helper()
	f.kafka.must(http.MethodDelete, f.path, nil, nil, nil)
}

// CutPower simulates a power loss and a restart of a single broker. Data that was not flushed is lost.
func (k *Kafka) CutPower() {
	k.t.Helper()
	k.must(http.MethodPost, "power-cut", nil, nil, nil)
}

// Request is a request that a client has sent.
type Request struct {
	API             string
	Version         int16
	ClientID        string
	Broker          int32
	Topics          []RequestTopic
	Groups          []string
	TransactionalID string
	// Errors has the names of the error codes in the response.
	Errors []string
	// Acks, Codec and RecordCount describe a Produce request. An Acks of -1 means all.
	Acks        int16
	Codec       string
	RecordCount int
}

// RequestTopic is a topic in a [Request].
type RequestTopic struct {
	Topic      string
	Partitions []int32
}

// Requests returns the requests of a Kafka API, such as "Produce", among the last 1,000 that clients have sent, oldest
// first. With an empty api, it returns all.
func (k *Kafka) Requests(api string) []Request {
	k.t.Helper()
	query := url.Values{}
	if api != "" {
		query.Set("api", api)
	}
	var response list[Request]
	k.must(http.MethodGet, "requests", query, nil, &response)
	return response.Items
}

// ClearRequests empties the list of requests, and forgets the possible causes of earlier failures.
func (k *Kafka) ClearRequests() {
	k.t.Helper()
	k.must(http.MethodDelete, "requests", nil, nil, nil)
}
