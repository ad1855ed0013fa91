package odradektest

import (
	"fmt"
	"net/http"
)

// Broker is the state of one broker.
type Broker struct {
	NodeID int32
	// Addr is the broker's host:port. It stays the same across restarts.
	Addr    string `json:"bootstrapServers"`
	Running bool   `json:"isRunning"`
}

// Brokers returns all brokers in the order of their node ids, including stopped ones.
func (k *Kafka) Brokers() []Broker {
	k.t.Helper()
	var response list[Broker]
	k.must(http.MethodGet, "brokers", nil, nil, &response)
	return response.Items
}

// KillBroker stops a broker of a cluster immediately, like SIGKILL. Its partitions get new leaders when its session
// expires, after 3 s.
func (k *Kafka) KillBroker(nodeID int32) {
	k.t.Helper()
	k.control(nodeID, "kill")
}

// StopBroker performs a controlled shutdown of a broker of a cluster: leadership moves to other brokers first.
func (k *Kafka) StopBroker(nodeID int32) {
	k.t.Helper()
	k.control(nodeID, "stop")
}

// RestartBroker starts a broker of a cluster again with its data, and waits until it serves. It does not wait while
// too few other brokers are running for a controller majority.
func (k *Kafka) RestartBroker(nodeID int32) {
	k.t.Helper()
	k.control(nodeID, "restart")
}

// PartitionNetwork splits the network of a cluster. Each argument lists the node ids on one side, and unlisted brokers
// form one more side. Clients still reach every broker.
func (k *Kafka) PartitionNetwork(sides ...[]int32) {
	k.t.Helper()
	k.must(http.MethodPost, "partition", nil, map[string]any{"sides": sides}, nil)
}

// HealNetwork ends the network partition.
func (k *Kafka) HealNetwork() {
	k.t.Helper()
	k.must(http.MethodPost, "heal", nil, nil, nil)
}

// MoveLeader makes a broker of a cluster the leader of a partition, and waits until it leads.
func (k *Kafka) MoveLeader(topic string, partition, nodeID int32) {
	k.t.Helper()
	body := map[string]any{"topic": topic, "partition": partition, "nodeId": nodeID}
	k.must(http.MethodPost, "move-leader", k.waiting(), body, nil)
}

func (k *Kafka) control(nodeID int32, action string) {
	k.t.Helper()
	k.must(http.MethodPost, fmt.Sprintf("brokers/%d/%s", nodeID, action), nil, nil, nil)
}
