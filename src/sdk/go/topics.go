package odradektest

import (
	"net/http"
	"net/url"
	"strconv"
)

// Topic describes a topic to create.
type Topic struct {
	Name string `json:"name"`
	// Partitions defaults to the broker's num.partitions, which is 1.
	Partitions int `json:"partitions,omitempty"`
	// Config has topic configs, such as "cleanup.policy".
	Config map[string]string `json:"config,omitempty"`
	// Records are the initial records.
	Records []Record `json:"records,omitempty"`
	// KeySchema and ValueSchema are registered as <Name>-key and <Name>-value. The topic's records are then written
	// and read in the wire format of Confluent's serializers. Both require [WithSchemaRegistry].
	KeySchema   *Schema `json:"keySchema,omitempty"`
	ValueSchema *Schema `json:"valueSchema,omitempty"`
}

// argument returns the option with which the broker creates the topic itself, which is faster than the HTTP API and
// needs no credentials. That option has only a name and a partition count.
func (t Topic) argument() (argument string, isPlain bool) {
	argument = "--topic=" + t.Name
	if t.Partitions != 0 {
		argument += ":" + strconv.Itoa(t.Partitions)
	}
	return argument, len(t.Config) == 0 && len(t.Records) == 0 && t.KeySchema == nil && t.ValueSchema == nil
}

// SchemaType is the language of a [Schema].
type SchemaType string

// The schema types that the registry supports.
const (
	Avro       SchemaType = "AVRO"
	JSONSchema SchemaType = "JSON"
	Protobuf   SchemaType = "PROTOBUF"
)

// Schema is the schema of a topic's keys or values.
type Schema struct {
	// Type defaults to [Avro].
	Type       SchemaType        `json:"type,omitempty"`
	Text       string            `json:"schema"`
	References []SchemaReference `json:"references,omitempty"`
	// Message is the full name of the Protobuf message type to write. It defaults to the first one.
	Message string `json:"message,omitempty"`
	// View is "natural" to read a nullable Avro field as its plain value, and not as {"string": "x"}.
	View string `json:"view,omitempty"`
}

// SchemaReference names a registered schema that another one imports.
type SchemaReference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// CreateTopic creates a topic with its schemas and initial records.
func (k *Kafka) CreateTopic(topic Topic) {
	k.t.Helper()
	if err := k.createTopic(topic, k.waiting()); err != nil {
		k.fail(err)
	}
}

func (s *Server) createTopic(topic Topic, query url.Values) error {
	return s.call(http.MethodPost, "topics", query, topic, nil)
}

// Produce writes records and waits until they are acknowledged. It creates the topic if it does not exist.
func (k *Kafka) Produce(topic string, records ...Record) {
	k.t.Helper()
	k.must(http.MethodPost, "records/"+url.PathEscape(topic), k.recordsQuery(), append([]Record{}, records...), nil)
}

// Records returns the committed records that a topic has now, with its partitions merged by timestamp. A topic
// that does not exist counts as empty, and is reported in the test's log. A likely typo fails the test, as does a
// record that a client wrote without the id of the topic's schema.
func (k *Kafka) Records(topic string) []StoredRecord {
	k.t.Helper()
	return k.read(topic, k.recordsQuery())
}

// AwaitRecords waits until a topic has count committed records, and returns the first count.
func (k *Kafka) AwaitRecords(topic string, count int) []StoredRecord {
	k.t.Helper()
	query := k.recordsQuery()
	query.Set("count", strconv.Itoa(count))
	return k.read(topic, query)
}

// UsingSchemas returns a view that does or does not use the schema registry for records. By default, only a topic
// that was created with a [Schema] does. Turn it on for a topic whose schemas the application registers.
func (k *Kafka) UsingSchemas(enabled bool) *Kafka {
	view := *k
	view.schema = strconv.FormatBool(enabled)
	return &view
}

func (k *Kafka) read(topic string, query url.Values) []StoredRecord {
	k.t.Helper()
	var response struct {
		Items   []StoredRecord
		Warning string
	}
	k.must(http.MethodGet, "records/"+url.PathEscape(topic), query, nil, &response)
	if response.Warning != "" {
		k.t.Log("odradektest: " + response.Warning)
	}
	return response.Items
}

func (k *Kafka) recordsQuery() url.Values {
	query := k.waiting()
	if k.schema != "" {
		query.Set("schema", k.schema)
	}
	return query
}
