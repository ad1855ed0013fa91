// Two ways to switch existing tests, which know only the addresses of the brokers.
package orders

import (
	"log"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/odradektest"
)

var server *odradektest.Server

func TestMain(m *testing.M) {
	var err error
	if server, err = odradektest.NewServer(); err != nil {
		log.Fatal(err)
	}
	defer server.Close()
	os.Setenv("KAFKA_BROKERS", server.BootstrapServers)
	m.Run()
}

func startKafka(t *testing.T) []string {
	// container, err := kafka.Run(ctx, "confluentinc/confluent-local:7.5.0")
	// testcontainers.CleanupContainer(t, container)
	// brokers, err := container.Brokers(ctx)
	return odradektest.Start(t).Addrs
}

func TestWithTheBrokerOfTestMain(t *testing.T) {
	checkRoundTrip(t, strings.Split(os.Getenv("KAFKA_BROKERS"), ","))
}

func TestWithABrokerInPlaceOfAContainer(t *testing.T) {
	checkRoundTrip(t, startKafka(t))
}

func checkRoundTrip(t *testing.T, brokers []string) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.AllowAutoTopicCreation(), kgo.ConsumeTopics("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	send(t, client, "two coffees")
	if value := string(receive(t, client).Value); value != "two coffees" {
		t.Errorf("received %s", value)
	}
}
