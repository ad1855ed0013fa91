#!/usr/bin/env bash
# debian.sh PACKAGE...: installs those of the Debian packages that are missing. It needs root, or sudo without a password.
set -euo pipefail

missing=()
for package in "$@"; do
  dpkg -s "$package" >/dev/null 2>&1 || missing+=("$package")
done
[ ${#missing[@]} -eq 0 ] && exit
if ! command -v apt-get >/dev/null; then
  echo "this machine has no apt-get: install the equivalent of Debian's ${missing[*]}" >&2
  exit 1
fi

# Two suites may install at once, and `apt-get update` does not wait for a lock. This script's file serves as one.
exec 9<"${BASH_SOURCE[0]}"
flock 9
apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=3 -o DPkg::Lock::Timeout=600)
[ "$(id -u)" -eq 0 ] || apt=(sudo -n "${apt[@]}")
"${apt[@]}" update 9<&-
"${apt[@]}" install -y --no-install-recommends "${missing[@]}" 9<&-
