package odradektest

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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

	// warnings are the broker's warnings about its config.
	warnings []string
	timeout  time.Duration
	client   *http.Client
	command  *exec.Cmd
	// stdin is the broker's lifeline: the broker shuts down when this pipe closes, however this process ends.
	stdin io.Closer
	log   tail
	// exited is closed when the broker's process has ended.
	exited chan struct{}
}

// NewServer starts a broker that belongs to no test, for example in TestMain. Tests use it through [Server.For]. It
// runs until [Server.Close] is called or this process ends. Warnings about its config go to the standard logger.
func NewServer(options ...Option) (*Server, error) {
	return newServer(options, log.Print)
}

func newServer(options []Option, warn func(...any)) (*Server, error) {
	given := settings{ports: "--port=0", timeout: DefaultTimeout}
	for _, apply := range options {
		apply(&given)
	}
	executable, err := findExecutable()
	if err != nil {
		return nil, err
	}
	args := []string{"start", "--testing", "--memory", given.ports, "--json", "--with-stdin", "--log-level=warn"}
	server := &Server{
		timeout: given.timeout,
		// A transport of its own ignores proxy variables, and any mock of http.DefaultTransport.
		client:  &http.Client{Transport: &http.Transport{}, Timeout: responseTimeout},
		command: exec.Command(executable, append(args, given.args...)...),
		exited:  make(chan struct{}),
	}
	if err := server.launch(); err != nil {
		return nil, fmt.Errorf("odradektest: cannot start %s: %w", executable, err)
	}
	for _, warning := range server.warnings {
		warn("odradektest: " + warning)
	}
	for _, topic := range given.topics {
		if err := server.createTopic(topic, nil); err != nil {
			return nil, errors.Join(fmt.Errorf("odradektest: %w", err), server.Close())
		}
	}
	return server, nil
}

// Close shuts the broker down and waits until its process has ended. Further calls do nothing.
func (s *Server) Close() error {
	s.client.CloseIdleConnections()
	// The pipe is already closed if the broker has exited.
	_ = s.stdin.Close()
	select {
	case <-s.exited:
		return nil
	case <-time.After(stopTimeout):
		s.kill()
		return fmt.Errorf("odradektest: the broker did not shut down within %v, and was killed", stopTimeout)
	}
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

// launch starts the process and waits for the line with its addresses. After an error, no process is running.
func (s *Server) launch() error {
	// An application's own KAFKA_* and CONNECT_* variables would configure the broker and its worker.
	s.command.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool {
		return strings.HasPrefix(entry, "KAFKA_") || strings.HasPrefix(entry, "CONNECT_")
	})
	s.command.Stderr = &s.log
	s.command.WaitDelay = time.Second
	stdout, err := s.command.StdoutPipe()
	if err != nil {
		return err
	}
	if s.stdin, err = s.command.StdinPipe(); err != nil {
		return err
	}
	if err := s.command.Start(); err != nil {
		return err
	}
	lines := make(chan []byte, 1)
	go func() {
		// A failed startup ends the output without a line, and the exit status describes that better than EOF.
		line, _ := bufio.NewReader(stdout).ReadBytes('\n')
		lines <- line
		// A connector may write to standard output, and would stall when the pipe is full.
		_, _ = io.Copy(io.Discard, stdout)
		_ = s.command.Wait()
		close(s.exited)
	}()
	select {
	case line := <-lines:
		err = s.readAddresses(line)
	case <-time.After(startTimeout):
		err = fmt.Errorf("it did not serve within %v", startTimeout)
	}
	if err != nil {
		s.kill()
		return fmt.Errorf("%w\n%s", err, s.log.String())
	}
	return nil
}

func (s *Server) readAddresses(line []byte) error {
	if len(line) == 0 {
		<-s.exited
		return errors.New(s.command.ProcessState.String())
	}
	var addresses struct {
		BootstrapServers, AdminURL, SchemaRegistryURL, ConnectURL string
		Warnings                                                  []string
	}
	if err := json.Unmarshal(line, &addresses); err != nil {
		return fmt.Errorf("it printed %q instead of its addresses", line)
	}
	s.BootstrapServers = addresses.BootstrapServers
	s.Addrs = strings.Split(addresses.BootstrapServers, ",")
	s.AdminURL = addresses.AdminURL
	s.SchemaRegistryURL = addresses.SchemaRegistryURL
	s.ConnectURL = addresses.ConnectURL
	s.warnings = addresses.Warnings
	return nil
}

func (s *Server) kill() {
	// Closing the pipe also reaches a broker behind a wrapper script. Both calls fail only if the broker has exited.
	_ = s.stdin.Close()
	_ = s.command.Process.Kill()
	select {
	case <-s.exited:
	case <-time.After(stopTimeout):
	}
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
