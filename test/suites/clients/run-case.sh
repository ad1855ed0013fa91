# Runs and reports the cases of a suite that is a shell script. The script sources this file after its functions.

# Usage: check NAME FUNCTION [ARGUMENT...]
check() {
  local name=$1 started=$SECONDS
  shift
  [[ $name =~ $CASE ]] || return 0
  # The case runs in a separate shell, because `set -e` has no effect inside a condition.
  if bash "$0" --case "$@" >"$DIRECTORY/$name.log" 2>&1; then
    echo "ok $SUITE $name ($((SECONDS - started)) s)"
  else
    echo "FAILED $SUITE $name: $(tail -n 2 "$DIRECTORY/$name.log" | tr '\n' ' ')"
    tail -n 40 "$DIRECTORY/$name.log" "$DIRECTORY"/*.err 2>/dev/null || true
  fi
}

if [ "${1:-}" = --case ]; then
  shift
  trap 'echo "(exit codes ${PIPESTATUS[*]} in line $LINENO, called from ${BASH_LINENO[*]})" >&2' ERR
  set -E
  "$@"
  exit
fi
