#!/usr/bin/env bash
# Packs the package, installs it into an empty project, and runs scenarios of a user's own there on
# Node, Deno and Bun, each as it is typed: `bash test/runtimes/package.sh`, with the commands of all
# three on the path. Says what went wrong and ends with 1, or ends with 0.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT

fail() {
  echo "$*" >&2
  exit 1
}

cd "$root"
package=$(npm pack --silent --pack-destination "$project" | tail -n 1)
names=$(tar -tzf "$project/$package")
wrong=$(grep -E '(^package/(src|test|bench|scenarios)/|[^d]\.ts$|\.test\.)' <<<"$(grep -vE '^package/(templates|docs)/' <<<"$names")" || true)
[ -z "$wrong" ] || fail "the package holds sources or tests: $wrong"

cd "$project"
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
"$root/node_modules/.bin/tsc" --ignoreConfig --noEmit --strict --module nodenext typed.ts

digests=
for command in 'npx ordeal' 'deno x ordeal' 'bun run --bun ordeal'; do
  echo "$command run typed.ts plain.js steady"
  $command run typed.ts plain.js steady --seed 1 -j 2 --output-dir results >output.txt 2>&1 ||
    fail "$(cat output.txt)"
  grep -q '^3 passed, 0 did not' output.txt || fail "$(cat output.txt)"
  found=$(grep -o '"digest": *"[^"]*"' results/latest/results.json)
  [ -z "$digests" ] || [ "$digests" = "$found" ] || fail "other digests: $found, not $digests"
  digests=$found
  rm -r results
done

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
"$root/node_modules/.bin/tsc" --ignoreConfig --strict --module nodenext --target es2023 entries.mts
sed -n '/^\/\/ from-code.mjs/,/^```/{/^```/!p}' "$root/docs/guides/custom-checks.md" >from-code.mjs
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
  const crash = await kafka.strike({ kind: 'crash', target: 'leader of orders-0' });
  await kafka.waitFor({ leader: { of: 'orders-0', not: crash.struck[0] } });
  assert.deepEqual((await crash.end()).effect, { killed: 1 });
  await kafka.waitFor({ isWhole: true });
  await kafka.close();
});
END
for command in 'node --test --test-reporter=spec' 'deno test -A --no-check' 'bun test --timeout 60000'; do
  echo "$command cluster.test.mjs"
  $command ./cluster.test.mjs >output.txt 2>&1 || fail "$(cat output.txt)"
  grep -ho 'a cluster was ready.*' output.txt
done

# The README's first screen: init, the failing seed as it is shown there, the report, the fix, a pass.
version_of() { node -p "require('$root/package.json').devDependencies['$1']"; }
npm install --prefer-offline --no-audit --no-fund --loglevel=error \
  "kafkajs@$(version_of kafkajs)" "vitest@$(version_of vitest)"
npx ordeal init
sed -n '/^```text$/,/^```$/{/^```/!p}' "$root/README.md" >shown.txt
seed=$(sed -n '1s/.* seed \([0-9]*\) .*/\1/p' shown.txt)
! npx ordeal run scenarios/orders.ts --seed "$seed" --no-shrink >output.txt 2>&1 ||
  fail 'the example service passes with its bug'
! grep -vxFf output.txt shown.txt || fail "the README shows those lines, but the output is: $(cat output.txt)"
[ -s "$(sed -n 's/^report: //p' output.txt)" ] || fail "no report: $(cat output.txt)"
line=$(sed -n 's/^ *> \([0-9]*\) |.*/\1/p' shown.txt)
sed -i "$line{h;d};$((line + 1))G" service/billing.ts
npx vitest run test/orders.test.ts -t "orders seed $seed\$" >output.txt 2>&1 || fail "$(cat output.txt)"
grep -q '1 passed' output.txt || fail "$(cat output.txt)"
echo 'the package runs on Node, Deno and Bun, with equal digests'
