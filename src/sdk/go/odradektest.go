// Package odradektest starts a Kafka-compatible broker for a Go test, without Docker or a JVM.
//
//	func TestBilling(t *testing.T) {
//		kafka := odradektest.Start(t)
//		startBilling(t, kafka.Addrs...) // the code under test
//		kafka.Group("billing").Ready()
//		kafka.Produce("orders", odradektest.Record{Key: "1", Value: Order{Total: 3}})
//		bills := kafka.AwaitRecords("bills", 1)
//	}
//
// The broker keeps its data in memory, in a child process that later tests reuse. It ends with the test, even if the
// test process is killed. The package runs the executable that the environment variable ODRADEK_EXECUTABLE names, or
// else "odradek" on the PATH.
//
// The methods of [Kafka], and of the values that it returns, report an error with [testing.TB.Fatalf]. They must
// therefore be called from the goroutine that runs the test.
package odradektest

import (
	"errors"
	"net/url"
	"strconv"
	"testing"
	"time"
)

// Kafka is one test's view of a running broker or cluster.
type Kafka struct {
	*Server
	t       testing.TB
	state   *testState
	timeout time.Duration
	// schema overrides the default use of the schema registry. It is "true", "false" or empty.
	schema string
}

// Start starts a broker on a free port, and stops it when the test and its subtests have ended. If the test has
// failed, the recent client requests are logged first.
func Start(t testing.TB, options ...Option) *Kafka {
	t.Helper()
	server, err := newServer(options, t.Name(), t.Log)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	return server.For(t)
}

// For returns a view of the server that reports errors to t. Use it in a subtest, or to share a server between
// tests. If t fails, the recent client requests are logged, unless a subtest has logged them.
func (s *Server) For(t testing.TB) *Kafka {
	t.Helper()
	return &Kafka{Server: s, t: t, state: s.watch(t), timeout: s.timeout}
}

// Within returns a view whose methods wait for timeout, at most one minute.
//
//	kafka.Within(30 * time.Second).Group("billing").CaughtUp()
func (k *Kafka) Within(timeout time.Duration) *Kafka {
	view := *k
	view.timeout = timeout
	return &view
}

// must calls the testing API, and fails the test on an error.
func (k *Kafka) must(method, path string, query url.Values, body, response any) {
	k.t.Helper()
	if err := k.call(method, path, query, body, response); err != nil {
		k.fail(err)
	}
}

// fail ends the test with the error of a call to the broker.
func (k *Kafka) fail(err error) {
	k.t.Helper()
	k.state.hasFailedCall.Store(true)
	k.state.hasTimedOut.Store(errors.As(err, new(waitError)))
	k.t.Fatalf("odradektest: %v", err)
}

// waiting returns the query of a route that waits.
func (k *Kafka) waiting() url.Values {
	return url.Values{"timeoutMs": {strconv.FormatInt(k.timeout.Milliseconds(), 10)}}
}
