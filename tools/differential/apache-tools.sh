#!/usr/bin/env bash
# Runs Apache Kafka's command-line tools and Java client against `ordeal serve` with SASL_SSL and ACLs.
# Usage: tools/differential/apache-tools.sh <folder of Kafka 4.4's jars, with kafka-tools> [runtime ...]
set -u
jars=$(realpath "$1")
shift
cd "$(dirname "$0")/../.." || exit 1
tls=$PWD/test/fixtures/tls
work=$(mktemp -d)
port=$(npx tsx -e "import('./src/live/ports.ts').then(async (m) => console.log(await m.freePorts(6)))")
cat >"$work/server.properties" <<END
listeners=SASL_SSL://127.0.0.1:$port,CONTROLLER://127.0.0.1:$((port + 3))
ssl.keystore.location=$tls/broker.pem
ordeal.users=admin:admin-secret
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin
END
"${@:-node}" bin/ordeal.js serve --data "$work/data" --config "$work/server.properties" >"$work/log" 2>&1 &
server=$!
trap 'kill $server; wait $server; rm -rf "$work"' EXIT

# login <file> <user> <password>
login() {
  cat >"$work/$1" <<END
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$tls/ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="$2" password="$3";
END
}
login admin admin admin-secret
login alice alice alice-secret
login guess alice guess

failed=0
# expect <pattern> <login> <class> <arguments ...>
expect() {
  local pattern=$1 user=$2 class=$3 output
  shift 3
  local where=(--bootstrap-server "127.0.0.1:$port")
  [ -z "${controller:-}" ] || where=(--bootstrap-controller "127.0.0.1:$((port + 3))")
  output=$(timeout 120 java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$jars/*" "$class" \
    "${where[@]}" --command-config "$work/$user" "$@" 2>&1 <<<'a book')
  if grep -qE "$pattern" <<<"$output"; then echo "ok: ${class##*.} $1 as $user: $pattern"
  elif [ "${tries:-1}" -gt 1 ]; then tries=$((tries - 1)) expect "$pattern" "$user" "$class" "$@"
  else
    failed=$((failed + 1))
    printf 'FAILED: %s %s as %s: expected %s\n%s\n' "$class" "$*" "$user" "$pattern" "$(head -n 20 <<<"$output")"
  fi
}

until grep -q ready "$work/log"; do
  kill -0 $server || { cat "$work/log" && exit 1; }
  sleep 0.5
done
tools=org.apache.kafka.tools
configs=$tools.ConfigCommand
alice=(--entity-type users --entity-name alice)
produce=("$tools.ConsoleProducer" --topic orders --sync)

expect 'Created topic' admin $tools.TopicCommand --create --topic orders --replica-assignment 1:2
expect Completed admin $configs --alter "${alice[@]}" --add-config 'SCRAM-SHA-512=[password=alice-secret]'
expect Completed admin $configs --alter "${alice[@]}" --add-config producer_byte_rate=100000
expect 'producer_byte_rate=100000' admin $configs --describe "${alice[@]}"
expect 'SCRAM-SHA-512=iterations=4096' admin $configs --describe --entity-type users
expect 'invalid credentials with SASL mechanism SCRAM-SHA-512' guess $tools.TopicCommand --list
expect '(Topic|Cluster)AuthorizationException' alice "${produce[@]}"
expect 'ClusterAuthorizationException' alice $tools.AclCommand --list
expect 'Adding ACLs' admin $tools.AclCommand --add --allow-principal User:alice --producer --consumer --topic orders --group shop
expect 'principal=User:alice, host=\*, operation=WRITE' admin $tools.AclCommand --list --topic orders
expect '^>*$' alice "${produce[@]}"
expect 'a book' alice $tools.consumer.ConsoleConsumer --topic orders --group shop --from-beginning --max-messages 1
expect 'GroupAuthorizationException' alice $tools.consumer.group.ConsumerGroupCommand --describe --group other
expect '^$' admin $tools.AclCommand --remove --force --topic orders
expect '(Topic|Cluster)AuthorizationException' alice "${produce[@]}"

share=("$tools.consumer.ConsoleShareConsumer" --topic orders --group queue --max-messages 1 --timeout-ms 30000 --formatter-property print.delivery=true)
groups=$tools.consumer.group.ShareGroupCommand
queue=("$groups" --group queue)
expect Completed admin $configs --alter --group queue --add-config share.auto.offset.reset=earliest
expect GroupAuthorizationException alice "${queue[@]}" --describe --state
expect 'Delivery:1\s+a book' admin "${share[@]}" --release
expect 'queue +orders +0 +0 +1' admin "${queue[@]}" --describe --offsets
expect 'Delivery:2\s+a book' admin "${share[@]}"
expect 'queue +orders +0 +[01] +0' admin "${queue[@]}" --describe --offsets
expect 'queue +Empty' admin $groups --list --state
expect 'queue +orders +0 +0' admin "${queue[@]}" --reset-offsets --topic orders --to-earliest --execute
expect 'Delivery:1\s+a book' admin "${share[@]}" --reject
# This member waits for a second record.
(failed=0 && expect 'Delivery:1\s+a book' admin "${share[@]}" && exit "$failed") &
member=$!
tries=10 expect 'queue .* Stable +1' admin "${queue[@]}" --describe --state
expect 'console-share-consumer .*orders:0' admin "${queue[@]}" --describe --members
expect 'not EMPTY' admin "${queue[@]}" --delete
expect '^>*$' admin "${produce[@]}"
wait $member || failed=$((failed + 1))
expect 'orders +Successful' admin "${queue[@]}" --delete-offsets --topic orders
expect 'was successful' admin "${queue[@]}" --delete
expect 'not found|does not exist' admin "${queue[@]}" --describe --state

echo '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2,3]}]}' >"$work/move.json"
move=("$tools.reassign.ReassignPartitionsCommand" --reassignment-json-file "$work/move.json")
expect 'throttle limit was set to 50000' admin "${move[@]}" --execute --throttle 50000
expect 'Clearing broker-level throttles' admin "${move[@]}" --verify
expect 'CurrentVoters:( .*"id": [123],){3}' admin $tools.MetadataQuorumCommand describe --status
controller=yes expect Leader admin $tools.MetadataQuorumCommand describe --replication
controller=yes expect 'AuthorizationException' alice $tools.MetadataQuorumCommand describe --status

if grep -E 'secret|a bug' "$work/log"; then failed=$((failed + 1)); fi
echo "$failed failed"
[ "$failed" = 0 ]
