#!/usr/bin/env bash
# Usage: boot.sh MACHINE COMMAND [FOLDER]. Runs a Bash command in a copy of this checkout, on the
# emulated machine that build-machine.sh has made, and ends as the command did. The files of FOLDER
# are added to that copy. The machine has no network, and keeps nothing.
# KERNEL (4k, 16k or 6.1) selects the kernel, and CPU the processor.
set -eu
machine=$(cd "$1" && pwd) work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r "${3:-$(mktemp -dp "$work")}" "$work/added"
cd "$(dirname "$0")/../../.."
printf '%s\n' "$2" >"$work/added/job.sh"
# The machine would need minutes to build these.
CC=aarch64-linux-gnu-gcc sh native/build.sh "$work/added/supervisor" -static -Werror
node -e "import('./bin/build-sources.js').then((one) => one.buildSources())"
{ git ls-files -z --cached --others --exclude-standard && printf 'dist\0'; } |
  tar -cf "$work/checkout.tar" --format pax --null --ignore-failed-read -T - -C "$work/added" .

kernel=$machine/${KERNEL:-4k}
qemu-system-aarch64 -M virt -cpu "${CPU:-neoverse-n1}" -m 6G -accel tcg,tb-size=1024 -nic none \
  -display none -serial stdio -monitor none -no-reboot \
  -drive "file=$machine/disk,format=raw,if=virtio,snapshot=on" \
  -drive "file=$work/checkout.tar,format=raw,if=virtio" \
  -kernel "$kernel/kernel" -initrd "$kernel/initramfs" \
  -append 'console=ttyAMA0 quiet loglevel=1 panic=-1 mitigations=off' </dev/null |
  sed -u 's/\r//' | tee "$work/output"
grep -qx 'The command ended with code 0.' "$work/output"
