#!/usr/bin/env bash
# Checks this repository's workflows, and the one that `init --example` writes, with actionlint.
# If shellcheck is on the path too, actionlint checks their scripts with it.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT
cd "$project"
echo '{}' >package.json
ln -s "$root/node_modules" .
node "$root/bin/ordeal.js" init --example >/dev/null
actionlint -verbose "$root"/.github/workflows/*.yml .github/workflows/ordeal.yml
