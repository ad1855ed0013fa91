#!/usr/bin/env bash
# Tests the Odradek CLI as a client: topics, produce and consume with each codec, configs, and groups that resume.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
launcher=${ODRADEK_BIN:-$here/../../../../bin/odradek.js}
# The bootstrap option belongs to the last subcommand, so it comes at the end.
odradek() { node "$launcher" "$@" --bootstrap-server "$BOOTSTRAP"; }
lines() { awk -v first="$1" -v end="$2" 'BEGIN { for (i = first; i < end; i++) printf "key-%d\tvärde ☃ 😀 %d\n", i, i }'; }

topics_case() {
  local topic=$SUITE-topics
  odradek topics create "$topic" --partitions 2 --config retention.ms=86400000
  if odradek topics create "$topic" 2>"$DIRECTORY/again"; then return 1; fi
  grep -qi 'exists' "$DIRECTORY/again"
  odradek topics list | grep -q "$topic"
  odradek topics alter "$topic" --partitions 4 --config max.message.bytes=2000000
  odradek topics describe "$topic" >"$DIRECTORY/described"
  grep -q 'retention.ms' "$DIRECTORY/described"
  odradek topics describe "$topic" --json | node -e '
    const text = require("node:fs").readFileSync(0, "utf8");
    const [topic] = [JSON.parse(text)].flat();
    if (topic.partitions.length !== 4) throw new Error(text);'
  odradek topics delete "$topic"
  local deadline=$((SECONDS + 20))
  while odradek topics list | grep -q "$topic"; do [ $SECONDS -lt $deadline ]; done
}

codec_case() {
  local topic=$SUITE-$1
  odradek topics create "$topic" --partitions 1
  lines 0 "$COUNT" >"$DIRECTORY/$1.in"
  odradek produce "$topic" --key-separator $'\t' --compression "$1" --quiet <"$DIRECTORY/$1.in"
  odradek consume "$topic" --from-beginning --exit --format '%k\t%s\n' | cmp - "$DIRECTORY/$1.in"
}

formats_case() {
  local topic=$SUITE-formats
  # The records have timestamps from 2023, so the first retention check, 30 s after startup, would delete them.
  odradek topics create "$topic" --partitions 1 --config retention.ms=-1
  odradek produce "$topic" first second --key one --header h=v --timestamp 1700000000000 --quiet
  [ "$(odradek consume "$topic" --from-beginning --exit --format '%p %o %T %k %s %h\n' | tail -1)" = \
    '0 1 1700000000000 one second h=v' ]
  [ "$(odradek consume "$topic" --offset -1 --exit --format '%s\n')" = second ]
  odradek consume "$topic" --from-beginning --max-records 1 --json | grep -q '"first"'
}

group_case() {
  local topic=$SUITE-group
  odradek topics create "$topic" --partitions 1
  lines 0 3000 | odradek produce "$topic" --key-separator $'\t' --quiet
  odradek consume "$topic" --group "$topic" --from-beginning --max-records 3000 --format '%k\t%s\n' | cmp - <(lines 0 3000)
  lines 3000 6000 | odradek produce "$topic" --key-separator $'\t' --quiet
  odradek consume "$topic" --group "$topic" --max-records 3000 --format '%k\t%s\n' | cmp - <(lines 3000 6000)
  odradek groups list | grep -q "$topic"
  odradek groups describe "$topic" | grep -q 6000
  odradek groups delete "$topic"
}

share_case() {
  local topic=$SUITE-share taken=$DIRECTORY/taken
  odradek topics create "$topic" --partitions 2
  lines 0 3000 | odradek produce "$topic" --key-separator $'\t' --quiet
  odradek groups reset-offsets "$topic" --share --topic "$topic" --to-earliest --execute
  odradek consume "$topic" --share "$topic" --max-records 1000 --format '%k\t%s\n' >"$taken"
  odradek consume "$topic" --share "$topic" --max-records 2000 --format '%k\t%s\n' >>"$taken"
  sort "$taken" | cmp - <(lines 0 3000 | sort)
  odradek groups describe "$topic" | grep -q 'share group'
  odradek groups delete "$topic"
}

source "$(dirname "$0")/../run-case.sh"
check topics topics_case
for codec in none gzip snappy lz4 zstd; do check "codec-$codec" codec_case "$codec"; done
check formats formats_case
check group group_case
check share share_case
