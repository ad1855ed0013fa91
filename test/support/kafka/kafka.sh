#!/usr/bin/env bash
# Downloads Apache Kafka's jars from Maven Central, and runs its tools. JavaScript calls java.js instead.
#
#   kafka.sh jars                     download the jars once, and print the class path
#   kafka.sh tool CLASS ARGS...       run a main class
#
# CLIENTS_CACHE sets the directory for the jars, and KAFKA_VERSION their version (default: the one that Odradek implements).
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
version=${KAFKA_VERSION:-$(cat "$here/../../../src/protocol/schema/kafka-version")}
libs=${CLIENTS_CACHE:-$HOME/.cache/odradek-clients}/kafka-$version

fetch_jars() {
  cmp -s "$here/pom.xml" "$libs/.complete" && return
  local output
  mkdir -p "$libs"
  # Maven Central sometimes times out. Downloaded jars are kept, so a retry is cheap.
  for _ in 1 2 3; do
    # Even a quiet Maven prints escape codes, which a caller that merges both streams would take for a part of the class path.
    if output=$(mvn -B -q -f "$here/pom.xml" dependency:copy-dependencies \
      -Dkafka.version="$version" -DoutputDirectory="$libs" 2>&1); then
      cp "$here/pom.xml" "$libs/.complete"
      return
    fi
  done
  echo "$output" >&2
  return 1
}

command=${1:-}
shift || true
fetch_jars
case $command in
  jars) echo "$libs/*" ;;
  tool)
    exec java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel="${JIT_LEVEL:-4}" \
      -Dlog4j2.configurationFile="$here/log4j2.yaml" -cp "$libs/*" "$@"
    ;;
  *)
    sed -n '2,7p' "$0" | cut -c3- >&2
    exit 2
    ;;
esac
