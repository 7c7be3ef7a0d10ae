#!/usr/bin/env bash
# Runs scenarios on releases of Apache Kafka. It needs Java 17 and Maven.
set -euo pipefail
cd "$(dirname "$0")/../.."
usage="Usage: $0 MODE
  bugs [IDS] [SEEDS]  Each bug must occur on its affected release, and not on the fixed one.
                      IDS is all (the default) or a list such as 19233,20634. SEEDS defaults to 1..3.
  torn-transaction    restarted-coordinator must tear a transaction on 4.4.0, and replay exactly.
  share-steady        share-steady must pass on 4.4.0.
  findings            Each finding must occur on 4.4.0.
  plain [NAMES] [RUNS]
                      Each reproduction in scenarios/apache/plain must show its bug on 4.4.0, and its control must pass.
                      NAMES is all (the default) or a list with commas. RUNS defaults to 3. full-disk-recovery needs root.
  upgrades [SEEDS]    The upgrades from 3.9 and from 4.3 to 4.4 must pass. SEEDS defaults to 1..5.
  swarm [SEEDS]       Each violation and suspicion of swarm on 4.4.0 must be a known finding.
                      SEEDS defaults to 1..20.
  all                 All of these.
The results are written to reports/apache-kafka."

# Each line has the number of a KAFKA- ticket, the affected and the fixed release, and the property.
pairs=$(node -p 'require("./scenarios/apache/fixed-bugs.json")
  .map((bug) => [bug.id, bug.affected, bug.fixed, bug.property].join(" ")).join("\n")')

serious='
const { kafkaFindings } = require("./src/kafka-suite/bugs/findings.ts");
kafkaFindings.flatMap(({ id, page = id, grade }) => (grade === "serious" ? page : [])).join()'

# A trial with a suspicion still passes, so its verdict does not show that a diagnostic holds.
checks='
const [file, version, wanted, property] = process.argv.slice(1);
const { runs } = require(file);
const has = ({ violations, suspicions = [] }) =>
  [...violations, ...suspicions].some((one) => [one.property, ...one.brokeWith].includes(property));
const fits = (run) => run.apacheKafka.version === version && has(run) === (wanted === "violates");
process.exit(runs.length > 0 && runs.every(fits) ? 0 : 1);'

explained='
const { runs } = require(process.argv[1]);
const isExplained = ({ verdict, violations, suspicions = [] }) =>
  verdict !== "inconclusive" && [...violations, ...suspicions].every((one) => one.knownFinding);
process.exit(runs.length > 0 && runs.every(isExplained) ? 0 : 1);'

status=0
# Usage: expect SCENARIO VERSION violates|keeps PROPERTY [options of `ordeal run`]
expect() {
  local name result=ok
  name=$(basename "$1" .ts)
  local folder=$PWD/reports/apache-kafka/$name-$2
  mkdir -p "$folder"
  # A real bug also raises suspicions beside the property that its scenario expects.
  if ! ORDEAL_STRICT=0 node bin/ordeal.js run "$1" --kafka "$2" "${@:5}" --workers 1 --no-shrink \
    --output-dir "$folder" >"$folder/output" 2>&1 ||
    ! node -e "$checks" "$folder/latest/results.json" "$2" "$3" "$4"; then
    cat "$folder/output"
    result=FAILED status=1
  fi
  echo "$result: $name on $2 $3 $4"
}

bugs() {
  local ids=${1:-all} seeds=${2:-1..3} known id affected fixed property
  known=$(cut -d ' ' -f 1 <<<"$pairs" | paste -sd ,)
  [ "$ids" != all ] || ids=$known
  for id in ${ids//,/ }; do
    [[ ,$known, = *,"$id",* ]] || { echo "$0: unknown bug '$id'. Choose from $known." >&2 && exit 64; }
  done
  for id in ${ids//,/ }; do
    read -r _ affected fixed property < <(grep "^$id " <<<"$pairs")
    expect "scenarios/apache/kafka-$id.ts" "$affected" violates "$property" --seeds "$seeds"
    expect "scenarios/apache/kafka-$id.ts" "$fixed" keeps "$property" --seeds "$seeds"
  done
}

# Usage: passes FOLDER [arguments of `ordeal run`]
passes() {
  ORDEAL_STRICT=0 node bin/ordeal.js run "${@:2}" --no-shrink \
    --output-dir "reports/apache-kafka/$1" || status=1
}

plain() {
  local names=${1:-all} runs=${2:-3} folder=reports/apache-kafka/plain jars name run
  [ "$names" != all ] || names=$(node -p "$serious")
  [[ $runs =~ ^[1-9][0-9]*$ ]] || { echo "$0: RUNS must be a positive number, not '$runs'." >&2 && exit 64; }
  jars=$(npx tsx -e "import('./src/sweep/apache-releases.ts').then((it) => console.log(it.fetchedRelease('4.4.0')))")
  mkdir -p $folder
  for name in ${names//,/ }; do
    for run in $(seq "$runs") control; do
      local wanted=1 variant= code=0 result=ok start=$SECONDS
      [ "$run" != control ] || wanted=0 variant=control
      bash scenarios/apache/plain/isolated.sh "$jars" "$name" $variant >"$folder/$name-$run" 2>&1 || code=$?
      if [ $code != $wanted ]; then
        cat "$folder/$name-$run"
        result=FAILED status=1
      fi
      echo "$result: $name, run $run, exit code $code, $((SECONDS - start)) s"
    done
  done
}

case ${1:-} in
  all) for mode in torn-transaction share-steady bugs findings plain upgrades swarm; do
    bash test/runtimes/apache-kafka.sh $mode || status=1
  done ;;
  findings) passes findings $(ls scenarios/apache/*.ts | grep -v /kafka-) --seed 1 --kafka 4.4.0 ;;
  share-steady)
    passes share-steady share-steady --seed 1 --strict --kafka 4.4.0
    node -e 'process.exit(require(process.argv[1]).runs[0].suspicions?.length ? 1 : 0)' \
      ./reports/apache-kafka/share-steady/latest/results.json || status=1
    ;;
  upgrades) for from in 3.9 4.3; do
    passes "upgrade-$from" upgrade --seeds "${2:-1..5}" --kafka $from:4.4
  done ;;
  swarm)
    # A known finding fails its trial, so the results decide.
    rm -rf reports/apache-kafka/swarm
    ORDEAL_STRICT=0 node bin/ordeal.js run swarm --seeds "${2:-1..20}" --kafka 4.4.0 --no-shrink \
      --output-dir reports/apache-kafka/swarm || true
    node -e "$explained" ./reports/apache-kafka/swarm/latest/results.json || status=1
    ;;
  bugs) bugs "${@:2}" ;;
  plain) plain "${@:2}" ;;
  torn-transaction)
    expect restarted-coordinator 4.4.0 violates torn-transaction --seed 1 --verify --strict
    grep 'each seed ran twice: 0 differences' reports/apache-kafka/restarted-coordinator-4.4.0/output
    ;;
  *) echo "$usage" >&2 && exit 64 ;;
esac
exit $status
