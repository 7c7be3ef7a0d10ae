#!/bin/sh
# Usage: build.sh OUTPUT [FLAG...]. Compiles the supervisor, as a static program if no flag is given.
set -eu
native=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$(dirname "$1")"
output=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
shift
[ $# -gt 0 ] || set -- -static -s
# CC may name a cross compiler.
case $(${CC:-cc} -dumpmachine) in
  aarch64-*) own=$native/arm64 ;;
  *) own=$native/x86-64 ;;
esac
# Several workers may build at once, so the result is renamed into place.
work=$(mktemp -d "$output.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
${CC:-cc} -D_GNU_SOURCE -O2 -fPIC -shared -nostdlib -s -fno-stack-protector \
  -fno-asynchronous-unwind-tables -T "$native/vdso/vdso.ld" \
  -Xlinker --version-script="$own/vdso.map" \
  -Wl,--hash-style=both,--build-id=none,-soname,linux-vdso.so.1 -o vdso.so "$native/vdso/vdso.c"
${CC:-cc} -O2 -fPIC -shared -nostdlib -s -fno-stack-protector -fvisibility=hidden -Wall -Wextra \
  -Wl,--build-id=none,-z,noexecstack -o agent.so "$native/agent/agent.c"
${CC:-cc} -D_GNU_SOURCE -std=gnu11 -O2 -fno-strict-aliasing -fsigned-char -Wall -Wextra -Wshadow \
  "$@" -o supervisor "$native"/*.c "$own"/*.c "$native"/calls/*.c "$native"/disk/*.c \
  "$native"/files/*.c "$native"/network/*.c "$native"/snapshot/*.c
mv -f supervisor "$output"
