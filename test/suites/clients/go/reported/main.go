// The Go programs of ../../testing/reported-pairs.js. Usage: reported NAME VERSION [regression]
package main

import (
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const patience = 20 * time.Second

var (
	brokers = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	isBuggy = os.Args[2] == "buggy"
)

// tests holds a program's ordinary tests, and the one named "regression".
type tests map[string]func(*testing.T)

func main() {
	program := map[string]tests{
		"consume-once":       consumeOnce,
		"last-commit":        lastCommit,
		"read-error":         readError,
		"stays-paused":       staysPaused,
		"unflushed-shutdown": unflushedShutdown,

		"franz-bad-record":  franzBadRecord,
		"sarama-bad-record": saramaBadRecord,
		"dropped-batch":     droppedBatch,
	}[os.Args[1]]
	var selected []testing.InternalTest
	for _, name := range slices.Sorted(maps.Keys(program)) {
		if (name == "regression") == slices.Contains(os.Args[3:], "regression") {
			selected = append(selected, testing.InternalTest{Name: name, F: program[name]})
		}
	}
	if len(selected) == 0 {
		panic("unknown program " + os.Args[1])
	}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, selected, nil, nil)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// A table stands for a database with upserts, so a repeated record does no harm.
type table struct{ rows sync.Map }

func (it *table) put(key, value []byte) { it.rows.Store(string(key), string(value)) }

func (it *table) has(key string) bool {
	_, isKnown := it.rows.Load(key)
	return isKnown
}

// expect waits for each of the rows, which are written as "key=value".
func (it *table) expect(t *testing.T, rows ...string) {
	t.Helper()
	for _, row := range rows {
		key, expected := split(row)
		until(t, row, func() bool {
			value, _ := it.rows.Load(string(key))
			return value == string(expected)
		})
	}
}

func split(row string) (key, value []byte) {
	before, after, _ := strings.Cut(row, "=")
	return []byte(before), []byte(after)
}
