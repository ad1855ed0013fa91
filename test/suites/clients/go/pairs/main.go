// The Go programs of ../../testing/verdicts.js. Usage: pairs NAME buggy|corrected
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	brokers = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	isBuggy = os.Args[2] == "buggy"
	ctx     = context.Background()
	charges atomic.Int32
	charged sync.Map
)

func main() {
	map[string]func(){
		"sarama-counter": saramaCounter,
		"franz-counter":  franzCounter,
		"goroutines":     goroutines,
		"read-message":   readMessage,
	}[os.Args[1]]()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func charge(key []byte) {
	if _, isKnown := charged.LoadOrStore(string(key), true); isBuggy || !isKnown {
		charges.Add(1)
	}
}

func expectOneCharge(patience time.Duration) {
	for end := time.Now().Add(patience); charges.Load() == 0 && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(200 * time.Millisecond)
	if count := charges.Load(); count != 1 {
		log.Fatalf("%d charges", count)
	}
}

type handler func(sarama.ConsumerGroupSession, *sarama.ConsumerMessage)

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (handle handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		handle(session, message)
	}
	return nil
}

func saramaConsume(handle handler) sarama.ConsumerGroup {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	check(err)
	go func() {
		for group.Consume(ctx, []string{"orders"}, handle) != sarama.ErrClosedConsumerGroup {
		}
	}()
	return group
}

func saramaSender(topic string) func(key []byte) {
	producer, err := sarama.NewSyncProducer(brokers, nil)
	check(err)
	return func(key []byte) {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Key: sarama.ByteEncoder(key)})
		check(err)
	}
}

// A test that sends one record before its consumer starts, and waits for less than a heartbeat interval.
func saramaCounter() {
	saramaSender("orders")([]byte("order-1"))
	defer saramaConsume(func(session sarama.ConsumerGroupSession, message *sarama.ConsumerMessage) {
		charge(message.Key)
		session.MarkMessage(message, "")
	}).Close()
	expectOneCharge(2500 * time.Millisecond)
}

// A test with one record, an idempotent producer and a cooperative group.
func franzCounter() {
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	check(err)
	defer client.Close()
	go func() {
		for fetches := client.PollFetches(ctx); !fetches.IsClientClosed(); fetches = client.PollFetches(ctx) {
			fetches.EachRecord(func(record *kgo.Record) { charge(record.Key) })
		}
	}()
	check(client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: []byte("order-1")}).FirstErr())
	expectOneCharge(5 * time.Second)
}

// A worker with a goroutine for each record, which marks its offset while earlier records are pending.
func goroutines() {
	send := saramaSender("bills")
	saramaConsume(func(session sarama.ConsumerGroupSession, message *sarama.ConsumerMessage) {
		bill := func() {
			// The first order takes longest. Goroutines that happen to finish in order lose nothing.
			if message.Offset == 0 {
				time.Sleep(300 * time.Millisecond)
			}
			send(message.Key)
			session.MarkMessage(message, "")
		}
		if isBuggy {
			go bill()
		} else {
			bill()
		}
	})
	select {}
}

// A worker that uses kafka-go's ReadMessage, which commits before it returns.
func readMessage() {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders"})
	writer := kafka.NewWriter(kafka.WriterConfig{Brokers: brokers, Topic: "bills"})
	read := reader.FetchMessage
	if isBuggy {
		read = reader.ReadMessage
	}
	for {
		message, err := read(ctx)
		check(err)
		check(writer.WriteMessages(ctx, kafka.Message{Key: message.Key}))
		if !isBuggy {
			check(reader.CommitMessages(ctx, message))
		}
	}
}
