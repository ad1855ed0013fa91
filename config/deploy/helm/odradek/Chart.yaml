apiVersion: v2
name: odradek
description: A Kafka-compatible broker without the JVM, as one node or as a cluster of three
type: application
version: 1.1.0
appVersion: "1.1.0"
# Each pod takes its node id from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
