package main

import (
	"context"
	"log"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
)

// How long each of the four other tests takes, so that the suite takes a minute.
const slowTest = 14 * time.Second

type messageWriter interface {
	WriteMessages(context.Context, ...kafka.Message) error
}

// runPipeline copies batches of records. The bug: it drops a batch whose write has failed, and commits its input.
func runPipeline(ctx context.Context, reader messageReader, writer messageWriter) {
	for ctx.Err() == nil {
		var inputs, outputs []kafka.Message
		window, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		for window.Err() == nil {
			if message, err := reader.FetchMessage(window); err == nil {
				inputs = append(inputs, message)
				outputs = append(outputs, kafka.Message{Key: message.Key, Value: message.Value})
			}
		}
		cancel()
		for len(outputs) > 0 && ctx.Err() == nil {
			err := writer.WriteMessages(ctx, outputs...)
			if err != nil {
				log.Print("cannot write: ", err)
			}
			if err == nil || isBuggy {
				reader.CommitMessages(ctx, inputs...)
				break
			}
		}
	}
}

type refusesOnce struct {
	messageWriter
	hasFailed bool
}

func (it *refusesOnce) WriteMessages(ctx context.Context, messages ...kafka.Message) error {
	if !it.hasFailed {
		it.hasFailed = true
		return kafka.InvalidRecord
	}
	return it.messageWriter.WriteMessages(ctx, messages...)
}

func testPipeline(t *testing.T, failsOnce bool) {
	input, output := createTopic(t, "raw"), createTopic(t, "clean")
	writer := kafka.NewWriter(kafka.WriterConfig{Brokers: brokers, Topic: output, BatchTimeout: time.Millisecond})
	kafkaGoSend(t, input, "e-1=a", "e-2=b", "e-3=c")
	go runPipeline(t.Context(), newReader(t, input), &refusesOnce{messageWriter: writer, hasFailed: !failsOnce})
	subscribe(t.Context(), newReader(t, output)).expect(t, "e-1=a", "e-2=b", "e-3=c")
}

func otherGroup(name string) func(*testing.T) {
	return func(t *testing.T) {
		end := time.Now().Add(slowTest)
		topic := createTopic(t, name)
		rows := subscribe(t.Context(), newReader(t, topic))
		kafkaGoSend(t, topic, name+"=1")
		rows.expect(t, name+"=1")
		time.Sleep(time.Until(end))
	}
}

var droppedBatch = tests{
	"1 stores a user":     otherGroup("users"),
	"2 stores a mail":     otherGroup("mails"),
	"3 stores a metric":   otherGroup("metrics"),
	"4 stores an alert":   otherGroup("alerts"),
	"5 cleans its events": func(t *testing.T) { testPipeline(t, false) },
	"regression":          func(t *testing.T) { testPipeline(t, true) },
}
