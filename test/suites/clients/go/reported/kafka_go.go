package main

import (
	"context"
	"log"
	"testing"

	"github.com/segmentio/kafka-go"
)

func kafkaGoSend(t *testing.T, topic string, rows ...string) {
	writer := kafka.NewWriter(kafka.WriterConfig{Brokers: brokers, Topic: topic})
	defer writer.Close()
	var messages []kafka.Message
	for _, row := range rows {
		key, value := split(row)
		messages = append(messages, kafka.Message{Key: key, Value: value})
	}
	check(t, writer.WriteMessages(t.Context(), messages...))
}

type messageReader interface {
	FetchMessage(context.Context) (kafka.Message, error)
	CommitMessages(context.Context, ...kafka.Message) error
}

func newReader(t *testing.T, topic string) messageReader {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: topic + "-service", Topic: topic})
	// Close waits for the pending fetch, which takes up to 9 s.
	t.Cleanup(func() { go reader.Close() })
	return reader
}

// subscribe fills a table in the background. The bug: the goroutine ends at the first read error, even a transient one.
// Report: https://github.com/lerenn/asyncapi-codegen/pull/318
func subscribe(ctx context.Context, reader messageReader) *table {
	users := &table{}
	go func() {
		for {
			message, err := reader.FetchMessage(ctx)
			if ctx.Err() != nil {
				return
			}
			if err != nil {
				log.Print("cannot read: ", err)
				if isBuggy {
					return
				}
				continue
			}
			users.put(message.Key, message.Value)
			if err := reader.CommitMessages(ctx, message); err != nil && ctx.Err() == nil {
				log.Print("cannot commit: ", err)
			}
		}
	}()
	return users
}

type failsOnce struct {
	messageReader
	hasFailed bool
}

func (it *failsOnce) FetchMessage(ctx context.Context) (kafka.Message, error) {
	if !it.hasFailed {
		it.hasFailed = true
		return kafka.Message{}, kafka.BrokerNotAvailable
	}
	return it.messageReader.FetchMessage(ctx)
}

var readError = tests{
	"receives a signup": func(t *testing.T) {
		topic := createTopic(t, "signups-one")
		users := subscribe(t.Context(), newReader(t, topic))
		kafkaGoSend(t, topic, "ada=free")
		users.expect(t, "ada=free")
	},
	"receives a backlog": func(t *testing.T) {
		topic := createTopic(t, "signups-backlog")
		kafkaGoSend(t, topic, "ada=free", "bob=paid", "eve=free")
		subscribe(t.Context(), newReader(t, topic)).expect(t, "ada=free", "bob=paid", "eve=free")
	},
	"applies an upgrade": func(t *testing.T) {
		topic := createTopic(t, "signups-upgrade")
		users := subscribe(t.Context(), newReader(t, topic))
		for _, row := range []string{"ada=free", "ada=paid"} {
			kafkaGoSend(t, topic, row)
			users.expect(t, row)
		}
	},
	"regression": func(t *testing.T) {
		topic := createTopic(t, "signups")
		kafkaGoSend(t, topic, "ada=free")
		subscribe(t.Context(), &failsOnce{messageReader: newReader(t, topic)}).expect(t, "ada=free")
	},
}
