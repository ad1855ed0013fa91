package odradektest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
)

// hostClient keeps no idle connections, because their goroutines would outlive the test.
var hostClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: startTimeout}}

// hostedBroker is a broker in a host. It ends when the response that created it is closed.
type hostedBroker struct {
	host     *host
	owner    string
	url      string
	response io.Closer
	tail     tail
	// logEnded is closed when the response has ended.
	logEnded chan struct{}
	stopping sync.Once
}

// startHosted returns nil if no host can start the broker.
func startHosted(executable, owner string, args []string, found *addresses, warn func(...any)) backend {
	wanted, err := findOrigin(executable)
	if err != nil {
		return nil
	}
	h := acquireHost(wanted, owner)
	if !h.start(warn) {
		h.release(owner, false)
		return nil
	}
	request := map[string]any{"args": args}
	// Only a host that has announced its process variables takes this field.
	if h.processVariables.Load() != nil {
		request["env"] = wanted.variables()
	}
	// Strings can always be encoded.
	body, _ := json.Marshal(request)
	response, err := hostClient.Post(h.url+"/brokers", "application/json", bytes.NewReader(body))
	if err != nil {
		warn("odradektest: the host does not respond, so this broker gets a process. " + h.errorOutput())
		h.release(owner, true)
		return nil
	}
	reader := bufio.NewReader(response.Body)
	line, _ := reader.ReadBytes('\n')
	if response.StatusCode != http.StatusCreated || json.Unmarshal(line, found) != nil {
		_ = response.Body.Close()
		h.release(owner, false)
		return nil
	}
	broker := &hostedBroker{
		host:     h,
		owner:    owner,
		url:      fmt.Sprintf("%s/brokers/%d", h.url, found.ID),
		response: response.Body,
		logEnded: make(chan struct{}),
	}
	go func() {
		_, _ = io.Copy(&broker.tail, reader)
		close(broker.logEnded)
	}()
	return broker
}

func (b *hostedBroker) log() string {
	return strings.TrimSpace(b.tail.String() + "\n" + b.host.errorOutput())
}

func (b *hostedBroker) stop() (failure error) {
	b.stopping.Do(func() {
		err := b.remove()
		// Any other error means that the host has ended, and the broker with it.
		if os.IsTimeout(err) {
			failure = fmt.Errorf("odradektest: the broker's host did not respond within %v", startTimeout)
		}
		_ = b.response.Close()
		<-b.logEnded
		b.host.release(b.owner, err != nil)
	})
	return failure
}

// remove returns when the broker's ports are free.
func (b *hostedBroker) remove() error {
	request, err := http.NewRequest(http.MethodDelete, b.url, nil)
	if err != nil {
		return err
	}
	response, err := hostClient.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}
