# docker compose -f one-node.yaml up --detach --wait
#
# Clients on the host connect to localhost:9092, and other services to kafka:9093.
name: odradek

services:
  kafka:
    image: ${ODRADEK_IMAGE:-odradek}
    restart: unless-stopped
    # The broker gives up a graceful shutdown after two minutes.
    stop_grace_period: 130s
    read_only: true
    cap_drop: [ALL]
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:9644:9644"]
    volumes: ["kafka:/var/lib/kafka/data"]
    environment:
      KAFKA_LISTENERS: OUTSIDE://:9092,INSIDE://:9093
      KAFKA_ADVERTISED_LISTENERS: OUTSIDE://localhost:9092,INSIDE://kafka:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_ODRADEK_ADMIN_LISTENER: 0.0.0.0:9644
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:9644/health/ready"]
      interval: 5s
      timeout: 5s
      start_period: 1h

volumes:
  kafka:
