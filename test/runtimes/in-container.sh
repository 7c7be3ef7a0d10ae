#!/usr/bin/env bash
# Does what `docker run --rm -v "$PWD:/app" -w /app FLAG... IMAGE COMMAND...` does, with runc, as root.
# The image is an overlay of this host's system folders and its Node, without the paths in $WITHOUT.
# Usage: in-container.sh [FLAG...] -- COMMAND...
set -eu
[ -n "${HAS_OWN_MOUNTS:-}" ] || HAS_OWN_MOUNTS=1 exec unshare --mount bash "$0" "$@"
bundle=$(mktemp -d)
trap 'umount -q "$bundle/rootfs"; rm -rf --one-file-system "$bundle"' EXIT
mkdir "$bundle"/{rootfs,upper,work,volumes}
for name in $(ls -A /); do
  [[ $name =~ ^(s?bin|etc|lib.*|usr|var)$ ]] || mknod "$bundle/upper/$name" c 0 0
done
mount -t overlay -o "lowerdir=/,upperdir=$bundle/upper,workdir=$bundle/work,volatile" overlay "$bundle/rootfs"
(
  node=$(node -p process.execPath)
  cd "$bundle/rootfs"
  mkdir -m 1777 tmp && mkdir -m 700 root && mkdir run && touch .dockerenv
  for path in /usr/local/bin/node ${WITHOUT:-}; do rm -f ".$path"; done
  cp "$node" usr/local/bin/node
)
node "$(dirname "$0")/runc-config.mjs" "$bundle/volumes" -v "$PWD:/app" "$@" >"$bundle/config.json"
runc --root "$bundle/state" run --bundle "$bundle" "ordeal-$$" </dev/null
