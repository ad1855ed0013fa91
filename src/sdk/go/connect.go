package odradektest

import (
	"net/http"
	"net/url"
)

// Connector is a connector in the broker's Connect worker.
type Connector struct {
	kafka *Kafka
	path  string
}

// Connector returns the helpers for a connector, which does not have to exist yet. It requires [WithConnect].
func (k *Kafka) Connector(name string) Connector {
	k.t.Helper()
	if k.ConnectURL == "" {
		k.t.Fatal("odradektest: Connect is not running: start the broker with WithConnect()")
	}
	return Connector{kafka: k, path: "connectors/" + url.PathEscape(name)}
}

// Apply creates the connector, or replaces its config. An invalid config fails the test with every reason.
func (c Connector) Apply(config map[string]string) {
	c.kafka.t.Helper()
	c.must(http.MethodPut, "/config", config)
}

// Ready waits until the connector and all its tasks are RUNNING. A failed task fails the test at once.
func (c Connector) Ready() {
	c.kafka.t.Helper()
	query := c.kafka.waiting()
	query.Set("ready", "true")
	c.kafka.must(http.MethodGet, c.path, query, nil, nil)
}

// Delete deletes the connector. Its offsets are kept.
func (c Connector) Delete() {
	c.kafka.t.Helper()
	c.must(http.MethodDelete, "", nil)
}

// must calls Connect's REST API, and fails the test on an error.
func (c Connector) must(method, suffix string, body any) {
	c.kafka.t.Helper()
	if err := c.kafka.send(method, c.kafka.ConnectURL+"/"+c.path+suffix, body, nil); err != nil {
		c.kafka.fail(err)
	}
}
