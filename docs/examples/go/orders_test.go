// Tests of a franz-go client against Odradek.
package orders

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/odradektest"
)

type order struct {
	ID int64 `json:"id"`
}

// The default of 10 s is enough except on a heavily loaded machine.
var patient = odradektest.WithTimeout(time.Minute)

func connect(t *testing.T, kafka *odradektest.Kafka, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(kafka.Addrs...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func send(t *testing.T, client *kgo.Client, value string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

func receive(t *testing.T, client *kgo.Client) *kgo.Record {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fetches := client.PollRecords(ctx, 1)
	if err := fetches.Err(); err != nil {
		t.Fatal(err)
	}
	return fetches.Records()[0]
}

func TestReadsASeededRecord(t *testing.T) {
	seed := odradektest.Topic{Name: "orders", Records: []odradektest.Record{{Key: "1", Value: order{ID: 1}}}}
	kafka := odradektest.Start(t, odradektest.WithTopics(seed))

	record := receive(t, connect(t, kafka, kgo.ConsumeTopics("orders")))

	if string(record.Value) != `{"id":1}` {
		t.Errorf("received %s", record.Value)
	}
}

func TestGroupReceivesWhatIsProducedAfterReady(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithTopics(odradektest.Topic{Name: "orders", Partitions: 3}))
	client := connect(t, kafka,
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))

	kafka.Group("billing").Ready()
	kafka.Produce("orders", odradektest.Record{Value: order{ID: 2}})

	if err := client.CommitRecords(t.Context(), receive(t, client)); err != nil {
		t.Fatal(err)
	}
	kafka.Group("billing").CaughtUp()
}

func TestProducerRetriesAfterAFault(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	fault := kafka.AddFault(odradektest.Fault{API: "Produce", Error: "NOT_LEADER_OR_FOLLOWER", Times: 1})

	send(t, connect(t, kafka, kgo.MetadataMinAge(100*time.Millisecond)), "a")

	if hits, records := fault.Hits(), kafka.Records("orders"); hits != 1 || len(records) != 1 {
		t.Errorf("%d hits and %d records, want 1 of each", hits, len(records))
	}
}

func TestSubtestsStartFromASnapshot(t *testing.T) {
	shared := odradektest.Start(t, patient, odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	empty := shared.Snapshot()
	for _, value := range []string{"a", "b"} {
		t.Run(value, func(t *testing.T) {
			kafka := shared.For(t)
			kafka.Restore(empty)

			send(t, connect(t, kafka), value)

			if records := kafka.Records("orders"); len(records) != 1 || string(records[0].Value) != value {
				t.Errorf("orders has %+v", records)
			}
		})
	}
}

func TestProducerSurvivesAKilledLeader(t *testing.T) {
	kafka := odradektest.Start(t, patient,
		odradektest.WithBrokers(3), odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	kafka.MoveLeader("orders", 0, 2)
	client := connect(t, kafka, kgo.MetadataMinAge(100*time.Millisecond))
	send(t, client, "before")

	kafka.KillBroker(2)
	send(t, client, "after")

	if records := kafka.AwaitRecords("orders", 2); string(records[1].Value) != "after" {
		t.Errorf("orders has %+v", records)
	}
}
