#!/usr/bin/env bash
# Tests the REST proxy with the curl commands of the manual.
set -euo pipefail

json='Content-Type: application/vnd.kafka.json.v2+json'
v2='Content-Type: application/vnd.kafka.v2+json'

ask() { curl -sS --fail-with-body --max-time 60 "$@"; }

consume_case() {
  local topic=$SUITE-curl records=''
  ask -H "$json" "$REST/topics/$topic" -d '{"records": [{"key": "42", "value": {"total": 9007199254740993}}]}'
  ask -H "$v2" "$REST/consumers/$topic" -d '{"name": "one", "format": "json", "auto.offset.reset": "earliest"}'
  local instance=$REST/consumers/$topic/instances/one
  ask -H "$v2" "$instance/subscription" -d "{\"topics\": [\"$topic\"]}"
  local deadline=$((SECONDS + 60))
  until [[ $records == *'"key":"42","value":{"total":9007199254740993}'* ]]; do
    if [ $SECONDS -ge $deadline ]; then
      echo "timed out: $records"
      return 1
    fi
    records=$(ask -H 'Accept: application/vnd.kafka.json.v2+json' "$instance/records?timeout=5000")
  done
  ask -X DELETE "$instance"
}

source "$(dirname "$0")/../run-case.sh"
check curl consume_case
