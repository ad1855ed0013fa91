package odradektest

import (
	"strconv"
	"strings"
	"time"
)

// DefaultTimeout is how long a method waits unless [WithTimeout] or [Kafka.Within] sets another limit. It exceeds the
// 5 s after which most clients commit their offsets.
const DefaultTimeout = 10 * time.Second

// An Option configures [Start] or [NewServer].
type Option func(*settings)

type settings struct {
	args []string
	// ports is the argument that selects the client ports.
	ports         string
	topics        []Topic
	users         []user
	timeout       time.Duration
	hasOwnProcess bool
}

// WithTopics creates topics and their initial records before the test begins.
func WithTopics(topics ...Topic) Option {
	return func(s *settings) {
		for _, topic := range topics {
			if argument, isPlain := topic.argument(); isPlain {
				s.args = append(s.args, argument)
			} else {
				s.topics = append(s.topics, topic)
			}
		}
	}
}

// WithBrokers starts a cluster. Its brokers have the node ids 1 to count, and topics get up to three replicas.
func WithBrokers(count int) Option {
	return withArgs("--brokers=" + strconv.Itoa(count))
}

// WithPorts sets the client port of each broker, where 0 selects a free port. Several ports start a cluster.
func WithPorts(ports ...int) Option {
	texts := make([]string, len(ports))
	for at, port := range ports {
		texts[at] = strconv.Itoa(port)
	}
	return func(s *settings) { s.ports = "--ports=" + strings.Join(texts, ",") }
}

// WithStrict enables strict mode: the broker also has Apache Kafka's waits, timeouts and replica defaults, such as
// the initial rebalance delay.
func WithStrict() Option {
	return withArgs("--strict")
}

// WithShortWaits shortens the waits for rebalances and pending fetches, also in strict mode.
func WithShortWaits() Option {
	return withArgs("--short-waits")
}

// WithKafkaVersion offers clients only the APIs and features of an Apache Kafka release, such as "3.6".
func WithKafkaVersion(version string) Option {
	return withArgs("--kafka-version=" + version)
}

// WithSchemaRegistry also starts a schema registry with Confluent's API, at [Server.SchemaRegistryURL].
func WithSchemaRegistry() Option {
	return withArgs("--schema-registry=0")
}

// WithREST also starts a REST proxy with Confluent's API, at [Server.RESTURL].
func WithREST() Option {
	return withArgs("--rest=0")
}

// WithConsole serves the web console at [Server.AdminURL].
func WithConsole() Option {
	return withArgs("--console", "--admin-port=0")
}

// WithUser adds a user, whose name must not contain a colon. Clients must then authenticate with SASL PLAIN,
// SCRAM-SHA-256 or SCRAM-SHA-512. The methods of [Kafka] act as the first user.
func WithUser(name, password string) Option {
	return func(s *settings) { s.users = append(s.users, user{name, password}) }
}

// WithTLS requires TLS, with a generated certificate. Clients use [Server.TLSConfig] or [Server.CAFile].
func WithTLS() Option {
	return withArgs("--tls")
}

// WithConnect also starts Kafka Connect, at [Server.ConnectURL]. [Kafka.Connector] creates its connectors.
func WithConnect() Option {
	return func(s *settings) {
		s.args = append(s.args, "--connect-port=0")
		s.hasOwnProcess = true
	}
}

// WithOwnProcess gives the broker a process of its own. By default, brokers share a process, in which they start much
// faster.
func WithOwnProcess() Option {
	return func(s *settings) { s.hasOwnProcess = true }
}

// WithConfig sets a broker config, such as "num.partitions".
func WithConfig(key, value string) Option {
	return withArgs("--override=" + key + "=" + value)
}

// WithSnapshot starts the broker or cluster from a directory that [Snapshot.Save] has written. The directory is not
// modified.
func WithSnapshot(directory string) Option {
	return withArgs("--from=" + directory)
}

// WithTimeout sets how long methods wait, at most one minute. The default is [DefaultTimeout].
func WithTimeout(timeout time.Duration) Option {
	return func(s *settings) { s.timeout = timeout }
}

func withArgs(args ...string) Option {
	return func(s *settings) { s.args = append(s.args, args...) }
}
