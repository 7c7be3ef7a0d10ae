#!/bin/sh
# Records what Java's Kafka Streams emits for each operator. Needs Java 17 and Maven.
# test/kafka/streams/dsl/java.test.ts compares ordeal/streams with the result.
set -eu
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mvn -q -B dependency:build-classpath -Dmdep.outputFile="$work/classpath"
java -XX:TieredStopAtLevel=1 -Djava.io.tmpdir="$work" -cp "$(cat "$work/classpath")" \
  Reference.java "$work/state" >"$work/results"
mv "$work/results" ../../test/fixtures/kafka-streams-4.3.1.txt
