// Package members has the shared code of the Go group members: the line protocol of test/suites/clients/groups/group-matrix.js, and
// the tracking of uncommitted offsets.
package members

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// The test driver uses the same values.
const (
	SessionTimeout    = 6 * time.Second
	HeartbeatInterval = 500 * time.Millisecond
)

// Name returns the group id.
func Name() string { return os.Getenv("GROUP") }

// Topic returns the topic that the group consumes.
func Topic() string { return os.Getenv("TOPIC") }

// Record identifies a record that the client delivered.
type Record struct {
	Partition int32
	Offset    int64
}

// Progress has the offsets that follow the last delivered record of each partition, until they are committed.
type Progress struct {
	lock    sync.Mutex
	pending map[int32]int64
	batches int
}

// nowUs reads the machine's monotonic clock, which all processes share.
func nowUs() int64 {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		Exit(err)
	}
	return now.Nano() / 1000
}

// Take prints the delivered records, and returns the offsets to commit now.
func (p *Progress) Take(records []Record) map[int32]int64 {
	p.lock.Lock()
	defer p.lock.Unlock()
	if p.pending == nil {
		p.pending = map[int32]int64{}
	}
	now := nowUs()
	var lines strings.Builder
	for _, r := range records {
		fmt.Fprintf(&lines, "record %d %d %d\n", r.Partition, r.Offset, now)
		p.pending[r.Partition] = r.Offset + 1
	}
	os.Stdout.WriteString(lines.String())
	if len(records) > 0 {
		p.batches++
		if p.batches%3 != 0 {
			return nil
		}
	}
	return p.copy(nil)
}

// Pending returns the uncommitted offsets of the given partitions, or of all partitions for nil.
func (p *Progress) Pending(partitions []int32) map[int32]int64 {
	p.lock.Lock()
	defer p.lock.Unlock()
	return p.copy(partitions)
}

func (p *Progress) copy(partitions []int32) map[int32]int64 {
	offsets := map[int32]int64{}
	for partition, offset := range p.pending {
		offsets[partition] = offset
	}
	if partitions == nil {
		return offsets
	}
	chosen := map[int32]int64{}
	for _, partition := range partitions {
		if offset, found := offsets[partition]; found {
			chosen[partition] = offset
		}
	}
	return chosen
}

// Committed prints a successful commit, and clears its pending offsets.
func (p *Progress) Committed(offsets map[int32]int64) {
	now := nowUs()
	p.lock.Lock()
	defer p.lock.Unlock()
	for partition, offset := range offsets {
		fmt.Printf("committed %d %d %d\n", partition, offset, now)
		if p.pending[partition] == offset {
			delete(p.pending, partition)
		}
	}
}

// Forget drops partitions that the member no longer has.
func (p *Progress) Forget(partitions []int32) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, partition := range partitions {
		delete(p.pending, partition)
	}
}

// UntilLeave returns a context that is canceled when the test driver sends `leave`.
func UntilLeave() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n')
		if line == "leave\n" {
			cancel()
		}
	}()
	return ctx
}

// Warn prints to stderr, which the test driver keeps for failure reports.
func Warn(format string, values ...any) { fmt.Fprintf(os.Stderr, format+"\n", values...) }

// Run runs a program for the test driver, and exits.
func Run(program func() error) {
	if err := program(); err != nil {
		Exit(err)
	}
	os.Exit(0)
}

// Exit ends the program after a failure.
func Exit(err error) {
	Warn("%v", err)
	os.Exit(1)
}
