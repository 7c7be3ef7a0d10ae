#!/usr/bin/env bash
# Runs one short scenario twice on Apache Kafka. It must violate the property that it expects.
# Usage: apache-kafka.sh fetch|run <folder for the jars and the results>. It needs Java 17 and Maven.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
if [ "$1" = fetch ]; then
  mkdir -p "$2"
  cp "$root/test/runtimes/apache-kafka.pom.xml" "$2/pom.xml"
  cd "$2"
  exec mvn --batch-mode --quiet dependency:copy-dependencies -DoutputDirectory=libs
fi
node "$root/bin/ordeal.js" run restarted-coordinator --seed 1 --verify --kafka "$2" \
  --output-dir "$2/reports" | tee "$2/output"
grep -q 'pass (expected violation: torn-transaction)' "$2/output"
grep -q 'each seed ran twice: 0 differences' "$2/output"
grep -q '^Apache Kafka 4.3.1 ran on the virtual clock' "$2/output"
