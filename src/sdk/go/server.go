package odradektest

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	executableVariable = "ODRADEK_EXECUTABLE"
	// startTimeout is generous, because the executable unpacks itself at its first run.
	startTimeout = 2 * time.Minute
	stopTimeout  = 30 * time.Second
	logBytesMax  = 8 * 1024
)

// Server is a running broker or cluster. Most tests get one from [Start]. Its methods are safe for concurrent use.
type Server struct {
	// BootstrapServers is the value of bootstrap.servers: host:port of every broker, separated by commas.
	BootstrapServers string
	// Addrs has host:port of every broker, in the form that franz-go, Sarama and kafka-go take.
	Addrs []string
	// AdminURL is the base URL of the HTTP API that this package uses.
	AdminURL string
	// SchemaRegistryURL is the base URL of the schema registry. It is empty without [WithSchemaRegistry].
	SchemaRegistryURL string
	// ConnectURL is the base URL of Connect's REST API. It is empty without [WithConnect].
	ConnectURL string
	// RESTURL is the base URL of the REST proxy. It is empty without [WithREST].
	RESTURL string
	// CAFile is the path of a PEM file with the CA that clients must trust. It is empty without [WithTLS].
	CAFile string

	// login is the first user, or nil.
	login   *user
	trust   *tls.Config
	timeout time.Duration
	client  *http.Client
	backend backend
	// tests has a *testState for the name of each running test that has called For.
	tests sync.Map
}

// backend is a broker in a host, or in a process of its own.
type backend interface {
	// log returns the last warnings and errors of the broker.
	log() string
	stop() error
}

// addresses is the line of JSON that announces a broker.
type addresses struct {
	BootstrapServers, AdminURL, SchemaRegistryURL, ConnectURL, RESTURL, CAFile string
	// Warnings are the broker's warnings about its config.
	Warnings []string
	// ID identifies a broker in its host.
	ID int
}

// NewServer starts a broker that belongs to no test, for example in TestMain. Tests use it through [Server.For]. It
// runs until [Server.Close] is called or this process ends. Warnings about its config go to the standard logger.
func NewServer(options ...Option) (*Server, error) {
	return newServer(options, "", log.Print)
}

func newServer(options []Option, owner string, warn func(...any)) (*Server, error) {
	given := settings{ports: "--port=0", timeout: DefaultTimeout}
	for _, apply := range options {
		apply(&given)
	}
	executable, err := findExecutable()
	if err != nil {
		return nil, err
	}
	args := append([]string{given.ports}, given.args...)
	for _, user := range given.users {
		argument, err := user.argument()
		if err != nil {
			return nil, err
		}
		args = append(args, argument)
	}
	var found addresses
	var running backend
	if !given.hasOwnProcess {
		running = startHosted(executable, owner, args, &found, warn)
	}
	// A process of its own starts what a host has refused, or reports why it cannot.
	if running == nil {
		if running, err = startProcess(executable, args, &found); err != nil {
			return nil, fmt.Errorf("odradektest: cannot start %s: %w", executable, err)
		}
	}
	trust, err := readTrust(found.CAFile)
	if err != nil {
		return nil, errors.Join(err, running.stop())
	}
	server := &Server{
		BootstrapServers:  found.BootstrapServers,
		Addrs:             strings.Split(found.BootstrapServers, ","),
		AdminURL:          found.AdminURL,
		SchemaRegistryURL: found.SchemaRegistryURL,
		ConnectURL:        found.ConnectURL,
		RESTURL:           found.RESTURL,
		CAFile:            found.CAFile,
		trust:             trust,
		timeout:           given.timeout,
		// A transport of its own ignores proxy variables, and any mock of http.DefaultTransport.
		client:  &http.Client{Transport: &http.Transport{TLSClientConfig: trust}, Timeout: responseTimeout},
		backend: running,
	}
	if len(given.users) > 0 {
		server.login = &given.users[0]
	}
	for _, warning := range found.Warnings {
		warn("odradektest: " + warning)
	}
	for _, topic := range given.topics {
		if err := server.createTopic(topic, nil); err != nil {
			return nil, errors.Join(fmt.Errorf("odradektest: %w", err), server.Close())
		}
	}
	return server, nil
}

// Close shuts the broker down and waits until its ports are free. Further calls do nothing.
func (s *Server) Close() error {
	s.client.CloseIdleConnections()
	return s.backend.stop()
}

func findExecutable() (string, error) {
	if named := os.Getenv(executableVariable); named != "" {
		path, err := exec.LookPath(named)
		if err != nil {
			return "", fmt.Errorf("odradektest: %s must name the odradek executable: %w", executableVariable, err)
		}
		return path, nil
	}
	path, err := exec.LookPath("odradek")
	if err != nil {
		return "", fmt.Errorf("odradektest: %w. Take the executable for your platform from an Odradek release, or "+
			"build it with `npm run release` in a clone (see docs/installing.md there). Then put it on the PATH "+
			"as odradek, or set %s to its absolute path", err, executableVariable)
	}
	return path, nil
}

// childEnvironment omits an application's own KAFKA_* and CONNECT_* variables, which would configure the broker.
func childEnvironment() []string {
	return slices.DeleteFunc(os.Environ(), func(entry string) bool {
		return strings.HasPrefix(entry, "KAFKA_") || strings.HasPrefix(entry, "CONNECT_")
	})
}

// tail is an io.Writer that keeps the last logBytesMax bytes.
type tail struct {
	mutex sync.Mutex
	bytes []byte
}

func (t *tail) Write(more []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.bytes = append(t.bytes, more...)
	t.bytes = t.bytes[max(0, len(t.bytes)-logBytesMax):]
	return len(more), nil
}

func (t *tail) String() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return strings.TrimSpace(string(t.bytes))
}
