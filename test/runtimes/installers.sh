#!/usr/bin/env bash
# Installs a packed Ordeal with each package manager into a CommonJS project that has old versions of
# Ordeal's packages. A fresh checkout then follows the generated workflow and runs a scenario.
# `bash test/runtimes/installers.sh <tarball> [manager...]`, with the managers on the path.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
tarball=$(realpath "$1")
shift
projects=$(mktemp -d)
trap 'rm -rf "$projects"' EXIT
export npm_config_audit=false npm_config_fund=false npm_config_prefer_offline=true
YARN_REGISTRY=$(npm config get registry)
export YARN_REGISTRY
# Yarn 1 caches a tarball by its relative path, and would install that of an earlier run.
export YARN_CACHE_FOLDER=$projects/yarn-cache

quietly() {
  "$@" >"$projects/output.txt" 2>&1 && return
  echo "$manager: $* failed: $(cat "$projects/output.txt")" >&2
  exit 1
}

digest=
for manager in ${*:-npm pnpm yarn bun deno}; do
  echo "install with $manager"
  cp -r "$here/project" "$projects/$manager" && cd "$projects/$manager"
  echo '{ "type": "commonjs",
    "dependencies": { "ioredis": "4.28.5", "avsc": "5.4.0", "fast-check": "2.25.0" } }' >package.json
  echo '{ "compilerOptions": { "module": "commonjs", "baseUrl": "./" } }' >tsconfig.json
  case $manager in
    deno) ordeal='deno x ordeal' ;;
    bun) ordeal='bun run --bun ordeal' ;;
    *) ordeal='npx --no ordeal' ;;
  esac
  if [ $manager = deno ]; then
    # Deno's own installer takes no tarball.
    quietly deno run -A npm:npm@11 install --save-dev "$tarball"
  else
    cp "$tarball" ../outside.tgz
    allow=$([ $manager != pnpm ] || echo --allow-build=esbuild)
    quietly $manager add -D $allow ../outside.tgz
    quietly $ordeal init --example
    rm -r node_modules ../outside.tgz scenarios/orders.ts
    quietly env CI=true sh -ec "$(sed -n '/npx ordeal/q; s/^ *- run: //p' .github/workflows/ordeal.yml)"
  fi
  # Each runtime sets PostgreSQL up once, and its further projects find that in the user's cache.
  cache=$projects/cache-${ordeal%% *}
  steps=$([ -d "$cache" ] && echo 0 || echo 2)
  quietly env XDG_CACHE_HOME="$cache" $ordeal run --seed 1 -j 1
  quietly test "$(grep -c 'Setting up PostgreSQL' "$projects/output.txt")" = "$steps"
  found=$(node -p "require('./reports/latest/results.json').runs[0].digest")
  quietly test "$found" = "${digest:=$found}"
  quietly node -e "assert.equal(require('ioredis/package.json').version, '4.28.5');
    for (const name of ['bullmq', 'protobufjs'])
      assert.throws(() => require.resolve(name));
    import('ordeal/fast-check').then(({ plans }) => assert.throws(plans, /needs fast-check 3.0/));"
done
