#!/usr/bin/env bash
# Installs the package into empty projects and uses it as a user does on Node, Deno and Bun.
# Run `bash test/runtimes/package.sh` with these, pnpm, Yarn, Python and both C compilers on the path.
# It tests the last commit, which npm builds from its git URL. It then runs the other scripts of this folder on the package.
# KEEP_TARBALL names a file that gets a copy of the package as soon as it is built.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
project=$(mktemp -d)
trap 'rm -rf "$project" "$project".*' EXIT

fail() {
  echo "$*" >&2
  exit 1
}

# npm can wait without end for a stalled download, so an install that takes too long gets a second try.
npm() {
  [ "$1" = install ] || { command npm "$@"; return; }
  timeout 400 npm "$@" || { [ $? = 124 ] && timeout 400 npm "$@"; }
}
export -f npm

cd "$project"
url="git+file://$root#$(git -C "$root" rev-parse HEAD)"
package=$(ORDEAL_RELEASE=1 npm pack --silent --prefer-offline "$url" | tail -n 1)
[ -z "${KEEP_TARBALL:-}" ] || { cp "$package" "$KEEP_TARBALL.part" && mv "$KEEP_TARBALL"{.part,}; }
names=$(tar -tzf "$project/$package")
wrong=$(grep -E '(^package/(src|test|bench|scenarios)/|[^d]\.ts$|\.test\.)' <<<"$(grep -vE '^package/(templates|docs|dist/node_modules)/|\.md$' <<<"$names")" || true)
[ -z "$wrong" ] || fail "the package holds sources or tests: $wrong"
for name in dist/supervisor dist/supervisor-arm64 CHANGELOG.md src/kafka/metadata/settings.md \
  scenarios/apache/findings/full-disk-recovery.md; do
  grep -qx package/$name <<<"$names" || fail "the package lacks $name"
done

echo '{}' >package.json
npm install --prefer-offline --no-audit --no-fund --loglevel=error "./$package"

fields="description: 'A small one.', phases: { warmUpMs: 1_000, chaosMs: 1_000, calmMs: 0 }"
cat >typed.ts <<END
import { type Scenario, scenario } from 'ordeal';
const checked: Scenario = scenario({ name: 'typed', $fields });
export default checked;
END
cat >plain.js <<END
import { scenario } from 'ordeal';
export default scenario({ name: 'plain', $fields });
END
cat >common.cjs <<END
const { scenario } = require('ordeal');
module.exports = scenario({ name: 'common', $fields });
END
cat >compiled.cjs <<END
Object.defineProperty(exports, '__esModule', { value: true });
exports.default = require('ordeal').scenario({ name: 'compiled', $fields });
END
"$root/node_modules/.bin/tsc" --ignoreConfig --noEmit --strict --module nodenext typed.ts

scenarios='typed.ts plain.js common.cjs compiled.cjs steady'
commands=('npx ordeal' 'deno x ordeal' 'bun run --bun ordeal')
digests=
for command in "${commands[@]}"; do
  echo "$command run $scenarios"
  $command run $scenarios --seed 1 -j 1 --output-dir results >output.txt 2>&1 ||
    fail "$(cat output.txt)"
  grep -q '^5 passed, 0 did not' output.txt || fail "$(cat output.txt)"
  found=$(grep -o '"digest": *"[^"]*"' results/latest/results.json)
  [ -z "$digests" ] || [ "$digests" = "$found" ] || fail "other digests: $found, not $digests"
  digests=$found
  rm -r results
done

# In the bundle, the guard still tells the trace writer from simulated code.
cat >escapes.js <<END
import { scenario } from 'ordeal';
const load = [{ topic: 'a', perSecond: 5, record: () => ({ value: String(Math.random()) }) }];
export default scenario({ name: 'escapes', topics: [{ name: 'a' }], load, $fields });
END
for command in "${commands[@]}"; do
  $command replay plain.js --seed 1 --trace trace.jsonl >output.txt 2>&1 || fail "$(cat output.txt)"
  $command run escapes.js --seed 1 --no-shrink >output.txt 2>&1 || true
  grep -q 'Math.random at .*escapes.js:2:' output.txt || fail "$(cat output.txt)"
done

# The package bundles the part of tools/ that this command loads.
npx ordeal bugs KIP-101 --hunt --trials 1 --no-shrink -j 1 >output.txt 2>&1 || fail "$(cat output.txt)"
grep -q '^KIP-101: ' output.txt || fail "$(cat output.txt)"

node -e "for (const entry of ['', '/process', '/sim', '/client', '/cluster', '/checkers'])
  require('ordeal' + entry)"

# Runs a built-in scenario in a new project, after Bun has installed the package from this source.
with_bun() (
  cd "$(mktemp -d "$project.bun-XXXX")"
  echo '{}' >package.json
  echo "bun add --trust $1"
  bun add --dev --trust "$1" >output.txt 2>&1 || fail "$(cat output.txt)"
  bun run --bun ordeal run steady --seed 1 >output.txt 2>&1 || fail "$(cat output.txt)"
)
with_bun "$url"
# In a copy, because the build replaces dist/, which other tests may be running.
git clone --quiet "$root" "$project.clone"
# The pattern leaves out the caches, which those tests write.
mkdir "$project.clone/node_modules"
cp -al "$root"/node_modules/* "$project.clone/node_modules" 2>/dev/null ||
  cp -a "$root"/node_modules/* "$project.clone/node_modules"
# CC=false stands for a host without a compiler for its own architecture.
packed=$(cd "$project.clone" && CC=false npm pack --json --foreground-scripts 2>&1)
grep -q dist/cluster-process.js <<<"$packed" || fail "npm pack does not build the package"
grep -q 'The package has no supervisor for .* compiled on first use' <<<"$packed" || fail "$packed"
(
  cd "$(mktemp -d "$project.lacking-XXXX")"
  echo '{}' >package.json
  npm install --prefer-offline --no-audit --no-fund --loglevel=error "$project.clone"/ordeal-*.tgz
  for notices in 1 0; do
    npx ordeal doctor >output.txt 2>&1 || true
    grep -q '^✓ virtual-clock' output.txt &&
      [ "$(grep -c 'has no supervisor for .*, so it is compiled now' output.txt)" = $notices ] ||
      fail "$(cat output.txt)"
  done
)
said=$(cd "$project.clone" && ! CC=false ORDEAL_RELEASE=1 node bin/build-package.js 2>&1) &&
  grep -q 'A release must have both programs' <<<"$said" || fail "a release may lack a supervisor"

# Every other entry, with types; and the page on writing has a program that runs trials from code.
cat >entries.mts <<END
import { operationEvidence } from 'ordeal/checkers';
import { connect } from 'ordeal/client';
import { finished } from 'ordeal/process';
import { World } from 'ordeal/sim';
const client = connect({ brokers: ['127.0.0.1:1'] });
client.close();
const isThere: boolean = !finished() && new World({ seed: '1' }).now === 0;
console.log(isThere, typeof operationEvidence);
END
"$root/node_modules/.bin/tsc" --ignoreConfig --strict --module nodenext --target esnext entries.mts
sed -n '/^\/\/ from-code.mjs/,/^```/{/^```/!p}' "$root/docs/reference/custom-checks.md" >from-code.mjs
for command in node 'deno run -A' bun; do
  echo "$command entries.mjs from-code.mjs"
  said=$($command entries.mjs 2>&1 && $command from-code.mjs 2>&1) || fail "$said"
  [ "$said" = "$(printf 'true function\npass 16\nnothing found')" ] || fail "$said"
done

# A cluster for a test, under the test runner that each runtime brings.
cat >cluster.test.mjs <<END
import assert from 'node:assert';
import { test } from 'node:test';
import { cluster } from 'ordeal/cluster';

test('a cluster survives the crash of a leader', async () => {
  const begun = performance.now();
  const kafka = await cluster({ topics: ['orders'] });
  console.log('a cluster was ready after', Math.round(performance.now() - begun), 'ms');
  const crash = await kafka.inject({ kind: 'crash', target: 'leader of orders-0' });
  await kafka.waitFor({ leader: { of: 'orders-0', not: crash.affected[0] } });
  assert.deepEqual((await crash.end()).effect, { killed: 1 });
  await kafka.waitFor({ isHealthy: true });
  await kafka.close();
});
END
for command in 'node --test --test-reporter=spec' 'deno test -A --no-check' 'bun test --timeout 60000'; do
  echo "$command cluster.test.mjs"
  $command ./cluster.test.mjs >output.txt 2>&1 || fail "$(cat output.txt)"
  grep -ho 'a cluster was ready.*' output.txt
done

script() {
  echo "$1.sh, after $SECONDS s"
  bash "$root/test/runtimes/$1.sh" "${@:2}"
}
script readme "$project/$package"
script old-node "$project"
script installers "$project/$package"
script runners "$project/$package"
script repository "$project/$package"
script peers "$project/$package"
script python "$project"
echo 'the package runs on Node, Deno and Bun, with equal digests'
