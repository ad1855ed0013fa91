package main

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
)

func saramaSend(t *testing.T, topic string, rows ...string) {
	producer, err := sarama.NewSyncProducer(brokers, nil)
	check(t, err)
	defer producer.Close()
	for _, row := range rows {
		key, value := split(row)
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: topic, Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value),
		})
		check(t, err)
	}
}

// A subscriber copies a topic into its table.
type subscriber struct {
	table
	// The zero values describe a correct subscriber with Sarama's auto-commit.
	consumesOnce, commitsItself, skipsLastCommit bool

	joined sync.WaitGroup
	once   sync.Once
	stop   func()
}

func (it *subscriber) start(t *testing.T, topic string) *subscriber {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = !it.commitsItself
	group, err := sarama.NewConsumerGroup(brokers, topic+"-service", config)
	check(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	it.joined.Add(1)
	running.Go(func() {
		for ctx.Err() == nil {
			err := group.Consume(ctx, []string{topic}, it)
			if errors.Is(err, sarama.ErrClosedConsumerGroup) || (err == nil && it.consumesOnce) {
				return
			}
		}
	})
	it.stop = func() {
		cancel()
		running.Wait()
		group.Close()
	}
	t.Cleanup(it.stop)
	return it
}

func (it *subscriber) Setup(sarama.ConsumerGroupSession) error {
	it.once.Do(it.joined.Done)
	return nil
}

func (it *subscriber) Cleanup(session sarama.ConsumerGroupSession) error {
	if it.commitsItself && !it.skipsLastCommit {
		session.Commit()
	}
	return nil
}

func (it *subscriber) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	var commits <-chan time.Time
	if it.commitsItself {
		commits = time.Tick(500 * time.Millisecond)
	}
	for {
		select {
		case message, isOpen := <-claim.Messages():
			if !isOpen {
				return nil
			}
			it.put(message.Key, message.Value)
			session.MarkMessage(message, "")
		case <-commits:
			session.Commit()
		case <-session.Context().Done():
			return nil
		}
	}
}

// The bug: Consume returns nil at a rebalance, and the subscriber does not call it again.
// Report: https://github.com/google/go-cloud/pull/2445
func startSubscription(t *testing.T, topic string) *subscriber {
	return (&subscriber{consumesOnce: isBuggy}).start(t, topic)
}

var consumeOnce = tests{
	"receives a message": func(t *testing.T) {
		subscription := startSubscription(t, "news-one")
		saramaSend(t, "news-one", "n-1=hello")
		subscription.expect(t, "n-1=hello")
	},
	"receives a backlog": func(t *testing.T) {
		saramaSend(t, "news-backlog", "n-1=a", "n-2=b", "n-3=c")
		startSubscription(t, "news-backlog").expect(t, "n-1=a", "n-2=b", "n-3=c")
	},
	"keeps receiving": func(t *testing.T) {
		subscription := startSubscription(t, "news-later")
		for _, row := range []string{"n-1=a", "n-2=b"} {
			saramaSend(t, "news-later", row)
			subscription.expect(t, row)
		}
	},
	"regression": func(t *testing.T) {
		saramaSend(t, "news", "n-1=a")
		first := startSubscription(t, "news")
		first.expect(t, "n-1=a")
		second := startSubscription(t, "news")
		second.joined.Wait()
		second.stop()
		saramaSend(t, "news", "n-2=b")
		first.expect(t, "n-2=b")
	},
}

// The bug: the proxy commits on a timer, and releases a partition without committing the last offset. The next owner
// delivers those records again.
// Report: https://github.com/mailgun/kafka-pixy/issues/62
func startProxy(t *testing.T, topic string) *subscriber {
	return (&subscriber{commitsItself: true, skipsLastCommit: isBuggy}).start(t, topic)
}

var lastCommit = tests{
	"delivers a message": func(t *testing.T) {
		proxy := startProxy(t, "jobs-one")
		saramaSend(t, "jobs-one", "j-1=print")
		proxy.expect(t, "j-1=print")
	},
	"delivers a backlog": func(t *testing.T) {
		saramaSend(t, "jobs-backlog", "j-1=a", "j-2=b", "j-3=c")
		startProxy(t, "jobs-backlog").expect(t, "j-1=a", "j-2=b", "j-3=c")
	},
	"delivers what was sent during a restart": func(t *testing.T) {
		saramaSend(t, "jobs-restart", "j-1=a")
		first := startProxy(t, "jobs-restart")
		first.expect(t, "j-1=a")
		first.stop()
		saramaSend(t, "jobs-restart", "j-2=b")
		startProxy(t, "jobs-restart").expect(t, "j-2=b")
	},
	"regression": func(t *testing.T) {
		// The timer may commit just before a stop, so the test restarts several times.
		previous := ""
		for _, key := range []string{"j-1", "j-2", "j-3", "j-4", "j-5"} {
			saramaSend(t, "jobs", key+"=a")
			proxy := startProxy(t, "jobs")
			proxy.expect(t, key+"=a")
			proxy.stop()
			if proxy.has(previous) {
				t.Fatalf("%s was delivered twice", previous)
			}
			previous = key
		}
	},
}
