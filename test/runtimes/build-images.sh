#!/usr/bin/env bash
# Usage: build-images.sh FOLDER. Builds the images of examples/compose from Debian's packages, as
# postgres.tar, memcached.tar and billing.tar. It needs mmdebstrap, and no registry or engine.
# The archives have the names in compose.yaml, so `docker load` would move those tags.
set -euo pipefail
example=$(cd "$(dirname "$0")/../../examples/compose" && pwd)
mkdir -p "${1:?give the folder for the archives}"
output=$(cd "$1" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
path=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# Arguments: a user, its id, packages. Their scripts do not run, which saves most of the time.
extract() {
  mmdebstrap --quiet --mode=chrootless --variant=extract --architectures=amd64 \
    --include="dash,coreutils,libc-bin,$3" bookworm root
  rm -rf root/usr/share/{doc,info,locale,man} root/var/{cache,lib}/apt root/dev \
    root/etc/{hostname,resolv.conf}
  mkdir -p root/{run,tmp,usr/local/bin}
  chmod 1777 root/tmp
  ln -sfn /run root/var/run
  printf '%s\n' root:x:0:0::/root:/bin/sh "$1:x:$2:$2::/nonexistent:/bin/sh" >root/etc/passwd
  printf '%s\n' root:x:0: "$1:x:$2:" >root/etc/group
}

# Arguments: the archive's name, the image's name, its configuration. The format is `docker save`'s.
save() {
  local created=2025-01-01T00:00:00Z
  tar -C root --sort=name --owner=0 --group=0 --numeric-owner --mtime=$created --mode=ug-s \
    -cf layer.tar .
  cat >config.json <<JSON
{"os": "linux", "architecture": "amd64", "created": "$created", "config": {$3},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <layer.tar | cut -c -64)"]}}
JSON
  echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$2\"], \"Layers\": [\"layer.tar\"]}]" \
    >manifest.json
  tar -cf "$output/$1.tar" manifest.json config.json layer.tar
}

postgres() {
  extract postgres 999 postgresql-15,gosu
  # The JIT compiler and Perl are half of the size.
  rm -rf root/usr/lib/postgresql/15/lib/{bitcode,llvmjit*} root/usr/lib/*/{libLLVM,libz3,*perl}* \
    root/usr/share/{perl,i18n}
  mkdir -p root/docker-entrypoint-initdb.d root/var/lib/postgresql/data
  install "$example/postgres/entry.sh" root/usr/local/bin
  save postgres postgres:15 '"Entrypoint": ["entry.sh"], "Cmd": ["postgres"],
    "Env": ["PATH=/usr/lib/postgresql/15/bin:'$path'", "LANG=C.UTF-8",
      "PGDATA=/var/lib/postgresql/data"],
    "Volumes": {"/var/lib/postgresql/data": {}}, "ExposedPorts": {"5432/tcp": {}},
    "StopSignal": "SIGINT"'
}

memcached() {
  extract memcache 11211 memcached
  rm -rf root/usr/lib/*/*perl* root/usr/share/perl
  save memcached memcached:1.6 '"Cmd": ["memcached"], "User": "memcache",
    "Env": ["PATH='$path'"], "ExposedPorts": {"11211/tcp": {}}'
}

# It follows billing/Dockerfile, but with Debian's Python and libraries.
billing() {
  extract app 1000 python3,python3-confluent-kafka,python3-psycopg2,python3-pymemcache
  root/usr/bin/python3 -IB -m compileall -q -f --invalidation-mode unchecked-hash -s root -p / \
    root/usr/lib/python3*
  install -D -m 644 "$example/billing/billing.py" root/app/billing.py
  save billing shop-billing:latest '"Cmd": ["python3", "billing.py"], "User": "app",
    "WorkingDir": "/app", "Env": ["PATH='$path'", "PYTHONUNBUFFERED=1"]'
}

builds=()
for image in postgres memcached billing; do
  mkdir "$work/$image"
  (cd "$work/$image"; "$image") &
  builds+=($!)
done
code=0
for build in "${builds[@]}"; do wait "$build" || code=$?; done
exit $code
