#!/usr/bin/env bash
# Builds the Go and Java examples in a checkout, finds each bug and its line, and runs each correct variant twice.
# Then runs the Kafka Streams example through Maven.
# Then compares the digests of the Python example under other locales, paths and users.
# Then runs the share consumers of the three languages.
set -eu
cd "$(dirname "$0")/../../examples/real-processes"
(cd go && go build -trimpath -buildvcs=false)
(cd java && mvn --batch-mode --quiet package)
cd ../..
for line in go/main.go:42 java/src/main/java/billing/Billing.java:24; do
  name=${line%%/*}
  output=$(BUG=1 node bin/ordeal.js run "examples/real-processes/$name/$name-billing.ts" --seed 1 \
    --no-shrink --output-dir "reports/$name" 2>&1) || true
  echo "$output"
  grep -q 'committed the offset before its output was stored' <<<"$output"
  grep -q "$line" <<<"$output"
  output=$(node bin/ordeal.js run "examples/real-processes/$name/$name-billing.ts" --seed 1 \
    --verify --complete --output-dir "reports/$name-correct" 2>&1) || { echo "$output" && false; }
  grep 'each seed ran twice: 0 differences' <<<"$output"
done
bash test/runtimes/maven.sh
bash test/runtimes/hosts.sh python 1..1
bash test/runtimes/share-consumers/run.sh --seed 1 --complete
