name: Odradek
description: Starts a Kafka-compatible broker for the following steps. Needs only Node.js, no container.
inputs:
  port:
    description: The port to listen on at 127.0.0.1; 0 selects a free port
    default: "0"
  config:
    description: Kafka broker configs, one per line, such as num.partitions=3
    default: ""
  topics:
    description: A JSON file of topics with their partitions, configs and seed records
    default: ""
  schema-registry:
    description: true to run a schema registry on a free port, or its port
    default: "false"
  rest:
    description: true to run a REST proxy on a free port, or its port
    default: "false"
  connect:
    description: true to run Kafka Connect with its REST API on a free port, or that port
    default: "false"
  strict:
    description: true to also use Apache Kafka's waits, timeouts and replica defaults
    default: "false"
  short-waits:
    description: true to shorten the waits for rebalances and pending fetches, also with strict
    default: "false"
  kafka-version:
    description: The Kafka release whose APIs the broker offers, in quotes, such as "3.6"
    default: ""
  compose:
    description: true to run the Kafka services of the project's Compose file without Docker, or the files, one per line
    default: "false"
  compose-profile:
    description: With compose, the profiles to enable, one per line
    default: ""
  compose-skip:
    description: With compose, the services to leave out, one per line
    default: ""
  run:
    description: A shell command to run with a temporary broker, in place of starting one for the following steps
    default: ""
  testcontainers:
    description: With run, true to serve the command's Kafka Testcontainers without Docker
    default: "false"
  audit:
    description: With run, true to report lost records as annotations and in the job summary
    default: "false"
  chaos:
    description: With run, the number of seeds with which to inject faults; includes audit
    default: ""
  inject:
    description: With chaos, the kinds of faults, or all
    default: ""
  fail-on:
    description: With audit, what fails the step besides a loss, such as risk,untested
    default: ""
  options:
    description: With run, further options of odradek run, one per line, such as --junit=kafka.xml
    default: ""
outputs:
  bootstrap-servers:
    description: host:port of the broker, also in the variable KAFKA_BOOTSTRAP_SERVERS
    value: ${{ steps.start.outputs.bootstrap-servers }}
  schema-registry-url:
    description: The URL of the schema registry, also in the variable SCHEMA_REGISTRY_URL
    value: ${{ steps.start.outputs.schema-registry-url }}
  rest-url:
    description: The URL of the REST proxy, also in the variable KAFKA_REST_URL
    value: ${{ steps.start.outputs.rest-url }}
  connect-url:
    description: The URL of Connect's REST API, also in the variable KAFKA_CONNECT_URL
    value: ${{ steps.start.outputs.connect-url }}
  pid:
    description: The process id of the broker, which exits when the job ends
    value: ${{ steps.start.outputs.pid }}
runs:
  using: composite
  steps:
    - id: start
      shell: bash
      run: '"$GITHUB_ACTION_PATH/start.sh"'
      env:
        ODRADEK_PORT: ${{ inputs.port }}
        ODRADEK_CONFIG: ${{ inputs.config }}
        INPUT_TOPICS: ${{ inputs.topics }}
        INPUT_SCHEMA_REGISTRY: ${{ inputs.schema-registry }}
        INPUT_REST: ${{ inputs.rest }}
        INPUT_CONNECT: ${{ inputs.connect }}
        INPUT_STRICT: ${{ inputs.strict }}
        INPUT_SHORT_WAITS: ${{ inputs.short-waits }}
        INPUT_KAFKA_VERSION: ${{ inputs.kafka-version }}
        INPUT_COMPOSE: ${{ inputs.compose }}
        INPUT_COMPOSE_PROFILE: ${{ inputs.compose-profile }}
        INPUT_COMPOSE_SKIP: ${{ inputs.compose-skip }}
        INPUT_RUN: ${{ inputs.run }}
        INPUT_TESTCONTAINERS: ${{ inputs.testcontainers }}
        INPUT_AUDIT: ${{ inputs.audit }}
        INPUT_CHAOS: ${{ inputs.chaos }}
        INPUT_INJECT: ${{ inputs.inject }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_OPTIONS: ${{ inputs.options }}
