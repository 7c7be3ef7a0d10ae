#!/usr/bin/env bash
# Runs the test that `init` writes for Jest, Mocha and node:test, with a packed Ordeal:
# `bash test/runtimes/runners.sh <tarball>`.
set -eu
tarball=$(realpath "$1")
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT
export NO_COLOR=1

fail() {
  echo "$* $(cat output.txt)" >&2
  exit 1
}

cd "$project"
echo '{}' >package.json
npm install --prefer-offline --no-audit --no-fund --loglevel=error "$tarball" jest@30 mocha@12

mkdir scenarios
cat >scenarios/orders.ts <<'END'
const crash = { kind: 'crash', atMs: 200, durationMs: 300, target: 'b1' };
export default {
  name: 'orders',
  description: 'A broker does not recover in time.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 1000, chaosMs: 1000, calmMs: 0, healWithinMs: 1000 },
  faults: { script: [crash] },
};
END

for kind in 'module node --test' 'commonjs mocha' 'module jest' 'commonjs jest'; do
  echo "ordeal/test with $kind"
  echo "{ \"type\": \"${kind%% *}\", \"scripts\": { \"test\": \"${kind#* }\" } }" >package.json
  rm -rf test
  command=$(node_modules/.bin/ordeal init --example | grep '# the same scenario as a test')
  ! sh -c "$command" >output.txt 2>&1 || fail 'a failing trial passes:'
  grep -q '✗ converges' output.txt || fail 'the error has no story:'
  grep -q 'ordeal replay scenarios/orders.ts' output.txt || fail 'the error has no command:'
done

rm -r reports
sed -i 's/\[crash\]/[]/; s/, healWithinMs: 1000//' scenarios/orders.ts
sh -c "$command" >output.txt 2>&1 || fail 'passing trials fail:'
rmdir reports
