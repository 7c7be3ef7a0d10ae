#!/usr/bin/env bash
# Follows the README's example with a packed Ordeal: init, the failing seed as it is shown there, the
# report, the fix, a pass. `bash test/runtimes/readme.sh <tarball>`.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
tarball=$(realpath "$1")
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT

fail() {
  echo "$*" >&2
  exit 1
}

cd "$project"
echo '{}' >package.json
version_of() { node -p "require('$root/package.json').devDependencies['$1']"; }
npm install --prefer-offline --no-audit --no-fund --loglevel=error \
  "$tarball" "kafkajs@$(version_of kafkajs)" "vitest@$(version_of vitest)"
sed -n '/^```text$/,/^```$/{/^```/!p}' "$root/README.md" >shown.txt
seed=$(sed -n '1s/.* seed \([0-9]*\) .*/\1/p' shown.txt)
line=$(sed -n 's/^ *> \([0-9]*\) |.*/\1/p' shown.txt)

expect_no_warning() {
  ! grep -E '^\(node:[0-9]+\)' output.txt || fail 'Node prints a warning'
}

npx ordeal init --example >output.txt 2>&1 || fail "$(cat output.txt)"
expect_no_warning
! npx ordeal run scenarios/orders.ts --runs 5 -j 1 >output.txt 2>&1 ||
  fail 'the example service passes with its bug'
expect_no_warning
! grep -vxFf output.txt shown.txt || fail "the README shows those lines, but the output is: $(cat output.txt)"
[ "$(grep -c '^✗ .* orders  seed' output.txt)" = 1 ] || fail "not one failure: $(cat output.txt)"
grep -q '1 fault: crash-after at OffsetCommit' output.txt || fail "not shrunk to one crash: $(cat output.txt)"
grep -q "^report: reports/orders/$seed/" output.txt || fail "the report is of another seed: $(cat output.txt)"
[ -s "$(sed -n 's/^report: //p' output.txt)" ] || fail "no report: $(cat output.txt)"
sed -i "$line{h;d};$((line + 1))G" service/billing.ts
npx vitest run test/orders.test.ts -t "orders (> )?seed $seed\$" >output.txt 2>&1 || fail "$(cat output.txt)"
grep -q '1 passed' output.txt || fail "$(cat output.txt)"

# The workflow runs saved regressions, and uses no action that needs GitHub's removed Node 20.
workflow=.github/workflows/ordeal.yml
grep -q 'ordeal run --runs' $workflow || fail 'the workflow skips the regressions'
! grep -E 'actions/((checkout|setup-node|cache)@v[1-4]|upload-artifact@v[1-5])$' $workflow ||
  fail 'the workflow uses deprecated actions'
