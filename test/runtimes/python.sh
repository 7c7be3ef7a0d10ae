#!/usr/bin/env bash
# Runs the Python example in a project that has Ordeal installed: the correct service with Ordeal on
# each runtime, and its bug. The trials mostly wait, so they run at once.
set -eu
example=$(cd "$(dirname "$0")/../../examples/real-processes" && pwd)
cd "$1"
mkdir real
cp -r "$example/billing.ts" "$example/python" real
export PYTHONPATH=$PWD/real/packages
python3 -m pip install --quiet --target "$PYTHONPATH" -r real/python/requirements.txt

check() {
  local name=$1 expected=$2
  shift 2
  "$@" real/python/python-billing.ts --output-dir "real/$name" >"real/$name.txt" 2>&1 || true
  grep "$expected" "real/$name.txt" || { cat "real/$name.txt" >&2 && false; }
}

jobs=()
for command in 'npx ordeal' 'deno x ordeal' 'bun run --bun ordeal'; do
  check "${command%% *}" '^1 passed, 0 did not' $command run --seed 1 &
  jobs+=($!)
done
status=0
BUG=1 check bug 'was the last to have it, and committed the offset' npx ordeal run --seed 1 || status=1
for job in "${jobs[@]}"; do wait "$job" || status=1; done
exit $status
