#!/usr/bin/env bash
# Runs `mvn verify` on the Kafka Streams example. The correct variant must pass. The wrong one must
# fail the build, with its story in the output and in the JUnit report.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
commands=$(mktemp -d)
trap 'rm -rf "$commands"' EXIT
ln -s "$root/bin/ordeal.js" "$commands/ordeal"
PATH=$commands:$PATH
cd "$root/examples/real-processes/kafka-streams"
report=target/failsafe-reports/TEST-ordeal.xml

rm -rf $report target/ordeal
mvn --batch-mode --quiet verify -Dordeal.args='--seed 1'
grep 'tests="1" failures="0" errors="0" skipped="0"' $report
# The verdict must come from snapshots, and not from the real starts that replace a failed one.
[ -z "$(grep -E 'snapshots-differed|no-snapshot' target/ordeal/latest/results.json)" ]
test -s target/ordeal/latest/results.json

code=0
output=$(BUG=1 mvn --batch-mode --quiet verify -Dordeal.args='--seed 1 --no-shrink --keep none' 2>&1) || code=$?
grep -v '^    at ' <<<"$output"
[ $code = 1 ]
grep 'tests="1" failures="1" errors="0"' $report
for story in "$output" "$(cat $report)"; do
  grep -q 'counts has [0-9]* for key page-., expected' <<<"$story"
  grep -q 'counter crashes (injected fault)' <<<"$story"
  grep -q 'counter receives offset .* again' <<<"$story"
done
