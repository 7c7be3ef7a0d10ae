#!/usr/bin/env bash
# Runs the Go example with --in-container, through Podman and an image that is built from Debian's
# packages. It must give the host's digest. A failure, an `image` by its name, --watch and Ctrl-C
# must work too. It needs root, podman, catatonit, mmdebstrap and Go, and no registry.
set -euo pipefail
cd "$(dirname "$0")/../.."
checkout=$PWD work=$(mktemp -d) watcher=
cd "$work"
export GOCACHE=$(go env GOCACHE) XDG_CACHE_HOME=$work/cache
export CONTAINERS_CONF=$work/containers.conf CONTAINERS_STORAGE_CONF=$work/storage.conf
# Ordeal would prefer a Docker that runs on this host.
export DOCKER_HOST=unix://$work/no-docker ORDEAL_CONTAINER_IMAGE=$work/image/Dockerfile
cat >storage.conf <<EOF
[storage]
driver = "overlay"
graphroot = "$work/store"
runroot = "$work/run"
[storage.options.overlay]
skip_mount_home = "true"
EOF
# Podman's defaults would add a bridge to the host, and may exceed the host's limits.
cat >containers.conf <<EOF
[containers]
netns = "none"
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
EOF
trap '[ -z "$watcher" ] || kill "$watcher"; podman rm -af >/dev/null; rm -rf "$work"' EXIT

mkdir image app
mmdebstrap --quiet --mode=chrootless --variant=extract \
  --include=dash,coreutils,libc-bin,libstdc++6,libatomic1,util-linux bookworm image/root &
base=$!
cp -r "$checkout"/examples/real-processes/{go,billing.ts} app
# As for a container on macOS. A program that loads the C library depends on the image's /etc.
(cd app/go && CGO_ENABLED=0 go build -trimpath -buildvcs=false)
(cd "$checkout" && node --import tsx test/runtimes/pack-example.ts "$work/app/go" "$work/go.tar")
podman tag "$(podman load --quiet --input go.tar | sed 's/.*: //')" localhost/go-billing
wait $base
rm -rf image/root/{dev,usr/share,var/{cache,lib}}
install -D "$(node -p process.execPath)" image/root/usr/local/bin/node
install -d -m 1777 image/root/tmp
printf 'FROM scratch\nCOPY root /\n' >image/Dockerfile
cd app
echo '{ "private": true, "type": "module" }' >package.json
sed "s/go-billing/from-image/; s#command: .*#image: 'localhost/go-billing',#" \
  go/go-billing.ts >go/from-image.ts

ordeal=(node "$checkout/bin/ordeal.js")
once=(--seed 1 --workers 1 --no-shrink)
# expect CODE TEXT ARGUMENT...
expect() {
  local code=0
  "${ordeal[@]}" "${@:3}" >"$work/output" 2>"$work/errors" || code=$?
  [ "$code" = "$1" ] && grep -qF -- "$2" "$work"/{output,errors} && return
  cat "$work"/{output,errors} >&2
  echo "expected the exit code $1 and: $2" >&2
  exit 1
}
digest() {
  expect 0 '"verdict"' run go/go-billing.ts "${once[@]}" --reporter json "$@"
  node -p 'JSON.parse(fs.readFileSync(0)).runs[0].digest' <"$work/output"
}
await() {
  for _ in $(seq 600); do
    [ "$(grep -c "$2" "$work/output")" -lt "$1" ] || return 0
    sleep 0.1
  done
  cat "$work/output" >&2
  exit 1
}

expected=$(digest)
found=$(digest --in-container)
echo "in the container: $found, and $expected on the host"
[ "$found" = "$expected" ]

BUG=1 expect 1 'npx ordeal --in-container replay go/from-image.ts --seed 1' \
  run go/from-image.ts "${once[@]}" --in-container
test -f reports/from-image/1/replay/report.html
echo 'an image by its name: the bug is found'

"${ordeal[@]}" try go/from-image.ts --watch --in-container >"$work/output" 2>&1 &
watcher=$!
await 1 'waiting for changes'
echo >>billing.ts
await 2 'waiting for changes'
kill -INT $watcher
wait $watcher
watcher=
! grep Unpacking "$work/output" || exit 1
[ -z "$(podman ps --all --quiet)" ]
echo '--watch: it ran again with the cached image, and left no container'
