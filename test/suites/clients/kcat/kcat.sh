#!/usr/bin/env bash
# Tests Debian's kcat, which has an older librdkafka: each codec, metadata, and a balanced consumer group. Topics are
# auto-created. kcat's line format cannot distinguish empty from null, so every record has a key, a value and one
# header.
set -euo pipefail
flags=(-b "$BOOTSTRAP" -q)

# Prints the records of partition `p` of three (p, p + 3, ...) as lines of key, tab and value.
lines() {
  awk -v first="$1" -v end="$2" -v p="$3" \
    'BEGIN { for (i = first + p; i < end; i += 3) printf "key-%d\tvärde ☃ 😀 %d\n", i, i }'
}

produce() {
  local topic=$1 codec=$2 first=$3 end=$4 p
  for p in 0 1 2; do
    lines "$first" "$end" "$p" |
      kcat "${flags[@]}" -P -t "$topic" -p "$p" -K '\t' -z "$codec" -H number=one -X acks=all \
        -X enable.idempotence="$([ "$codec" = none ] && echo true || echo false)" -X max.in.flight=1
  done
}

wait_for() {
  local deadline=$((SECONDS + 60)) what=$1
  shift
  until "$@"; do
    if [ $SECONDS -ge $deadline ]; then
      echo "timed out: $what" >&2
      return 1
    fi
    sleep 0.1
  done
}

# The first metadata request creates the topic. A producer to a fixed partition would not wait for that.
make_topic() { wait_for "the topic $1" has_partition_count "$1"; }
has_partition_count() { kcat "${flags[@]}" -L -t "$1" | grep 'with 3 partitions'; }

# kcat writes every byte value, and reads the copies that `produce --json-input` makes of its export and of ours.
export_case() {
  local topic=$SUITE-export launcher=${ODRADEK_BIN:-$(dirname "${BASH_SOURCE[0]}")/../../../../bin/odradek.js} copy
  make_topic "$topic"
  printf "$(printf '\\x%02x' {0..255})" >"$DIRECTORY/bytes"
  kcat "${flags[@]}" -P -t "$topic" -p 1 -k $'\xff"' -H $'a=\xc8' -H a -H b= -H $'\xe9=é' "$DIRECTORY/bytes"
  printf 'ké:😀\\\n:v\nk:\n' | kcat "${flags[@]}" -P -t "$topic" -p 1 -K : -Z
  dump() { kcat "${flags[@]}" -C -t "$1" -p 1 -e -X fetch.wait.max.ms=10 "${@:2}"; }
  dump "$topic" -J >"$DIRECTORY/theirs"
  [ "$(wc -l <"$DIRECTORY/theirs")" -eq 4 ]
  node "$launcher" consume "$topic" -x --json -b "$BOOTSTRAP" >"$DIRECTORY/ours"
  for copy in theirs ours; do
    node "$launcher" produce "$topic-$copy" --json-input -b "$BOOTSTRAP" <"$DIRECTORY/$copy"
    dump "$topic-$copy" -f '%T %K %k %S %s %h\n' | cmp - <(dump "$topic" -f '%T %K %k %S %s %h\n')
  done
}

codec_case() {
  local topic=$SUITE-$1 p
  make_topic "$topic"
  produce "$topic" "$1" 0 "$COUNT"
  for p in 0 1 2; do
    kcat "${flags[@]}" -C -t "$topic" -p "$p" -o beginning -e -f '%k\t%s\n' | cmp - <(lines 0 "$COUNT" "$p")
  done
  [ "$(kcat "${flags[@]}" -C -t "$topic" -p 0 -o beginning -c 1 -f '%h')" = number=one ]
}

metadata_case() {
  local topic=$SUITE-metadata
  make_topic "$topic"
  # `grep -q` would exit at the first match, and kcat would then fail on the closed pipe.
  kcat "${flags[@]}" -L -J | grep "\"topic\":\"$topic\""
  produce "$topic" none 0 300
  # Query the end offset, and the offset for a timestamp.
  [ "$(kcat "${flags[@]}" -Q -t "$topic:0:-1")" = "$topic [0] offset 100" ]
  [ "$(kcat "${flags[@]}" -Q -t "$topic:0:1000")" = "$topic [0] offset 0" ]
}

# Starts a group member that writes its records to a file, and commits when it is terminated.
start_member() {
  kcat -b "$BOOTSTRAP" -G "$1" -u -f '%p\t%k\t%s\n' -X auto.offset.reset=earliest -X heartbeat.interval.ms=500 \
    -X session.timeout.ms=10000 "$1" >"$2" 2>"$2.err" &
}

# Succeeds if the member's last rebalance message lists assigned partitions.
has_partitions() { grep 'rebalanced' "$1.err" | tail -1 | grep -q 'assigned: .*\['; }
both_have_partitions() { has_partitions "$1" && has_partitions "$2"; }
has_lines() {
  local wanted=$1
  shift
  [ "$(cat "$@" | wc -l)" -ge "$wanted" ]
}
# Compares each partition's lines, in the order in which the members wrote them, with the expected records.
compare() {
  local first=$1 end=$2 p
  shift 2
  for p in 0 1 2; do
    cat "$@" | awk -F '\t' -v p="$p" '$1 == p { print $2 "\t" $3 }' | cmp - <(lines "$first" "$end" "$p")
  done
}

group_case() {
  local topic=$SUITE-group one=$DIRECTORY/one two=$DIRECTORY/two three=$DIRECTORY/three
  make_topic "$topic"
  start_member "$topic" "$one"
  members=($!)
  start_member "$topic" "$two"
  members+=($!)
  trap 'kill "${members[@]}" 2>/dev/null || true' EXIT
  wait_for 'both members to have partitions' both_have_partitions "$one" "$two"
  produce "$topic" none 0 3000
  wait_for 'the first half' has_lines 3000 "$one" "$two"
  kill "${members[@]}"
  wait "${members[@]}" || true
  compare 0 3000 "$one" "$two"
  produce "$topic" none 3000 6000
  start_member "$topic" "$three"
  members=($!)
  wait_for 'the second half' has_lines 3000 "$three"
  kill "${members[@]}"
  wait "${members[@]}" || true
  compare 3000 6000 "$three"
}

source "$(dirname "$0")/../run-case.sh"
check metadata metadata_case
for codec in none gzip snappy lz4 zstd; do check "codec-$codec" codec_case "$codec"; done
check group group_case
check export export_case
