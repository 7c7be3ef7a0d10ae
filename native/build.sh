#!/bin/sh
# Usage: build.sh OUTPUT [FLAG...]. Compiles the supervisor, as a static program if no flag is given.
set -eu
# CC may name a cross compiler.
target=$(${CC:-cc} -dumpmachine)
cc="${CC:-cc} -std=gnu23"
if ! $cc -E -x c /dev/null >/dev/null 2>&1; then
  echo "the C compiler is too old for C23: $(${CC:-cc} --version | head -n 1)" >&2
  exit 1
fi
native=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$(dirname "$1")"
output=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
shift
[ $# -gt 0 ] || set -- -static -s
case $target in
  aarch64-*) own=$native/arm64 ;;
  *) own=$native/x86-64 ;;
esac
# Several workers may build at once, so the result is renamed into place.
work=$(mktemp -d "$output.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
$cc -D_GNU_SOURCE -O2 -fPIC -shared -nostdlib -s -fno-stack-protector \
  -fno-asynchronous-unwind-tables -T "$native/vdso/vdso.ld" \
  -Xlinker --version-script="$own/vdso.map" \
  -Wl,--hash-style=both,--build-id=none,-soname,linux-vdso.so.1 -o vdso.so "$native/vdso/vdso.c"
$cc -O2 -fPIC -shared -nostdlib -s -fno-stack-protector -fvisibility=hidden -Wall -Wextra \
  -Wl,--build-id=none,-z,noexecstack,-e,print_virtual_threads -o agent.so "$native"/agent/*.c
$cc -D_GNU_SOURCE -O2 -fno-strict-aliasing -fsigned-char -Wall -Wextra -Wshadow -Wmissing-prototypes \
  "$@" -o supervisor "$native"/*.c "$own"/*.c "$native"/calls/*.c "$native"/disk/*.c \
  "$native"/files/*.c "$native"/network/*.c "$native"/snapshot/*.c
mv -f supervisor "$output"
