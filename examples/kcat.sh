#!/bin/sh
# kcat sends a record once. The acknowledgement is lost, kcat retries, and the record is
# stored twice. Needs `ordeal serve --control 9099`.
set -eu
control=${CONTROL:-http://127.0.0.1:9099}
broker=${BROKER:-127.0.0.1:9092}

call() { curl --silent --show-error --fail --output /dev/null "$@"; }

kcat -q -b "$broker" -L -t orders >/dev/null # creates the topic
call "$control/wait" --data '{ "until": { "leader": { "of": "orders-0" }, "isHealthy": true } }'
call "$control/faults" --data '{ "kind": "lost-response", "target": "client rdkafka", "api": "Produce" }'
echo 'a book' | kcat -q -b "$broker" -P -t orders
kcat -q -b "$broker" -C -t orders -o beginning -e
call --request DELETE "$control/faults"
