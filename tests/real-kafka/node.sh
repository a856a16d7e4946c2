# shellcheck shell=bash
# Sourced by `start` and `start-zookeeper`. Takes $version, $port and $dir from their arguments, and
# sets $libs to the folder of the jars. The broker keeps the script's pid, because tests signal it.

usage() { sed -n '2,/^set /s/^# //p' "$0"; }
refuse() { echo "${0##*/}: $1" >&2; exit "${2:-2}"; }

if [[ " $* " =~ \ (-h|--help)\  ]]; then usage; exit; fi
if [[ $# -lt 3 || -z $3 ]]; then usage >&2; exit 2; fi
version=$1 port=$2 dir=$3
shift 3
[[ $port =~ ^[1-9][0-9]{0,4}$ && $port -lt 65535 ]] || refuse "PORT must be between 1 and 65534"
[[ $dir == /* ]] || dir=$PWD/$dir
command -v java > /dev/null || refuse "Kafka needs Java 17, and java is not on the PATH" 1

# A setting can move the first listener.
for setting; do
  if [[ $setting =~ ^listeners=[^,]*://([^,]*):([0-9]+) ]]; then
    address=${BASH_REMATCH[1]:-127.0.0.1}:${BASH_REMATCH[2]}
  fi
done
address=${address:-127.0.0.1:$port}

accepts_connections() {
  local host=${address%:*}
  (: > "/dev/tcp/${host//[][]/}/${address##*:}") 2> /dev/null
}

marker=$dir/.fencepost-kafka-node
if [[ -e $dir && ! -e $marker && -n $(ls -A "$dir") ]]; then
  refuse "$dir has files that this script did not write; name a new or empty folder"
fi
# A broker that was just killed keeps its port for a moment.
while accepts_connections; do
  [ $SECONDS -lt 3 ] || refuse "$address is in use; choose another port" 1
  sleep 0.2
done
# shellcheck disable=SC2034 # The caller reads it.
libs=$("$(dirname "$0")/get" "$version")
mkdir -p "$dir"
touch "$marker"
rm -rf "$dir"/{data,zookeeper}

# fail_with_log TEXT LOG
fail_with_log() {
  grep -avE '^[[:space:]]' "$2" | tail -n 8 >&2 || true
  refuse "$1; see $2" 1
}

# Its standard input ends when the broker exits.
report_start() {
  until accepts_connections; do
    read -r -t 0.2 || [ $? -gt 128 ] ||
      fail_with_log "Kafka $version exited before it was ready" "$dir/broker.log"
  done
  echo "Kafka $version is ready at $address, with its files in $dir" >&2
}

# run_broker CLASS_PATH
run_broker() {
  exec 3> >(report_start)
  exec java -Xms512m -Xmx1g -cp "$1" kafka.Kafka "$dir/server.properties" > "$dir/broker.log" 2>&1
}
