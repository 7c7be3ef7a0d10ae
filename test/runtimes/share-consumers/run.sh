#!/usr/bin/env bash
# Finds the bug of the share group example. Then runs the share consumers of confluent-kafka,
# franz-go and Java with the default faults. The arguments go to `ordeal run`, as in --seeds 1..10.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../../.."
examples=examples/real-processes reports=$PWD/reports/share-consumers
build=$reports/build
export PYTHONPATH=$build/python
python3 -m pip install --quiet --upgrade --target "$PYTHONPATH" -r $examples/python/requirements.txt
go build -C $examples/go -trimpath -buildvcs=false -o "$build/billing" "$here/billing.go"
for jar in org.apache.kafka:kafka-clients:4.4.0 org.slf4j:slf4j-api:1.7.36; do
  mvn --batch-mode --quiet dependency:copy -Dartifact=$jar -DoutputDirectory="$build"
done
javac -cp "$build/*" -d "$build" "$here/Billing.java"

run() { node bin/ordeal.js run "${@:2}" --no-shrink --output-dir "$reports/$1"; }
example=$examples/share-group/share-group-billing.ts
output=$(BUG=1 run bug $example --seed 1 --keep none 2>&1) || true
echo "$output"
grep -q 'accepted the record before its output was stored' <<<"$output"
grep -q 'billing.py:31, called at .*billing.py:38' <<<"$output"
run python $example "$@"
for client in go java; do CLIENT=$client run $client "$here/share-consumer.ts" "$@"; done

# `init` must find the example's topics and its flow, and `try` must name a rejection.
ordeal=$PWD/bin/ordeal.js alone=$(mktemp -d)
trap 'rm -rf "$alone"' EXIT
cp $examples/share-group/billing.py $examples/python/requirements.txt "$alone"
cd "$alone"
output=$(node "$ordeal" init --real --scenario-only)
grep 'orders -> payments' <<<"$output"
grep share.auto.offset.reset scenarios/*
node "$ordeal" try scenarios/*
sed -i 's/acknowledge(order)/acknowledge(order, 3)/' billing.py
node "$ordeal" try scenarios/* | grep 'not handled: billing. rejected offset'
