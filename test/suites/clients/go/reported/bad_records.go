package main

import (
	"context"
	"encoding/json"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A sender writes one record, and returns when the broker has acknowledged it.
type sender func(topic string, key, value []byte) error

// A service consumes a topic until the test ends. It commits a record only after handle has returned nil.
type service func(t *testing.T, topic string, handle func(key, value []byte) error)

// badRecordTests tests a service that stores the totals of orders.
// The bug: the handler returns an error for a value that can never be parsed, so the service retries it without end.
func badRecordTests(connect func(*testing.T) sender, serve service) tests {
	start := func(t *testing.T, topic string) (*table, func(key string, value []byte)) {
		totals, send := &table{}, connect(t)
		serve(t, createTopic(t, topic), func(key, value []byte) error {
			var order struct{ Total json.Number }
			err := json.Unmarshal(value, &order)
			switch {
			case err == nil:
				totals.put(key, []byte(order.Total))
			case isBuggy:
				return err
			case os.Args[2] == "dead-letters":
				return send("parked", key, value)
			}
			return nil
		})
		return totals, func(key string, value []byte) { check(t, send(topic, []byte(key), value)) }
	}
	return tests{
		"stores an order": func(t *testing.T) {
			totals, order := start(t, "orders-one")
			order("order-1", []byte(`{"total": 10}`))
			totals.expect(t, "order-1=10")
		},
		"stores several orders": func(t *testing.T) {
			totals, order := start(t, "orders-many")
			order("order-1", []byte(`{"total": 10}`))
			order("order-2", []byte(`{"total": 20}`))
			totals.expect(t, "order-1=10", "order-2=20")
		},
		"regression": func(t *testing.T) {
			totals, order := start(t, "orders")
			// A tombstone, an empty value, malformed JSON, and a value with an unknown schema id.
			for _, value := range [][]byte{nil, {}, []byte("{"), {0, 0, 0, 0, 99}, []byte(`{"total": 10}`)} {
				order("order-1", value)
			}
			totals.expect(t, "order-1=10")
		},
	}
}

func untilTestEnds(t *testing.T, step func(context.Context)) {
	var running sync.WaitGroup
	running.Go(func() {
		for t.Context().Err() == nil {
			step(t.Context())
		}
	})
	t.Cleanup(running.Wait)
}

// The franz-go service retries in its own memory, so the broker sees only heartbeats.
var franzBadRecord = badRecordTests(
	func(t *testing.T) sender {
		client := franzClient(t, kgo.AllowAutoTopicCreation())
		return func(topic string, key, value []byte) error {
			return client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Key: key, Value: value}).FirstErr()
		}
	},
	func(t *testing.T, topic string, handle func(key, value []byte) error) {
		client := franzClient(t, kgo.ConsumerGroup(topic+"-service"), kgo.ConsumeTopics(topic), kgo.AutoCommitMarks())
		untilTestEnds(t, func(ctx context.Context) {
			for _, record := range client.PollFetches(ctx).Records() {
				for handle(record.Key, record.Value) != nil {
					if time.Sleep(200 * time.Millisecond); ctx.Err() != nil {
						return
					}
				}
				client.MarkCommitRecords(record)
			}
		})
	},
)

type claimHandler func(key, value []byte) error

func (claimHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claimHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (handle claimHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		if err := handle(message.Key, message.Value); err != nil {
			time.Sleep(200 * time.Millisecond)
			return err
		}
		session.MarkMessage(message, "")
	}
	return nil
}

// The Sarama service ends its session at an error, rejoins the group, and fetches the record again.
var saramaBadRecord = badRecordTests(
	func(t *testing.T) sender {
		producer, err := sarama.NewSyncProducer(brokers, nil)
		check(t, err)
		t.Cleanup(func() { producer.Close() })
		return func(topic string, key, value []byte) error {
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{
				Topic: topic, Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value),
			})
			return err
		}
	},
	func(t *testing.T, topic string, handle func(key, value []byte) error) {
		config := sarama.NewConfig()
		config.Consumer.Offsets.Initial = sarama.OffsetOldest
		group, err := sarama.NewConsumerGroup(brokers, topic+"-service", config)
		check(t, err)
		t.Cleanup(func() { group.Close() })
		untilTestEnds(t, func(ctx context.Context) { group.Consume(ctx, []string{topic}, claimHandler(handle)) })
	},
)
