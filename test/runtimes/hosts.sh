#!/usr/bin/env bash
# Runs seeds of an example in three surroundings, and fails unless each seed has one digest:
# an empty environment; a German locale in Tokyo with a longer PATH; and a copy of the project and the
# toolchain at another path, without bytecode. Under root, the user nobody runs that copy.
# Usage: hosts.sh go|python|java SEEDS, or hosts.sh kafka SEEDS VERSION. Build the example first.
set -eu
cd "$(dirname "$0")/../.."
name=$1 seeds=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
copy=$work/a-colleague/checkout other=$work/a-colleague/tools/of-another-length
mkdir -p "$copy" "$(dirname "$other")" "$work/node" "$work/first/bin" "$work/extra"
node bin/ordeal.js --version >/dev/null
cp "$(node -p process.execPath)" "$work/node/node"
cp -r bin dist native examples package.json "$copy"
# The command does not keep this program up to date, so the copy compiles its own.
rm -f "$copy"/dist/supervisor*
arguments=("examples/real-processes/$name/$name-billing.ts") first=() moved=()
case $name in
  python)
    for folder in "$work/first" "$other"; do
      /usr/bin/python3 -m venv --without-pip "$folder"
      python3 -m pip --python "$folder/bin/python" install --quiet -r examples/real-processes/python/requirements.txt
    done
    find "$other" -name __pycache__ -prune -exec rm -r {} +
    ;;
  java | kafka)
    ln -s "$(realpath "$(command -v java)")" "$work/first/bin/java"
    cp -r "$(dirname "$(realpath "$work/first/bin/java")")/.." "$other"
    ;;
esac
if [ "$name" = kafka ]; then
  jars=$(node --no-warnings --import tsx --input-type=module -e "
    import { fetchedRelease } from './src/sweep/apache-releases.ts';
    console.log(fetchedRelease(process.argv[1]));" "$3")
  cp -r "$jars" "$other-kafka"
  arguments=(restarted-coordinator) first=(--kafka "$jars") moved=(--kafka "$other-kafka")
fi
mkdir -p "$copy/node_modules"
as_other=()
if [ "$(id -u)" = 0 ]; then
  chown -R 65534:65534 "$work/a-colleague"
  as_other=(setpriv --reuid=65534 --regid=65534 --clear-groups)
fi
cp -al node_modules/* "$copy/node_modules" 2>/dev/null || cp -an node_modules/* "$copy/node_modules"

digests() {
  local output=$work/a-colleague/$1
  shift
  "$@" --seeds "$seeds" --workers 1 --no-shrink --output-dir "$output" >"$output.txt" 2>&1 ||
    { cat "$output.txt" >&2 && false; }
  node -p "require('$output/latest/results.json').runs.map((one) => one.inexact ?? one.digest).join(' ')"
}
run=("$work/node/node" bin/ordeal.js run "${arguments[@]}")
{
  digests empty env -i PATH="$work/first/bin:/usr/bin:/bin" "${run[@]}" "${first[@]}"
  digests german env LANG=de_DE.UTF-8 LC_ALL=de_DE.UTF-8 TZ=Asia/Tokyo PATH="$work/extra:$work/first/bin:$PATH" "${run[@]}" "${first[@]}"
  cd "$copy"
  digests moved "${as_other[@]}" env -i HOME="$work/a-colleague" USER=nobody CC="$(command -v cc)" PATH="$other/bin:/usr/bin:/bin" "${run[@]}" "${moved[@]}"
} >"$work/digests"
sed "s/^/$name: /" "$work/digests"
[ "$(sort -u "$work/digests" | wc -l)" = 1 ] && grep -Eqx '[0-9a-f ]+' "$work/digests"
