#!/usr/bin/env bash
# On an older Node, the command and each entry of the package name the upgrade.
# `bash test/runtimes/old-node.sh <project>`, with a project that has installed the package.
set -eu
project=$(realpath "$1")
nodes=$(mktemp -d)
trap 'rm -rf "$nodes"' EXIT
cd "$project"
# `ordeal/vitest` and `ordeal/fast-check` import these.
npm install --prefer-offline --no-audit --no-fund --loglevel=error --no-save vitest fast-check
entries=$(node -p "Object.keys(require('./node_modules/ordeal/package.json').exports)
  .filter((path) => path !== './process').map((path) => path.replace('.', 'ordeal')).join(' ')")
build=node-linux-$(node -p process.arch)

names_upgrade() {
  ! said=$("$node" "$@" 2>&1) && grep -q "needs Node 26 or later, but this is Node $major\." <<<"$said" && return
  echo "Node $major, $*: $said" >&2
  exit 1
}

for major in 20 24; do
  npm install --prefer-offline --no-audit --no-fund --loglevel=error --prefix "$nodes" "$build@$major"
  node=$nodes/node_modules/$build/bin/node
  names_upgrade node_modules/ordeal/bin/ordeal.js --version
  for entry in $entries; do names_upgrade --input-type=module -e "import '$entry'"; done
  for entry in ordeal ordeal/test; do names_upgrade -e "require('$entry')"; done
  # A service imports this one in production.
  "$node" --input-type=module -e "import { finished } from 'ordeal/process'; process.exit(+finished())"
done
