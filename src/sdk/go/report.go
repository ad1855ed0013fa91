package odradektest

import (
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

// testState is what all views of one test share. It decides which report the test logs if it fails.
type testState struct {
	hasFailedCall      atomic.Bool
	hasTimedOut        atomic.Bool
	hasReportedSubtest atomic.Bool
}

// watch returns the state of t, and makes t log at most one report when it has failed.
func (s *Server) watch(t testing.TB) *testState {
	t.Helper()
	name := t.Name()
	stored, isWatched := s.tests.LoadOrStore(name, new(testState))
	state := stored.(*testState)
	if isWatched {
		return state
	}
	t.Cleanup(func() {
		t.Helper()
		s.tests.Delete(name)
		// A subtest that fails also fails its parents, which would only repeat its report.
		if !t.Failed() || state.hasReportedSubtest.Load() && !state.hasFailedCall.Load() {
			return
		}
		// A wait that has timed out has logged its possible causes.
		t.Log("odradektest: " + s.report(state.hasTimedOut.Load()))
		s.tests.Range(func(other, otherState any) bool {
			if strings.HasPrefix(name, other.(string)+"/") {
				otherState.(*testState).hasReportedSubtest.Store(true)
			}
			return true
		})
	})
	return state
}

// Report returns the recent client requests, the pending ones, the possible causes, and the end of the broker's log.
func (s *Server) Report() string {
	return s.report(false)
}

func (s *Server) report(newCausesOnly bool) string {
	query := url.Values{}
	if newCausesOnly {
		query.Set("newCausesOnly", "true")
	}
	var response struct{ Report string }
	if err := s.call(http.MethodGet, "report", query, nil, &response); err != nil {
		response.Report = "The report is not available: " + err.Error()
	}
	if log := s.backend.log(); log != "" {
		return response.Report + "\nThe broker's log ends with:\n" + log
	}
	return response.Report
}
