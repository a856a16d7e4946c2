# shellcheck shell=bash
# Sourced by the shell tests, whose first argument is the path of fencepost. Sets $fencepost
# and $work (a temporary folder), changes to the repository root, and stops all servers on exit.

if [ ! -f "${1:-}" ] || [ ! -x "$1" ]; then
  sed -n 's/^# usage: /usage: /p' "$0" >&2
  exit 2
fi
fencepost=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 2
work=$(mktemp -d)
servers=()
trap 'stop_servers; rm -rf "$work"' EXIT

# Their data is thrown away, so there is no reason to wait for a clean shutdown.
stop_servers() {
  [ ${#servers[@]} -gt 0 ] || return 0
  { kill -KILL "${servers[@]}" || true; wait "${servers[@]}" || true; } 2> /dev/null
  servers=()
}

# require PROGRAM...: skips the test if one is missing.
require() {
  local program
  for program; do
    command -v "$program" > /dev/null || { echo "skipped: $program is not installed"; exit 77; }
  done
}

is_listening() { (: > "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }

# Before 3.0 a broker responds, but does not offer ListTransactions.
is_responding() {
  local output
  output=$("$fencepost" txn list --bootstrap "127.0.0.1:$1" 2>&1) || [[ $output == *"not offer"* ]]
}

# start_server PORT COMMAND...: returns when the server responds to requests.
start_server() {
  local port=$1 deadline=$((SECONDS + 180))
  if is_listening "$port"; then
    echo "port $port is in use; set PORT to choose another" >&2
    exit 1
  fi
  "${@:2}" &
  servers+=($!)
  until is_listening "$port" && is_responding "$port"; do
    if ! kill -0 "${servers[-1]}" 2> /dev/null || [ $SECONDS -ge $deadline ]; then
      echo "the server did not start: ${*:2}" >&2
      [ ! -d "$work/kafka-$port" ] || tail -n 20 "$work/kafka-$port"/*.log >&2
      exit 1
    fi
    sleep 0.2
  done
}

# start_kafka VERSION PORT [ARGUMENT...]: the arguments are those of tests/real-kafka/start.
start_kafka() {
  require java mvn
  tests/real-kafka/get "$1" > /dev/null || exit
  local launcher=start
  [[ $1 != 2.* ]] || launcher=start-zookeeper
  start_server "$2" "tests/real-kafka/$launcher" "$1" "$2" "$work/kafka-$2" "${@:3}"
}

rack_selector=replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector

# start_three_kafkas PORT [SETTING...]: a controller at PORT, and brokers 1 to 3 of Kafka 4.4.0 at the next
# ports, in the racks a, b and c. It does not wait for them. Node N is servers[N], with its files in $work/N.
start_three_kafkas() {
  local node role listener racks=(none a b c)
  require java mvn
  tests/real-kafka/get 4.4.0 > /dev/null || exit
  for node in 0 1 2 3; do
    if is_listening $(($1 + node)); then echo "port $(($1 + node)) is in use; set PORT" >&2; exit 1; fi
    if [ $node = 0 ]; then role=controller listener=CONTROLLER; else role=broker listener=PLAINTEXT; fi
    tests/real-kafka/start 4.4.0 "$1" "$work/$node" "node.id=$node" "process.roles=$role" \
      {,advertised.}"listeners=$listener://127.0.0.1:$(($1 + node))" "controller.quorum.voters=0@127.0.0.1:$1" \
      {offsets.topic,transaction.state.log}.replication.factor=3 min.insync.replicas=2 transaction.state.log.min.isr=2 \
      "broker.rack=${racks[node]}" $rack_selector log.cleaner.dedupe.buffer.size=4000000 "${@:2}" &
    servers[node]=$!
  done
}

# start_fencepost PORT [ARGUMENT...]: the arguments are those of `fencepost serve`. Port 0 takes a free
# one. Sets $bootstrap to the address of the first broker.
start_fencepost() {
  local output deadline=$((SECONDS + 180))
  output=$(mktemp -p "$work")
  "$fencepost" serve --port "$@" > "$output" &
  servers+=($!)
  # shellcheck disable=SC2034 # The caller reads it.
  until read -r _ _ bootstrap _ < "$output"; do
    if ! kill -0 "${servers[-1]}" 2> /dev/null || [ $SECONDS -ge $deadline ]; then
      echo "the server did not start: fencepost serve --port $*" >&2
      exit 1
    fi
    sleep 0.02
  done
}
