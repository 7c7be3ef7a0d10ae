#!/usr/bin/env bash
# Runs the Go example from the installed package in containers, as root and as a user without an account.
# With Docker's defaults it must get the manual's flags as the remedy, and with those the host's digest.
# So must its image, and a JVM that is restored from a snapshot. The example's bug must get its source line.
# It needs root, runc, umoci, Go and a JDK. Without the absolute path of a tarball as its argument, it packs the checkout.
set -euo pipefail
cd "$(dirname "$0")/../.."
source=$PWD work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
mkdir "$work"/{checkout,app,node}
cp "$(node -p process.execPath)" "$work/node"
git ls-files -z | xargs -0 cp --parents -t "$work/checkout"
if [ $# = 0 ]; then
  # In a copy, because packing rebuilds dist, from which other tests may be running.
  cp -al node_modules "$work/checkout" 2>/dev/null || cp -an node_modules "$work/checkout"
  (cd "$work/checkout" && npm pack --silent --pack-destination "$work" >/dev/null)
  set -- "$work"/ordeal-*.tgz
fi
cd "$work/app"
echo '{ "private": true, "type": "module" }' >package.json
npm install --no-audit --no-fund --loglevel=error "$1"
cp -r "$work"/checkout/examples/real-processes/{go,billing.ts} .
(cd go && go build -trimpath -buildvcs=false)
(cd "$source" && node --import tsx test/runtimes/pack-example.ts "$work/app/go" "$work/app/go/go.tar")
sed "s#command: .*#image: './go.tar',#; s/go-billing/from-image/" go/go-billing.ts >go/from-image.ts
snapshots=$source/test/processes/snapshots
# The container has only the host's system folders, so the JDK must come from those.
path=$work/node:/usr/local/bin:/usr/bin
PATH=$path javac -d probe "$snapshots"/*.java
cp "$snapshots/probe.ts" probe
echo "import { probeScenario } from './probe/probe.ts'; export default probeScenario('probe').scenario;" >probe.ts
test -f node_modules/ordeal/templates/container/Dockerfile

ordeal=(node node_modules/ordeal/bin/ordeal.js)
example=(run go/go-billing.ts --seed 1 --workers 1 --no-shrink)
in_container() { bash "$source/test/runtimes/in-container.sh" "$@"; }
# The flags in the manual's row with that title.
documented() { sed -n "s/^| $1 | \`\([^\`]*\)\`.*/\1/p" "$source/docs/guides/containers.md" | grep .; }
# expect CODE TEXT COMMAND...
expect() {
  local code=0
  "${@:3}" >"$work/output" 2>&1 || code=$?
  [ "$code" = "$1" ] && grep -qF -- "$2" "$work/output" && return
  cat "$work/output" >&2
  echo "expected the exit code $1 and: $2" >&2
  exit 1
}
digest() {
  rm -rf reports
  expect 0 '1 passed' "$@" "${ordeal[@]}" "${example[@]}"
  node -p "require('./reports/latest/results.json').runs[0].digest"
}
same_digest() {
  local found
  found=$(digest in_container "${@:2}" --)
  echo "$1: $found, and $expected on the host"
  [ "$found" = "$expected" ]
  # The processor and the programs for images are the host's.
  expect 0 '✓ virtual-clock' in_container "${@:2}" -- "${ordeal[@]}" doctor
  ! grep ✗ "$work/output" | grep -v 'fixed-processor\|image-' || exit 1
}

flags=$(documented Docker)
capabilities=$(documented 'Docker with capabilities')
expect 0 "\"podman\":\"$(documented Podman)\"" "${ordeal[@]}" doctor --json
for id in 0 4321; do
  rm -rf reports node_modules/.cache
  chown -R "$id:$id" .
  as_user=(setpriv --reuid="$id" --regid="$id" --clear-groups env -i HOME=/ PATH="$path")
  expected=$(digest "${as_user[@]}")

  remedy="start the container with \`$flags\`"
  WITHOUT='/usr/bin/ip /usr/sbin/ip' expect 2 "$remedy" in_container --user "$id:$id" -- "${ordeal[@]}" doctor
  ! grep iproute2 "$work/output" || exit 1
  expect 64 "$remedy" in_container --user "$id:$id" -- "${ordeal[@]}" "${example[@]}" --verify
  echo "user $id with Docker's defaults: $remedy"

  same_digest "user $id with those flags" --user "$id:$id" $flags
  [ "$id" != 0 ] || same_digest 'root with capabilities' $capabilities
done

# An image has one digest for all users.
example=(run go/from-image.ts --seed 1 --workers 1 --no-shrink)
expected=$(digest "${as_user[@]}")
same_digest 'an image, as a user' --user 4321:4321 $flags
chown -R 0:0 .
same_digest 'an image, as root' $flags
same_digest 'an image, with capabilities' $capabilities

example=(run probe.ts --seed 1 --workers 1 --no-shrink)
expected=$(digest env -i HOME="$work" PATH="$path")
mkdir "$work/cache"
same_digest 'a JVM' $flags -v "$work/cache:/root/.cache"
find "$work/cache/ordeal/snapshots" -size +1M | grep -q .

# This program lies in the container's overlay. The project is a volume.
sed "s#command: .*#command: ['/opt/billing'],#; s/go-billing/installed/" go/go-billing.ts >go/installed.ts
expect 1 'go/main.go:42' in_container $flags -- sh -c 'install -D go/billing /opt/billing && BUG=1 "$@"' - \
  "${ordeal[@]}" run go/installed.ts --seed 1 --workers 1 --no-shrink --keep none
echo 'a program of the container: its bug has its source line'
