#!/usr/bin/env bash
# Lints all C, and runs the supervisor's tests under the address and undefined-behaviour sanitizers.
set -eu
cd "$(dirname "$0")/../.."
# One process for each file. Given several, clang-tidy 14 sometimes takes an ordinary call for va_copy.
tidy() { xargs -I '{}' clang-tidy --quiet '{}' -- -D_GNU_SOURCE -fsigned-char "--target=$1-linux-gnu"; }
git ls-files '*.c' ':!native/arm64' | tidy x86_64
# These files include each header of native/arm64 between them.
git ls-files 'native/arm64/*.c' 'native/vdso/*.c' native/calls/table.c | tidy aarch64
export ORDEAL_SUPERVISOR=$PWD/node_modules/.cache/ordeal/sanitized NEEDS_SUPERVISOR=1
sh native/build.sh "$ORDEAL_SUPERVISOR" -Werror -g -fsanitize=address,undefined -fno-sanitize-recover=all
npm run test:long -- test/processes/supervisor
