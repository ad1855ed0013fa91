package odradektest

import (
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// Group has the helpers for one classic, consumer, share or streams group.
type Group struct {
	kafka *Kafka
	path  string
}

// Member is a member of a group.
type Member struct {
	MemberID string
	ClientID string
	// Assignment has the assigned partitions of each topic.
	Assignment map[string][]int32
}

// GroupOffset is a group's committed offset in one partition.
type GroupOffset struct {
	Topic     string
	Partition int32
	// Offset is the next offset to read. For a share group, it is the start offset.
	Offset int64
	// End is the last stable offset of the partition.
	End int64
}

type groupState struct {
	Members []Member
	Offsets []GroupOffset
}

// Group returns the helpers for a group, which does not have to exist yet.
func (k *Kafka) Group(id string) Group {
	return Group{kafka: k, path: "groups/" + url.PathEscape(id)}
}

// Ready waits until the group is stable, has a member, and has a position in every assigned partition. A record that
// is produced afterwards reaches the group, even if its consumers start at the end of the log.
func (g Group) Ready() []Member {
	g.kafka.t.Helper()
	return g.await("ready", "true").Members
}

// ReadyWith is like [Group.Ready], but waits for exactly this many members.
func (g Group) ReadyWith(members int) []Member {
	g.kafka.t.Helper()
	return g.await("members", strconv.Itoa(members)).Members
}

// CaughtUp waits until the group has committed the end offset of each of its partitions. Call [Group.Ready] first:
// for an empty group, only partitions with a committed offset are checked.
func (g Group) CaughtUp() {
	g.kafka.t.Helper()
	g.await("caughtUp", "true")
}

// Offsets returns the group's committed offsets.
func (g Group) Offsets() []GroupOffset {
	g.kafka.t.Helper()
	return g.await("caughtUp", "false").Offsets
}

// ResetToEarliest waits until all members have left, and then moves the group's offsets to the start of the log.
// Without topics, it resets those in which the group has committed offsets.
func (g Group) ResetToEarliest(topics ...string) {
	g.kafka.t.Helper()
	g.reset("earliest", topics)
}

// ResetToLatest is like [Group.ResetToEarliest], but moves the offsets to the end of the log.
func (g Group) ResetToLatest(topics ...string) {
	g.kafka.t.Helper()
	g.reset("latest", topics)
}

// ResetToTime is like [Group.ResetToEarliest], but moves the offsets to the first record at or after a time.
func (g Group) ResetToTime(at time.Time, topics ...string) {
	g.kafka.t.Helper()
	g.reset(at.UnixMilli(), topics)
}

func (g Group) await(condition, value string) groupState {
	g.kafka.t.Helper()
	query := g.kafka.waiting()
	query.Set(condition, value)
	var state groupState
	g.kafka.must(http.MethodGet, g.path, query, nil, &state)
	return state
}

func (g Group) reset(to any, topics []string) {
	g.kafka.t.Helper()
	body := map[string]any{"to": to}
	if len(topics) > 0 {
		body["topics"] = topics
	}
	g.kafka.must(http.MethodPost, g.path+"/reset", g.kafka.waiting(), body, nil)
}
