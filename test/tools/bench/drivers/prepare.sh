#!/usr/bin/env bash
# prepare.sh load|group|mock|kfake|prebuilt|waits: builds that benchmark driver, and prints its path. The last three are Go
# modules, and the others link against Debian's librdkafka. MODULE@VARIANT builds a module with the versions in its VARIANT.mod.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${CLIENTS_CACHE:-$HOME/.cache/odradek-clients}
program=$cache/bench/$1
mkdir -p "$cache/bench"
IFS=@ read -r module variant <<<"$1"
if [ -d "$here/$module" ]; then
  go build -C "$here/$module" -modfile "${variant:-go}.mod" -o "$program" . >&2
  echo "$program"
  exit
fi
[ -e /usr/include/librdkafka/rdkafka.h ] || bash "$here/../../../support/debian.sh" librdkafka-dev >&2
[ "$program" -nt "$here/$1.c" ] || cc -O2 -Wall -Wextra -o "$program" "$here/$1.c" -lrdkafka -lpthread
echo "$program"
