// Starts Confluent's and Apache's images with the current testcontainers-go, prints each address, and continues when a
// line arrives on stdin. Since v0.42 the library has another Docker client, with which the modules in ../go do not
// compile. So this program makes the requests of the Kafka module itself.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"
)

const (
	port   = "9093/tcp"
	script = "/usr/sbin/testcontainers_start.sh"
)

var variables = map[string]string{
	"KAFKA_NODE_ID":                          "1",
	"KAFKA_PROCESS_ROLES":                    "broker,controller",
	"KAFKA_LISTENERS":                        "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094",
	"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP":   "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
	"KAFKA_INTER_BROKER_LISTENER_NAME":       "BROKER",
	"KAFKA_CONTROLLER_LISTENER_NAMES":        "CONTROLLER",
	"KAFKA_CONTROLLER_QUORUM_VOTERS":         "1@localhost:9094",
	"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	lines := bufio.NewScanner(os.Stdin)
	for image, entryPoint := range map[string]string{
		os.Args[1]: "/etc/confluent/docker/run",
		os.Args[3]: "/etc/kafka/docker/run",
	} {
		container, err := testcontainers.Run(ctx, image,
			testcontainers.WithExposedPorts(port),
			testcontainers.WithEnv(variables),
			testcontainers.WithEntrypoint("sh"),
			testcontainers.WithCmd("-c", "while [ ! -f "+script+" ]; do sleep 0.1; done; bash "+script),
			testcontainers.WithWaitStrategy(wait.ForMappedPort(port)),
		)
		check(err)
		address, err := container.PortEndpoint(ctx, port, "PLAINTEXT")
		check(err)
		state, err := container.Inspect(ctx)
		check(err)
		text := fmt.Sprintf("export KAFKA_ADVERTISED_LISTENERS=%s,BROKER://%s:9092\n%s", address, state.Config.Hostname, entryPoint)
		check(container.CopyToContainer(ctx, []byte(text), script, 0o755))
		ready := wait.ForAll(wait.ForLog("Transitioning from RECOVERY to RUNNING"), wait.ForListeningPort(port))
		check(ready.WaitUntilReady(ctx, container))
		fmt.Printf("started %s: %s\n", image, address)
		lines.Scan()
		check(testcontainers.TerminateContainer(container))
	}
}
