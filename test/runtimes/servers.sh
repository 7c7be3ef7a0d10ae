#!/usr/bin/env bash
# Runs one seed of each example with real servers, that of S3 twice, and finds the bug of the wrong outbox.
set -eu
cd "$(dirname "$0")/../.."
expect() {
  local wanted=$1 output
  shift
  output=$("$@" --no-shrink --output-dir "reports/servers-$RANDOM" 2>&1) || true
  echo "$output"
  grep -Pzq "(?s)$wanted" <<<"$output"
}
passes='each seed ran twice: 0 differences.*1 passed, 0 did not'
archive=(node bin/ordeal.js run examples/s3-archive/s3-archive.ts)
expect '1 passed, 0 did not' sh examples/outbox/run.sh --seed 1
BUG=1 expect '✗ flow-at-least-once' sh examples/outbox/run.sh --seed 1 --keep none
expect "$passes" "${archive[@]}" --seed 1 --verify
