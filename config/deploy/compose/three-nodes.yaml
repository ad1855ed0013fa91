# docker compose -f three-nodes.yaml up --detach --wait
#
# Clients on the host connect to localhost:19092, :19093 and :19094, and other services to kafka-1:9093 and so on.
# A node is healthy only while it is in the ISR of all its partitions, so `--wait` paces a rolling restart.
name: odradek

x-node: &node
  image: ${ODRADEK_IMAGE:-odradek}
  restart: unless-stopped
  # The broker gives up a graceful shutdown after two minutes.
  stop_grace_period: 130s
  read_only: true
  cap_drop: [ALL]
  healthcheck:
    test: [CMD, curl, -fsS, "http://127.0.0.1:9644/health/in-sync"]
    interval: 5s
    timeout: 5s
    start_period: 24h

x-settings: &settings # `odradek random-uuid` generates a new id.
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: OUTSIDE://:9092,INSIDE://:9093,CONTROLLER://:9094
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9094,2@kafka-2:9094,3@kafka-3:9094
  KAFKA_ODRADEK_QUORUM_BOOTSTRAP_UNANIMOUS: "true"
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_ODRADEK_ADMIN_LISTENER: 0.0.0.0:9644

services:
  kafka-1:
    <<: *node
    ports: ["127.0.0.1:19092:9092", "127.0.0.1:19644:9644"]
    volumes: ["kafka-1:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19092,INSIDE://kafka-1:9093
  kafka-2:
    <<: *node
    ports: ["127.0.0.1:19093:9092", "127.0.0.1:19645:9644"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19093,INSIDE://kafka-2:9093
  kafka-3:
    <<: *node
    ports: ["127.0.0.1:19094:9092", "127.0.0.1:19646:9644"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19094,INSIDE://kafka-3:9093

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
