package odradektest

import (
	"net/http"
	"time"
)

// Clock is the broker's virtual clock. When a method returns, all work that has become due is done: retention,
// compaction, transaction timeouts and offset expiration. Clients keep their own clocks.
type Clock struct{ kafka *Kafka }

// Clock returns the broker's virtual clock.
func (k *Kafka) Clock() Clock {
	return Clock{kafka: k}
}

// Now returns the broker's time.
func (c Clock) Now() time.Time {
	c.kafka.t.Helper()
	var response struct{ Now time.Time }
	c.kafka.must(http.MethodGet, "time", nil, nil, &response)
	return response.Now
}

// Advance moves the clock forward. Group members keep their sessions.
func (c Clock) Advance(by time.Duration) {
	c.kafka.t.Helper()
	c.change(map[string]any{"advance": by.Milliseconds()})
}

// AdvanceAndExpireSessions moves the clock forward, as if group members had sent no heartbeat during that time.
func (c Clock) AdvanceAndExpireSessions(by time.Duration) {
	c.kafka.t.Helper()
	c.change(map[string]any{"advance": by.Milliseconds(), "expireSessions": true})
}

// Set sets the clock, which keeps running unless it is frozen.
func (c Clock) Set(to time.Time) {
	c.kafka.t.Helper()
	c.change(map[string]any{"set": to.UnixMilli()})
}

// Freeze stops the clock until [Clock.Resume] is called.
func (c Clock) Freeze() {
	c.kafka.t.Helper()
	c.change(map[string]any{"frozen": true})
}

// Resume lets a frozen clock run again.
func (c Clock) Resume() {
	c.kafka.t.Helper()
	c.change(map[string]any{"frozen": false})
}

func (c Clock) change(body map[string]any) {
	c.kafka.t.Helper()
	c.kafka.must(http.MethodPost, "time", nil, body, nil)
}
