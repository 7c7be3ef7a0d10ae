#!/usr/bin/env bash
# Lints all C, and runs the supervisor's tests under the address and undefined-behaviour sanitizers.
# It needs clang-tidy-22, and aarch64-linux-gnu-gcc for the headers of arm64.
set -eu
cd "$(dirname "$0")/../.."
tidy() { xargs -P "$(nproc)" -I '{}' clang-tidy-22 --quiet '{}' -- -std=gnu23 -D_GNU_SOURCE -fsigned-char "$@"; }
git ls-files '*.c' ':!native/arm64' | tidy --target=x86_64-linux-gnu
# These files include each header of native/arm64 between them.
git ls-files 'native/arm64/*.c' 'native/vdso/*.c' native/calls/table.c |
  tidy --target=aarch64-linux-gnu --sysroot="$(aarch64-linux-gnu-gcc -print-sysroot)"
export ORDEAL_SUPERVISOR=$PWD/node_modules/.cache/ordeal/sanitized NEEDS_SUPERVISOR=1
sh native/build.sh "$ORDEAL_SUPERVISOR" -Werror -g -fsanitize=address,undefined -fno-sanitize-recover=all
npm run test:long -- test/processes/supervisor
