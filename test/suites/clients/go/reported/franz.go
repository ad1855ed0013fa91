package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func franzClient(t *testing.T, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...))...)
	check(t, err)
	t.Cleanup(client.CloseAllowingRebalance)
	return client
}

func createTopic(t *testing.T, topic string) string {
	_, err := kadm.NewClient(franzClient(t)).CreateTopic(t.Context(), 1, 1, nil, topic)
	check(t, err)
	return topic
}

func franzSend(t *testing.T, topic string, rows ...string) {
	var records []*kgo.Record
	for _, row := range rows {
		key, value := split(row)
		records = append(records, &kgo.Record{Topic: topic, Key: key, Value: value})
	}
	check(t, franzClient(t).ProduceSync(t.Context(), records...).FirstErr())
}

// startReceiver passes records to the next stage, and pauses a partition while that stage refuses them.
// The bug: nothing resumes the partition.
// Report: https://github.com/open-telemetry/opentelemetry-collector-contrib/pull/47246
func startReceiver(t *testing.T, topic string, export func(*kgo.Record) error) {
	client := franzClient(t, kgo.ConsumerGroup(topic+"-service"), kgo.ConsumeTopics(topic),
		kgo.AutoCommitMarks(), kgo.BlockRebalanceOnPoll())
	receive := func(partition kgo.FetchTopicPartition) {
		for _, record := range partition.Records {
			if export(record) != nil {
				paused := map[string][]int32{topic: {record.Partition}}
				client.PauseFetchPartitions(paused)
				client.SetOffsets(map[string]map[int32]kgo.EpochOffset{
					topic: {record.Partition: {Epoch: record.LeaderEpoch, Offset: record.Offset}},
				})
				if !isBuggy {
					time.AfterFunc(100*time.Millisecond, func() { client.ResumeFetchPartitions(paused) })
				}
				return
			}
			client.MarkCommitRecords(record)
		}
	}
	var running sync.WaitGroup
	running.Go(func() {
		for t.Context().Err() == nil {
			client.PollFetches(t.Context()).EachPartition(receive)
			client.AllowRebalance()
		}
	})
	t.Cleanup(running.Wait)
}

// receiveSpans starts a receiver whose next stage refuses the given number of calls.
func receiveSpans(t *testing.T, topic string, refusals int) *table {
	spans := &table{}
	startReceiver(t, topic, func(record *kgo.Record) error {
		if refusals > 0 {
			refusals--
			return errors.New("the queue is full")
		}
		spans.put(record.Key, record.Value)
		return nil
	})
	return spans
}

var staysPaused = tests{
	"exports a span": func(t *testing.T) {
		topic := createTopic(t, "spans-one")
		spans := receiveSpans(t, topic, 0)
		franzSend(t, topic, "s-1=login")
		spans.expect(t, "s-1=login")
	},
	"exports a backlog": func(t *testing.T) {
		topic := createTopic(t, "spans-backlog")
		franzSend(t, topic, "s-1=a", "s-2=b", "s-3=c")
		receiveSpans(t, topic, 0).expect(t, "s-1=a", "s-2=b", "s-3=c")
	},
	"keeps exporting": func(t *testing.T) {
		topic := createTopic(t, "spans-later")
		spans := receiveSpans(t, topic, 0)
		for _, row := range []string{"s-1=a", "s-2=b"} {
			franzSend(t, topic, row)
			spans.expect(t, row)
		}
	},
	"regression": func(t *testing.T) {
		topic := createTopic(t, "spans")
		franzSend(t, topic, "s-1=a", "s-2=b")
		receiveSpans(t, topic, 1).expect(t, "s-1=a", "s-2=b")
	},
}

// A shipper sends log lines in the background. The bug: it closes its client without a flush.
// Report: https://github.com/fluent/fluent-bit/issues/4939
type shipper struct{ client *kgo.Client }

func startShipper(t *testing.T, topic string) shipper {
	it := shipper{franzClient(t, kgo.DefaultProduceTopic(topic))}
	t.Cleanup(it.stop)
	return it
}

func (it shipper) ship(row string) {
	it.client.Produce(context.Background(), kgo.KeySliceRecord(split(row)), func(_ *kgo.Record, err error) {
		if err != nil && !errors.Is(err, kgo.ErrClientClosed) {
			log.Fatal(err)
		}
	})
}

func (it shipper) stop() {
	if !isBuggy {
		it.client.Flush(context.Background())
	}
	it.client.Close()
}

func tail(t *testing.T, topic string) *table {
	client, lines := franzClient(t, kgo.ConsumeTopics(topic)), &table{}
	go func() {
		for t.Context().Err() == nil {
			client.PollFetches(t.Context()).EachRecord(func(record *kgo.Record) { lines.put(record.Key, record.Value) })
		}
	}()
	return lines
}

func shipFile(it shipper) (rows []string) {
	for number := range 50 {
		rows = append(rows, fmt.Sprintf("line-%d=GET /", number))
		it.ship(rows[number])
	}
	return rows
}

var unflushedShutdown = tests{
	"ships a line": func(t *testing.T) {
		topic := createTopic(t, "logs-one")
		startShipper(t, topic).ship("line-1=started")
		tail(t, topic).expect(t, "line-1=started")
	},
	"ships a file": func(t *testing.T) {
		topic := createTopic(t, "logs-file")
		tail(t, topic).expect(t, shipFile(startShipper(t, topic))...)
	},
	"ships an empty line": func(t *testing.T) {
		topic := createTopic(t, "logs-empty")
		startShipper(t, topic).ship("line-1=")
		tail(t, topic).expect(t, "line-1=")
	},
	"regression": func(t *testing.T) {
		topic := createTopic(t, "logs")
		shipper := startShipper(t, topic)
		rows := shipFile(shipper)
		shipper.stop()
		tail(t, topic).expect(t, rows...)
	},
}
