// Tests the parts of odradektest that the example does not use. go.js copies this file next to the example.
package orders

import (
	"fmt"
	"log"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/odradektest"
)

func equal[Value any](t *testing.T, got, want Value) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRecords(t *testing.T) {
	// The application's variable would make the startup fail if it reached the broker.
	t.Setenv("KAFKA_NUM_PARTITIONS", "many")
	shared := odradektest.Start(t, patient,
		odradektest.WithSchemaRegistry(), odradektest.WithConfig("num.partitions", "2"))

	t.Run("keeps bytes, headers and timestamps", func(t *testing.T) {
		kafka := shared.For(t)
		at := time.UnixMilli(time.Now().Add(-time.Hour).UnixMilli())
		headers := odradektest.Headers{"one": {"a"}, "many": {"\xff\x00", ""}}
		full := odradektest.Record{Key: "\xff", Value: []byte{0, 1}, Headers: headers, Timestamp: at}
		kafka.Produce("a.b", full.InPartition(1), odradektest.Record{Key: []byte{}}.InPartition(1))
		records := kafka.Records("a.b")
		first, tombstone := records[0], records[1]
		equal(t, []any{first.Key, first.Value, first.Headers}, []any{[]byte{0xff}, []byte{0, 1}, headers})
		equal(t, []any{first.Partition, first.Timestamp}, []any{int32(1), at})
		equal(t, [][]byte{tombstone.Key, tombstone.Value}, [][]byte{{}, nil})
	})

	t.Run("keeps every digit, with and without a schema", func(t *testing.T) {
		kafka := shared.For(t)
		schema := &odradektest.Schema{Text: `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`}
		kafka.CreateTopic(odradektest.Topic{Name: "avro", ValueSchema: schema})
		for topic, firstByte := range map[string]byte{"avro": 0, "json": '{'} {
			kafka.Produce(topic, odradektest.Record{Key: "k", Value: order{ID: math.MaxInt64}})
			record := kafka.Records(topic)[0]
			var key string
			var value order
			equal(t, []error{record.DecodeKey(&key), record.DecodeValue(&value)}, []error{nil, nil})
			equal(t, []any{key, value, record.Value[0]}, []any{"k", order{ID: math.MaxInt64}, firstByte})
		}
		kafka.UsingSchemas(false).Produce("avro", odradektest.Record{Key: "k", Value: "raw"})
		equal(t, string(kafka.Records("avro")[1].Value), "raw")
	})
}

func TestBrokerControl(t *testing.T) {
	shared := odradektest.Start(t, patient)

	t.Run("resets a group", func(t *testing.T) {
		kafka := shared.For(t)
		kafka.CreateTopic(odradektest.Topic{Name: "read", Partitions: 1, Records: []odradektest.Record{{Value: "a"}}})
		group := kafka.Group("team/billing")
		group.ResetToLatest("read")
		equal(t, group.Offsets(), []odradektest.GroupOffset{{Topic: "read", Offset: 1, End: 1}})
		group.ResetToEarliest()
		equal(t, group.Offsets()[0].Offset, 0)
		group.ResetToTime(kafka.Clock().Now().Add(time.Hour))
		equal(t, group.Offsets()[0].Offset, 1)
		equal(t, len(group.ReadyWith(0)), 0)
	})

	t.Run("delays a request and lists it", func(t *testing.T) {
		kafka := shared.For(t)
		kafka.Produce("orders")
		kafka.ClearRequests()
		fault := kafka.AddFault(odradektest.Fault{API: "Produce", Delay: time.Millisecond})
		send(t, connect(t, kafka), "a")
		equal(t, fault.AwaitHits(1), 1)
		fault.Remove()
		kafka.ClearFaults()
		request := kafka.Requests("Produce")[0]
		equal(t, []any{request.ClientID, request.Acks, request.Topics[0].Topic}, []any{"kgo", int16(-1), "orders"})
	})

	t.Run("evicts the member that fetches records", func(t *testing.T) {
		kafka := shared.For(t)
		kafka.Produce("orders", odradektest.Record{Value: "a"})
		fault := kafka.AddFault(odradektest.Fault{API: "Fetch", HasRecords: true, Nth: 1, Event: "evict"})
		connect(t, kafka, kgo.ConsumerGroup("evicted"), kgo.ConsumeTopics("orders"))
		equal(t, fault.AwaitHits(1), 1)
	})

	t.Run("audits a retry that was stored twice", func(t *testing.T) {
		kafka := shared.For(t)
		kafka.Produce("orders")
		kafka.ClearAudit()
		kafka.AddFault(odradektest.Fault{API: "Produce", Error: "REQUEST_TIMED_OUT", Times: 1})
		send(t, connect(t, kafka, kgo.DisableIdempotentWrite()), "a")
		risks := kafka.Audit().Risks
		equal(t, []any{risks[0].Kind, risks[0].ClientID, risks[0].RecordCount}, []any{"storedTwice", "kgo", int64(1)})
		equal(t, kafka.Audit("keySplit", "storedTwice:orders").Accepted, risks)
	})
}

func TestStorageControl(t *testing.T) {
	shared := odradektest.Start(t, patient)

	t.Run("fails the uploads to a remote tier", func(t *testing.T) {
		kafka := odradektest.Start(t, patient,
			odradektest.WithConfig("odradek.tier", t.TempDir()),
			odradektest.WithConfig("remote.log.manager.task.interval.ms", "20"))
		kafka.CreateTopic(odradektest.Topic{Name: "tiered", Config: map[string]string{"internal.segment.bytes": "100"}})
		fault := kafka.AddFault(odradektest.Fault{Tier: "down"})
		kafka.Produce("tiered", odradektest.Record{Value: "a"})
		kafka.Produce("tiered", odradektest.Record{Value: "b"})
		equal(t, fault.AwaitHits(1) > 0, true)
	})

	t.Run("saves a snapshot, and expires records in virtual time", func(t *testing.T) {
		kafka := shared.For(t)
		kafka.Produce("old", odradektest.Record{Value: "a"})
		directory := t.TempDir()
		snapshot := kafka.Snapshot()
		snapshot.Save(directory)
		snapshot.Delete()
		copied := odradektest.Start(t, patient, odradektest.WithSnapshot(directory))
		equal(t, len(copied.Records("old")), 1)
		clock := copied.Clock()
		clock.Freeze()
		start := clock.Now().Add(time.Hour)
		clock.Set(start)
		clock.Advance(8 * 24 * time.Hour)
		equal(t, clock.Now().Sub(start), 8*24*time.Hour)
		equal(t, len(copied.Records("old")), 0)
		clock.Resume()
		copied.CutPower()
	})
}

func TestCluster(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithBrokers(3))
	kafka.PartitionNetwork([]int32{1})
	kafka.HealNetwork()
	kafka.StopBroker(3)
	equal(t, kafka.Brokers()[2], odradektest.Broker{NodeID: 3, Addr: kafka.Addrs[2]})
	kafka.RestartBroker(3)
	equal(t, kafka.Brokers()[2].Running, true)
}

func TestConnector(t *testing.T) {
	file := filepath.Join(t.TempDir(), "lines.txt")
	equal(t, os.WriteFile(file, []byte("one\n"), 0o600), nil)
	kafka := odradektest.Start(t, patient,
		odradektest.WithConnect(), odradektest.WithTopics(odradektest.Topic{Name: "lines"}))
	connector := kafka.Connector("my lines")
	connector.Apply(map[string]string{
		"connector.class": "FileStreamSource",
		"file":            file,
		"topic":           "lines",
		"value.converter": "org.apache.kafka.connect.storage.StringConverter",
	})
	connector.Ready()
	equal(t, string(kafka.AwaitRecords("lines", 1)[0].Value), "one")
	connector.Delete()
}

func TestStartupErrors(t *testing.T) {
	fails := func(want string, options ...odradektest.Option) {
		t.Helper()
		if _, err := odradektest.NewServer(options...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	fails("num.partitions", odradektest.WithConfig("num.partitions", "many"))
	t.Setenv("ODRADEK_EXECUTABLE", "/missing/odradek")
	fails("ODRADEK_EXECUTABLE must name the odradek executable")
	t.Setenv("ODRADEK_EXECUTABLE", "")
	t.Setenv("PATH", t.TempDir())
	fails("from an Odradek release")
}

// go.js runs the two tests below on their own, and expects them to fail.

func TestFailsWaiting(t *testing.T) {
	kafka := odradektest.Start(t, odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	fmt.Println("admin", kafka.AdminURL)
	send(t, connect(t, kafka), "a")
	kafka.Within(time.Second).AwaitRecords("orders", 2)
}

// startWithCause starts a broker on which a client has requested the missing topic "lost".
func startWithCause(t *testing.T) *odradektest.Kafka {
	kafka := odradektest.Start(t, patient)
	fmt.Println("admin", kafka.AdminURL)
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("lost")}}
	if _, err := request.RequestWith(t.Context(), connect(t, kafka)); err != nil {
		t.Fatal(err)
	}
	return kafka
}

func TestFailsInSubtest(t *testing.T) {
	shared := startWithCause(t)
	t.Run("waits", func(t *testing.T) {
		shared.For(t).Produce("bills")
		shared.For(t).Within(time.Second).AwaitRecords("bills", 1)
	})
}

func TestFailsAtEachLevel(t *testing.T) {
	shared := startWithCause(t)
	t.Run("group", func(t *testing.T) {
		shared.For(t)
		t.Run("waits", func(t *testing.T) { shared.For(t).Within(time.Second).AwaitRecords("bills", 1) })
	})
	t.Run("asserts", func(t *testing.T) {
		shared.For(t)
		t.Fail()
	})
	shared.Within(time.Second).AwaitRecords("bills", 1)
}

func TestFailsKilled(t *testing.T) {
	fmt.Println("admin", odradektest.Start(t).AdminURL)
	self, _ := os.FindProcess(os.Getpid())
	t.Fatal(self.Kill())
}

// logRecorder keeps what the package logs.
type logRecorder struct {
	*testing.T
	lines []string
}

func (r *logRecorder) Log(args ...any) { r.lines = append(r.lines, fmt.Sprint(args...)) }

// fatalRecorder keeps the message of a fatal failure, and ends the goroutine as the testing package does.
type fatalRecorder struct {
	*testing.T
	message string
}

func (r *fatalRecorder) Fatal(args ...any) {
	r.message = fmt.Sprint(args...)
	runtime.Goexit()
}

func (r *fatalRecorder) Fatalf(format string, args ...any) { r.Fatal(fmt.Sprintf(format, args...)) }

func TestAMisspelledTopicAndAForgottenSerializerFail(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithSchemaRegistry())
	kafka.CreateTopic(odradektest.Topic{Name: "orders", ValueSchema: &odradektest.Schema{Text: `"long"`}})
	send(t, connect(t, kafka), "a")
	for topic, want := range map[string]string{"ordres": "did you mean orders?", "orders": "has no schema id: client kgo"} {
		recorder, done := &fatalRecorder{T: t}, make(chan struct{})
		go func() {
			defer close(done)
			kafka.For(recorder).Records(topic)
		}()
		<-done
		equal(t, strings.Contains(recorder.message, want), true)
	}
	equal(t, len(kafka.UsingSchemas(false).Records("orders")), 1)
}

func TestRegistryFaultsAndRefusals(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithSchemaRegistry())
	fault := kafka.AddFault(odradektest.Fault{Registry: "read", Subject: "absent-value", Status: 503, Times: 1})
	for _, want := range []int{503, 404} {
		response, err := http.Get(kafka.SchemaRegistryURL + "/subjects/absent-value/versions/1")
		equal(t, err, nil)
		equal(t, response.Body.Close(), nil)
		equal(t, response.StatusCode, want)
	}
	equal(t, fault.Hits(), 1)
	recorder, done := &fatalRecorder{T: t}, make(chan struct{})
	go func() {
		defer close(done)
		kafka.For(recorder).Within(100*time.Millisecond).AwaitRecords("absent", 1)
	}()
	<-done
	equal(t, strings.Contains(recorder.message, "requested subject absent-value"), true)
}

func TestAdvanceWaitsForRetentionAndDoesNotAgeLaterRecords(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	kafka.Clock().Advance(8 * 24 * time.Hour)
	send(t, connect(t, kafka), "a")
	kafka.Clock().Advance(6 * time.Minute)
	equal(t, len(kafka.Records("orders")), 1)
	kafka.AddFault(odradektest.Fault{Disk: "slow", Delay: 20 * time.Millisecond})
	kafka.Clock().Advance(8 * 24 * time.Hour)
	equal(t, len(kafka.Records("orders")), 0)
}

func TestNewServerLogsAMisspelledConfig(t *testing.T) {
	var printed strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&printed)
	server, err := odradektest.NewServer(odradektest.WithConfig("num.partitons", "3"))
	equal(t, err, nil)
	equal(t, server.Close(), nil)
	equal(t, strings.Contains(printed.String(), "odradektest: unknown config num.partitons"), true)
}

func TestShortWaitsRemoveTheRebalanceDelayOfStrictMode(t *testing.T) {
	kafka := odradektest.Start(t, patient, odradektest.WithStrict(), odradektest.WithShortWaits())
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "1", ConfigNames: []string{"group.initial.rebalance.delay.ms"},
	}}
	response, err := request.RequestWith(t.Context(), connect(t, kafka))
	equal(t, err, nil)
	equal(t, *response.Resources[0].Configs[0].Value, "0")
}

func TestOnlyImmediateCreationReturnsATopicToTheRequestThatCreatesIt(t *testing.T) {
	errorCode := func(options ...odradektest.Option) int16 {
		metadata := kmsg.NewPtrMetadataRequest()
		metadata.AllowAutoTopicCreation = true
		metadata.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("new")}}
		response, err := metadata.RequestWith(t.Context(), connect(t, odradektest.Start(t, options...)))
		equal(t, err, nil)
		return response.Topics[0].ErrorCode
	}
	equal(t, errorCode(patient), kerr.UnknownTopicOrPartition.Code)
	equal(t, errorCode(patient, odradektest.WithConfig("odradek.auto.create.immediate", "true")), 0)
}

func TestStrictClusterWithPortsLogsMistakes(t *testing.T) {
	recorder := &logRecorder{T: t}
	kafka := odradektest.Start(recorder, patient, odradektest.WithStrict(), odradektest.WithPorts(0, 0),
		odradektest.WithKafkaVersion("3.0"),
		odradektest.WithConfig("num.partitons", "3"), odradektest.WithTopics(odradektest.Topic{Name: "orders"}))
	kafka.Records("orders.DLT")
	equal(t, recorder.lines, []string{
		"odradektest: unknown config num.partitons is ignored: did you mean num.partitions?",
		"odradektest: topic orders.DLT does not exist, so it has no records",
	})
	equal(t, len(kafka.Addrs), 2)
	metadata := kmsg.NewPtrMetadataRequest()
	metadata.AllowAutoTopicCreation = true
	metadata.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("new")}}
	response, err := metadata.RequestWith(t.Context(), connect(t, kafka))
	equal(t, err, nil)
	equal(t, response.Topics[0].ErrorCode, kerr.UnknownTopicOrPartition.Code)
	equal(t, response.Version, 11) // The latest version of Metadata in Kafka 3.0.
}
