#!/bin/sh
# Fetches the jars once, and runs the scenario. Its arguments go to `ordeal run`.
set -eu
here=$(dirname "$0")
[ -e "$here/target/fetched" ] || {
  mvn --batch-mode --quiet --file "$here/pom.xml" dependency:copy-dependencies
  touch "$here/target/fetched"
}
exec npx ordeal run "$here/outbox.ts" "$@"
