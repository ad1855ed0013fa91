// Drives Sarama, kafka-go and franz-go. ../../waits/consumers.js describes the input and the output.
package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

var consumers = map[string]func(ctx context.Context, address, topic, id string, got *atomic.Bool){
	"Sarama":   withSarama,
	"kafka-go": withKafkaGo,
	"franz-go": withFranz,
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Split(lines.Text(), " ")
		go run(words[0], words[1], words[2], words[3], words[4])
	}
}

func run(action, client, address, topic, id string) {
	start := time.Now()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	producer := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.RecordPartitioner(kgo.ManualPartitioner())))
	must(kadm.NewClient(producer).CreateTopic(ctx, 2, 1, nil, topic))
	var got atomic.Bool
	var consumer sync.WaitGroup
	consumer.Go(func() { consumers[client](ctx, address, topic, id, &got) })
	for !got.Load() {
		producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: 0}, &kgo.Record{Topic: topic, Partition: 1})
		time.Sleep(50 * time.Millisecond)
	}
	producer.Close()
	if action == "test" {
		stop()
		consumer.Wait()
	}
	fmt.Println(topic, time.Since(start).Seconds()*1000)
	consumer.Wait()
}

type handler struct{ got *atomic.Bool }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		h.got.Store(true)
	}
	return nil
}

func withSarama(ctx context.Context, address, topic, id string, got *atomic.Bool) {
	config := sarama.NewConfig()
	config.ClientID = cmp.Or(id, config.ClientID)
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group := must(sarama.NewConsumerGroup([]string{address}, topic, config))
	defer group.Close()
	for ctx.Err() == nil {
		group.Consume(ctx, []string{topic}, handler{got})
	}
}

func withKafkaGo(ctx context.Context, address, topic, id string, got *atomic.Bool) {
	dialer := *kafkago.DefaultDialer
	dialer.ClientID = id
	reader := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{address}, GroupID: topic, Topic: topic, Dialer: &dialer})
	defer reader.Close()
	for ctx.Err() == nil {
		if _, err := reader.ReadMessage(ctx); err == nil {
			got.Store(true)
		}
	}
}

func withFranz(ctx context.Context, address, topic, id string, got *atomic.Bool) {
	options := []kgo.Opt{kgo.SeedBrokers(address), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic)}
	if id != "" {
		options = append(options, kgo.ClientID(id))
	}
	client := must(kgo.NewClient(options...))
	defer client.Close()
	for ctx.Err() == nil {
		if client.PollFetches(ctx).NumRecords() > 0 {
			got.Store(true)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
