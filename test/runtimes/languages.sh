#!/usr/bin/env bash
# Builds the Go and Java examples in a checkout, finds each bug and its line, and runs each correct variant twice.
# It does so on the host and from images.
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
for line in go/main.go:42 java/src/main/java/billing/Billing.java:24; do
  name=${line%%/*}
  node --import tsx test/runtimes/pack-example.ts "examples/real-processes/$name" "$images/$name.tar"
  export EXAMPLE=$name IMAGES=$images
  for file in "examples/real-processes/$name/$name-billing.ts" test/runtimes/image-billing.ts; do
    reports=reports/$name-${file%%/*}
    output=$(BUG=1 node bin/ordeal.js run "$file" --seed 1 --no-shrink --keep none \
      --output-dir "$reports" 2>&1) || true
    echo "$output"
    grep -q 'committed the offset before its output was stored' <<<"$output"
    # Only a line from a stack stands alone, above its excerpt.
    grep -qx " *examples/real-processes/$line" <<<"$output"
    output=$(node bin/ordeal.js run "$file" --seed 1 --verify \
      --output-dir "$reports-correct" 2>&1) || { echo "$output" && false; }
    grep 'each seed ran twice: 0 differences' <<<"$output"
    if grep no-snapshot "$reports-correct/latest/results.json"; then false; fi
  done
done
bash test/runtimes/maven.sh
bash test/runtimes/hosts.sh python 1..1
bash test/runtimes/share-consumers/run.sh --seed 1
