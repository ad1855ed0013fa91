package odradektest

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"time"
)

// process is a broker in a process of its own.
type process struct {
	command *exec.Cmd
	// stdin is the broker's lifeline: the broker shuts down when this pipe closes, however this process ends.
	stdin io.Closer
	tail  tail
	// exited is closed when the broker's process has ended.
	exited chan struct{}
}

func startProcess(executable string, args []string, found *addresses) (backend, error) {
	start := []string{"start", "--testing", "--memory", "--json", "--with-stdin", "--log-level=warn"}
	p := &process{command: exec.Command(executable, append(start, args...)...), exited: make(chan struct{})}
	return p, p.launch(found)
}

func (p *process) log() string {
	return p.tail.String()
}

func (p *process) stop() error {
	// The pipe is already closed if the broker has exited.
	_ = p.stdin.Close()
	select {
	case <-p.exited:
		return nil
	case <-time.After(stopTimeout):
		p.kill()
		return fmt.Errorf("odradektest: the broker did not shut down within %v, and was killed", stopTimeout)
	}
}

// launch starts the process and waits for the line with its addresses. After an error, no process is running.
func (p *process) launch(found *addresses) error {
	p.command.Env = childEnvironment()
	p.command.Stderr = &p.tail
	p.command.WaitDelay = time.Second
	stdout, err := p.command.StdoutPipe()
	if err != nil {
		return err
	}
	if p.stdin, err = p.command.StdinPipe(); err != nil {
		return err
	}
	if err := p.command.Start(); err != nil {
		return err
	}
	lines := make(chan []byte, 1)
	go func() {
		// A failed startup ends the output without a line, and the exit status describes that better than EOF.
		line, _ := bufio.NewReader(stdout).ReadBytes('\n')
		lines <- line
		// A connector may write to standard output, and would stall when the pipe is full.
		_, _ = io.Copy(io.Discard, stdout)
		_ = p.command.Wait()
		close(p.exited)
	}()
	select {
	case line := <-lines:
		err = p.readAddresses(line, found)
	case <-time.After(startTimeout):
		err = fmt.Errorf("it did not serve within %v", startTimeout)
	}
	if err != nil {
		p.kill()
		return fmt.Errorf("%w\n%s", err, p.tail.String())
	}
	return nil
}

func (p *process) readAddresses(line []byte, found *addresses) error {
	if len(line) == 0 {
		<-p.exited
		return errors.New(p.command.ProcessState.String())
	}
	if err := json.Unmarshal(line, found); err != nil {
		return fmt.Errorf("it printed %q instead of its addresses", line)
	}
	return nil
}

func (p *process) kill() {
	// Closing the pipe also reaches a broker behind a wrapper script. Both calls fail only if the broker has exited.
	_ = p.stdin.Close()
	_ = p.command.Process.Kill()
	select {
	case <-p.exited:
	case <-time.After(stopTimeout):
	}
}
