# docker compose up                               one node, on localhost:9092
# docker compose up console                       the same with the console, at http://localhost:9644;
#                                                 run `docker compose down` first if the plain node is running
# docker compose up kafka-1 kafka-2 kafka-3       three nodes, on localhost:19092, :19093 and :19094
# docker compose up apache-1 apache-2 beside      two nodes of Apache Kafka and one of Odradek, on the same ports

x-healthy: &healthy
  test: [CMD, odradek-ready]
  interval: 3s
  timeout: 5s
  retries: 20

# Settings shared by the nodes of a cluster. The nodes reach each other by service name.
x-cluster: &cluster
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: OUTSIDE://:9092,INSIDE://:9093,CONTROLLER://:9094
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2

services:
  kafka:
    image: ${ODRADEK_IMAGE:-odradek}
    ports: ["9092:9092"]
    volumes: ["kafka:/var/lib/kafka/data"]
    # OUTSIDE is for clients on the host, and INSIDE for the other services.
    environment: &one
      KAFKA_LISTENERS: OUTSIDE://:9092,INSIDE://:9093
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:9092,INSIDE://kafka:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
    healthcheck: *healthy

  console:
    image: ${ODRADEK_IMAGE:-odradek}
    profiles: [console]
    # The console has no authentication here, so its port is published only on the loopback address.
    ports: ["9092:9092", "127.0.0.1:9644:9644"]
    volumes: ["kafka:/var/lib/kafka/data"]
    # Other services reach it under the same name as the node without a console.
    networks: { default: { aliases: [kafka] } }
    environment:
      <<: *one
      KAFKA_ODRADEK_CONSOLE: "true"
      KAFKA_ODRADEK_ADMIN_LISTENER: 0.0.0.0:9644
    healthcheck: *healthy

  kafka-1:
    image: ${ODRADEK_IMAGE:-odradek}
    profiles: [three]
    ports: ["19092:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19092,INSIDE://kafka-1:9093
      KAFKA_CONTROLLER_QUORUM_VOTERS: &three 1@kafka-1:9094,2@kafka-2:9094,3@kafka-3:9094
    healthcheck: *healthy
  kafka-2:
    image: ${ODRADEK_IMAGE:-odradek}
    profiles: [three]
    ports: ["19093:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19093,INSIDE://kafka-2:9093
      KAFKA_CONTROLLER_QUORUM_VOTERS: *three
    healthcheck: *healthy
  kafka-3:
    image: ${ODRADEK_IMAGE:-odradek}
    profiles: [three]
    ports: ["19094:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19094,INSIDE://kafka-3:9093
      KAFKA_CONTROLLER_QUORUM_VOTERS: *three
    healthcheck: *healthy

  apache-1:
    image: ${APACHE_KAFKA_IMAGE:-apache/kafka:4.3.1}
    profiles: [beside]
    ports: ["19092:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19092,INSIDE://apache-1:9093
      KAFKA_CONTROLLER_QUORUM_VOTERS: &beside 1@apache-1:9094,2@apache-2:9094,3@beside:9094
  apache-2:
    image: ${APACHE_KAFKA_IMAGE:-apache/kafka:4.3.1}
    profiles: [beside]
    ports: ["19093:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19093,INSIDE://apache-2:9093
      KAFKA_CONTROLLER_QUORUM_VOTERS: *beside
  beside:
    image: ${ODRADEK_IMAGE:-odradek}
    profiles: [beside]
    ports: ["19094:9092"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:19094,INSIDE://beside:9093
      # If this node is the first leader, the cluster gets its feature levels, which Apache Kafka must support.
      STORAGE_FORMAT_ARGS: --release-version 4.3
      KAFKA_CONTROLLER_QUORUM_VOTERS: *beside
    healthcheck: *healthy

volumes:
  kafka:
