#!/usr/bin/env bash
# The step of action.yml: builds Odradek if necessary, starts it, and publishes its addresses as step outputs.
# With the input `run`, it runs that command with a temporary broker instead.
set -euo pipefail
root=$GITHUB_ACTION_PATH/../..
# A job may have several brokers.
directory=$RUNNER_TEMP/odradek-$$
mkdir "$directory"
log=$directory/odradek.log
addresses=$directory/addresses.json

refuse() {
  echo "odradek: the input $1 must be $2, not \"$3\"" >&2
  exit 1
}

# Adds the option of a service whose input is true, for a free port, or a port.
add_service() {
  case $3 in
    '' | false) ;;
    true) options+=("$2" 0) ;;
    *[!0-9]*) refuse "$1" 'true, false or a port' "$3" ;;
    *) options+=("$2" "$3") ;;
  esac
}

# Adds the option of an input that is true or false.
add_flag() {
  case $2 in
    '' | false) ;;
    true) options+=("--$1") ;;
    *) refuse "$1" 'true or false' "$2" ;;
  esac
}

# Adds each line of an input as one argument, after a prefix.
add_lines() {
  while IFS= read -r line; do
    line=${line%$'\r'}
    if [ -n "${line// /}" ]; then options+=("$1$line"); fi
  done <<<"$2"
}

options=()
add_flag testcontainers "${INPUT_TESTCONTAINERS:-}"
add_flag audit "${INPUT_AUDIT:-}"
case ${INPUT_CHAOS:-} in
  '' | false) if [ "${INPUT_AUDIT:-}" = true ]; then options+=(--github); fi ;;
  *[!0-9]*) refuse chaos 'a number of seeds' "$INPUT_CHAOS" ;;
  *) options+=(--chaos --runs "$INPUT_CHAOS" --github) ;;
esac
add_lines --inject= "${INPUT_INJECT:-}"
add_lines --fail-on= "${INPUT_FAIL_ON:-}"
add_lines '' "${INPUT_OPTIONS:-}"
if [ -z "${INPUT_RUN:-}" ] && [ ${#options[@]} -gt 0 ]; then refuse run "a command for ${options[0]}" ''; fi

case ${INPUT_COMPOSE:-} in
  '' | false | true) add_flag compose "${INPUT_COMPOSE:-}" ;;
  *) add_lines --compose= "$INPUT_COMPOSE" ;;
esac
add_lines --compose-profile= "${INPUT_COMPOSE_PROFILE:-}"
add_lines --compose-skip= "${INPUT_COMPOSE_SKIP:-}"
# `run` chooses a free port by itself. With --testcontainers, it takes --port as the request for a further broker.
if [ "$ODRADEK_PORT" != 0 ] || [[ -z ${INPUT_RUN:-} && ${INPUT_COMPOSE:-false} = false ]]; then
  options+=(--port "$ODRADEK_PORT")
fi
add_lines --override= "$ODRADEK_CONFIG"
add_service schema-registry --schema-registry "${INPUT_SCHEMA_REGISTRY:-}"
add_service rest --rest "${INPUT_REST:-}"
add_service connect --connect-port "${INPUT_CONNECT:-}"
add_flag strict "${INPUT_STRICT:-}"
add_flag short-waits "${INPUT_SHORT_WAITS:-}"
if [ -n "${INPUT_TOPICS:-}" ]; then options+=(--topics "$INPUT_TOPICS"); fi
if [ -n "${INPUT_KAFKA_VERSION:-}" ]; then options+=(--kafka-version "$INPUT_KAFKA_VERSION"); fi

node "$root/config/build/set-up.js"
if [ -n "${INPUT_RUN:-}" ]; then
  exec node "$root/bin/odradek.js" run "${options[@]}" -- bash -eo pipefail -c "$INPUT_RUN"
fi
options+=(--json --data-dir "$directory/data")
nohup node "$root/bin/odradek.js" start "${options[@]}" </dev/null >"$addresses" 2>"$log" &
pid=$!
until grep -qs '}$' "$addresses"; do
  if ! kill -0 $pid 2>/dev/null; then
    cat "$log" >&2
    exit 1
  fi
  sleep 0.1
done
grep '"level":"warn"' "$log" >&2 || true

# Sets a step output and a variable to a field of the addresses, unless the field is null.
publish() {
  value=$(sed -n "s/^{[^{]*\"$1\":\"\([^\"]*\)\".*/\1/p" "$addresses")
  if [ -z "$value" ]; then return; fi
  echo "$2=$value" >>"$GITHUB_OUTPUT"
  echo "$3=$value" >>"$GITHUB_ENV"
}

publish bootstrapServers bootstrap-servers KAFKA_BOOTSTRAP_SERVERS
echo "odradek is listening on $value"
echo "pid=$pid" >>"$GITHUB_OUTPUT"
publish schemaRegistryUrl schema-registry-url SCHEMA_REGISTRY_URL
publish restUrl rest-url KAFKA_REST_URL
publish connectUrl connect-url KAFKA_CONNECT_URL
