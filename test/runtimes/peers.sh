#!/usr/bin/env bash
# Tests a packed Ordeal with the oldest and the newest version of each test library:
# `bash test/runtimes/peers.sh <tarball>`. It needs redis-server on the path.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
tarball=$(realpath "$1")
projects=$(mktemp -d)
started=()
trap 'kill "${started[@]}" 2>/dev/null || true; wait; rm -rf "$projects"' EXIT

fail() {
  echo "$* $(cat output.txt)" >&2
  exit 1
}

peers=('vitest@3.2.0 vite@6 fast-check@3.0.0' 'vitest@5 fast-check@5')

port=$(node -e "const server = net.createServer().listen(0, '127.0.0.1', () => {
  process.stdout.write(String(server.address().port)); server.close(); })")
redis-server --port "$port" --bind 127.0.0.1 --save '' >/dev/null &
started+=($!)

for end in 0 -1; do
  mkdir "$projects/$end" && cd "$projects/$end"
  echo '{ "type": "module" }' >package.json
  echo "with ${peers[$end]}"
  npm install --prefer-offline --no-audit --no-fund --loglevel=error "$tarball" ${peers[$end]}

  cat >unhealed.js <<'END'
export default {
  name: 'unhealed',
  description: 'A broker does not recover in time.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 5 },
  phases: { warmUpMs: 1000, chaosMs: 1000, calmMs: 0, healWithinMs: 1000 },
  faults: { script: [{ kind: 'crash', atMs: 200, durationMs: 300, target: 'b1' }] },
};
END
  cat >unhealed.test.js <<'END'
import { trials } from 'ordeal/vitest';
import unhealed from './unhealed.js';
trials(unhealed, { seeds: [1, 11] });
END
  export NO_COLOR=1
  ! npx vitest run >output.txt 2>&1 || fail 'failing trials pass:'
  reproduce=$(sed -n 's/^ *reproduce: //p' output.txt | head -n 1)
  [ -n "$reproduce" ] || fail 'no command to reproduce the failure:'
  ! sh -c "$reproduce" >output.txt 2>&1 || fail "$reproduce passes:"
  grep -q '1 failed | 1 skipped' output.txt || fail "$reproduce does not run its one test:"

  cat >shrinks.js <<'END'
import assert from 'node:assert';
import * as fc from 'fast-check';
import { plans } from 'ordeal/fast-check';
const faults = { random: { everyMs: 2000, kinds: ['pause'] } };
const given = plans({ name: 'paused', description: 'Brokers are paused.', faults });
const failed = [];
const property = fc.property(given, ({ faults }) => faults.length === 0 || !failed.push(faults.length));
await assert.rejects(async () => fc.assert(property, { seed: 1 }), /Property failed/);
assert(failed[0] > 1);
assert.equal(failed.at(-1), 1);
END
  node shrinks.js >output.txt 2>&1 || fail 'fast-check does not shrink a plan:'

  queue=redis://127.0.0.1:$port
  node node_modules/ordeal/bin/ordeal.js worker --queue "$queue" -j 1 >worker.txt 2>&1 &
  worker=$!
  started+=($worker)
  ! timeout 120 npx ordeal run unhealed.js --seed 1 --no-shrink --queue "$queue" >output.txt 2>&1 ||
    fail 'a failing sweep over the queue passes:'
  grep -q '^✗ converges' output.txt || fail "the queue does not work: $(cat worker.txt)"
  kill $worker
  wait $worker || true
done
