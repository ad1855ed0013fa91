// Makes one call on a cluster that has neither the topic nor a group yet, for hints.js. Exits with 1 if the call fails.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const topic, group = "orders", "billing"

var (
	broker = os.Getenv("KAFKA_BROKERS")
	ctx    = context.Background()
)

// assignment succeeds if the group's first generation has a partition. A Reader uses a ConsumerGroup.
func assignment() error {
	members, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID: group, Brokers: []string{broker}, Topics: []string{topic}, JoinGroupBackoff: 100 * time.Millisecond,
	})
	if err != nil {
		return err
	}
	defer members.Close()
	for {
		generation, err := members.Next(ctx)
		if err == nil && len(generation.Assignments[topic]) > 0 {
			return nil
		}
		if err == nil {
			return errors.New("no partitions")
		}
	}
}

var calls = map[string]func() error{
	"kafka-go-writer": func() error {
		writer := kafka.Writer{Addr: kafka.TCP(broker), Topic: topic, AllowAutoTopicCreation: true, BatchSize: 1}
		return writer.WriteMessages(ctx, kafka.Message{Value: []byte("a")})
	},
	"kafka-go-group": assignment,
	"kafka-go-offsets": func() error {
		client := kafka.Client{Addr: kafka.TCP(broker)}
		response, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: group, Topics: map[string][]int{topic: {0}}})
		if err != nil {
			return err
		}
		return response.Error
	},
	"kafka-go-dial-leader": func() error {
		connection, err := kafka.DialLeader(ctx, "tcp", broker, topic, 0)
		if err == nil {
			_, err = connection.WriteMessages(kafka.Message{Value: []byte("a")})
		}
		return err
	},
	"sarama-producer": func() error {
		config := sarama.NewConfig()
		config.Producer.Return.Successes = true
		producer, err := sarama.NewSyncProducer([]string{broker}, config)
		if err == nil {
			_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: topic})
		}
		return err
	},
	"franz-go-producer": func() error {
		client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.AllowAutoTopicCreation())
		if err != nil {
			return err
		}
		return client.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
	},
}

func main() {
	if err := calls[os.Args[1]](); err != nil {
		log.Fatal(err)
	}
}
