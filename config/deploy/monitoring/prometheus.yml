# Scrapes the cluster of ../compose/three-nodes.yaml from the host.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: odradek
    params: { topics: ["true"], partitions: ["true"], lag: ["true"] }
    # If clients authenticate, consumer lag needs a SASL user that may describe the topics:
    # basic_auth: { username: prometheus, password_file: /etc/prometheus/kafka-password }
    static_configs:
      - targets: ["localhost:19644", "localhost:19645", "localhost:19646"]
