#!/usr/bin/env bash
# Builds the Go and Java examples in a checkout, finds each bug and its line, and runs each correct variant twice.
# Java's bug is found in an image. container.sh and container-flag.sh run the image of Go.
# Then runs the Kafka Streams example through Maven.
# Then compares the digests of the Python example under other locales, paths and users.
# Then runs the share consumers of the three languages.
set -eu
cd "$(dirname "$0")/../../examples/real-processes"
(cd go && go build -trimpath -buildvcs=false)
(cd java && mvn --batch-mode --quiet package)
cd ../..
images=$(mktemp -d)
trap 'rm -rf "$images"' EXIT
export IMAGE=$images/java.tar
node --import tsx test/runtimes/pack-example.ts examples/real-processes/java "$IMAGE"

# Arguments: a scenario file, and the line of its bug.
finds_bug() {
  output=$(BUG=1 node bin/ordeal.js run "$1" --seed 1 --no-shrink --keep none \
    --output-dir "reports/${2%%/*}" 2>&1) || true
  echo "$output"
  grep -q 'committed the offset before its output was stored' <<<"$output"
  # Only a line from a stack stands alone, above its excerpt.
  grep -qx " *examples/real-processes/$2" <<<"$output"
}
finds_bug examples/real-processes/go/go-billing.ts go/main.go:42
finds_bug test/runtimes/image-billing.ts java/src/main/java/billing/Billing.java:24
for name in go java; do
  output=$(node bin/ordeal.js run "examples/real-processes/$name/$name-billing.ts" --seed 1 --verify \
    --output-dir "reports/$name-correct" 2>&1) || { echo "$output" && false; }
  grep 'each seed ran twice: 0 differences' <<<"$output"
  if grep no-snapshot "reports/$name-correct/latest/results.json"; then false; fi
done
bash test/runtimes/maven.sh
bash test/runtimes/hosts.sh python 1..1
bash test/runtimes/share-consumers/run.sh --seed 1
