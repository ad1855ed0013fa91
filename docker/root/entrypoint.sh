#!/bin/sh
# Dispatches the arguments of `docker run IMAGE …`: broker settings, an odradek command, or any other program.
case ${1-} in
  '' | -* | *=*) exec /etc/kafka/docker/run "$@" ;;
  redpanda | topic | group | cluster) exec odradek rpk "$@" ;;
  list-topics | create-topic | watch-topic)
    case ${ODRADEK_REPLACES-} in *debezium/kafka*) exec debezium-command "$@" ;; esac
    ;;
  # Redpanda's image splits its arguments at spaces.
  'redpanda '*)
    set -f
    # shellcheck disable=SC2048,SC2086
    exec odradek rpk $*
    ;;
esac
if bash -c 'type -P -- "$0"' "$1" >/dev/null; then exec odradek-init "$@"; fi
exec odradek "$@"
