# Compares the nodes with other servers in one run on one machine, and prints a table.
set -euo pipefail
bench=$(cd "$(dirname "$0")/.." && pwd)
root=$(dirname "$bench")
mode=${1:-}
case $mode in
  quick) : "${REPS:=1}" "${TRIES:=1}" "${HISTORY:=100000}"; secs=1; paced_secs=2; paced_turns=1 ;;
  '') : "${REPS:=3}" "${TRIES:=2}" "${HISTORY:=10000000}"; secs=2; paced_secs=4; paced_turns=8 ;;
  *) echo "usage: bench/run throughput [quick]" >&2; exit 2 ;;
esac
: "${PARTS:=fanout idle irc ingest apart rooms history}"

# How many idle sessions to open over TCP and through the web bridge. A process may open only 20,000 file descriptors,
# and the bridge needs up to two for each browser.
idle_tcp=9500
idle_web=4500

# Time limit for one run of the load generator, in seconds.
RUN_SECONDS=90

# A run counts as disturbed, and is repeated, if other processes use more than this many processor cores.
DISTURBED=0.3
HISTORY_SECONDS=900

work=$(mktemp -d)
# shellcheck source=bench/throughput/servers.sh
. "$bench/throughput/servers.sh"
trap stop_all EXIT
trap 'exit 130' INT TERM

# load KEY SERVERS MODE OPTION...: runs the load generator once, and saves the result under KEY. SERVERS is a
# comma-separated list: the generator connects to the first server, and adds up the processor time and memory of all of
# them. Repeats a run that other processes disturbed.
load() {
  local key=$1 servers=$2 kind=$3 name options=()
  shift 3
  for name in ${servers//,/ }; do
    options+=(--pid "${PIDS[$name]}")
  done
  for _ in $(seq "$TRIES"); do
    timeout "$RUN_SECONDS" "$generator/chatload" "$kind" --label "$key" \
      --addr "${ADDRESSES[${servers%%,*}]}" "${options[@]}" "$@" >"$work/out" || true
    if [ ! -s "$work/out" ]; then echo '{"failed":"no answer in time"}' >"$work/out"; fi
    jq -e --argjson disturbed "$DISTURBED" '(.other_cores // 0) <= $disturbed' "$work/out" >/dev/null && break
  done
  jq -c --arg key "$key" '. + {key: $key}' "$work/out" >>"$work/results"
}

# Options for a run at full speed and for one at a fixed rate.
full=(--warmup 0.5 --secs "$secs")
paced=(--rate 20 --warmup 0.5 --secs "$paced_secs")
irc=(--proto irc --burst 2000)

# Measures one room with all sessions, at full speed and at 20 messages a second.
fanout() {
  local p
  start_limit
  start_redis redis --appendonly no
  start_inspircd
  start_node node
  start_node behind
  start_web web behind
  for _ in $(seq "$REPS"); do
    for p in 1 8; do
      load "full$p limit" limit fanout --proto raw -n 1000 -p "$p" "${full[@]}"
      load "full$p redis" redis fanout --proto redis -n 1000 -p "$p" "${full[@]}"
      load "full$p node" node fanout --proto ndjson -n 1000 -p "$p" "${full[@]}"
      load "full$p inspircd" inspircd fanout "${irc[@]}" -n 1000 -p "$p" "${full[@]}"
      load "full$p web" web,behind fanout --proto ws -n 1000 -p "$p" "${full[@]}"
    done
    # Single turns at this rate scatter by a tenth, which is more than the distance between the ratio and its target.
    for _ in $(seq "$paced_turns"); do
      load "paced limit" limit fanout --proto raw -n 1000 "${paced[@]}"
      load "paced node" node fanout --proto ndjson -n 1000 "${paced[@]}"
    done
    load "paced redis" redis fanout --proto redis -n 1000 "${paced[@]}"
    load "paced inspircd" inspircd fanout "${irc[@]}" -n 1000 "${paced[@]}"
    load "paced web" web,behind fanout --proto ws -n 1000 "${paced[@]}"
    load "small node" node fanout --proto ndjson -n 100 "${full[@]}"
    load "large node" node fanout --proto ndjson -n 5000 "${full[@]}"
  done
  stop limit redis inspircd web node behind
}

# Measures the memory of idle sessions. Each repetition restarts the servers. Otherwise a server would reuse the memory
# that earlier sessions have freed, and its memory use would not grow.
idle() {
  for _ in $(seq "$REPS"); do
    start_node node
    load "idle node" node idle --proto ndjson -n "$idle_tcp" --hold 1
    stop node
    start_node behind
    start_web web behind
    load "idle web" web,behind idle --proto ws -n "$idle_web" --hold 1
    stop web behind
    start_inspircd
    load "idle inspircd" inspircd idle "${irc[@]}" -n "$idle_tcp" --hold 1
    stop inspircd
  done
}

# Measures IRC clients of the bridge beside those of InspIRCd: one room with all sessions, and idle sessions.
irc() {
  local server name options
  for _ in $(seq "$REPS"); do
    for server in irc,behind inspircd; do
      name=${server%,*}
      # InspIRCd welcomes its new clients once a second, so it needs many at a time.
      if [ "$name" = inspircd ]; then options=("${irc[@]}"); else options=(--proto irc); fi
      start_for_irc "$name"
      load "irc idle $name" "$server" idle "${options[@]}" -n "$idle_web" --hold 1
      stop "${!PIDS[@]}"
      start_for_irc "$name"
      load "irc full1 $name" "$server" fanout "${options[@]}" -n 1000 -p 1 "${full[@]}"
      load "irc full8 $name" "$server" fanout "${options[@]}" -n 1000 -p 8 "${full[@]}"
      load "irc paced $name" "$server" fanout "${options[@]}" -n 1000 "${paced[@]}"
      stop "${!PIDS[@]}"
    done
  done
}

start_for_irc() {
  if [ "$1" = inspircd ]; then
    start_inspircd
  else
    start_node behind
    start_irc irc behind
  fi
}

start_pair() {
  start_node n1 --copies 2
  start_node n2 --copies 2 --join "${PEERS[n1]}"
  for _ in $(seq 50); do
    load "try pair" n1 ingest --proto ndjson --warmup 0 --secs 0.2 2>/dev/null
    [ "$(tail -1 "$work/results" | jq .copies_min)" = 2 ] && return
  done
  fail "the two nodes do not store two copies"
}

# Runs `load` after flushing pending writes to the disk. Otherwise the server's fsync would also have to wait for these
# writes.
load_synced() {
  timeout "$RUN_SECONDS" sync -f "$work" || true
  load "$@"
}

# Measures senders that wait until their message is on disk.
ingest() {
  local p
  start_redis durable --appendonly yes --appendfsync always
  start_node node
  start_pair
  for _ in $(seq "$REPS"); do
    for p in 1 8 64; do
      load_synced "ingest$p redis" durable ingest --proto redis -p "$p" "${full[@]}"
      load_synced "ingest$p node" node ingest --proto ndjson -p "$p" "${full[@]}"
      load_synced "ingest$p pair" n1,n2 ingest --proto ndjson -p "$p" "${full[@]}"
      [ "$p" = 1 ] || load_synced "alone$p node" node ingest --proto ndjson -p "$p" --alone "${full[@]}"
    done
  done
  stop durable node n1 n2
}

# Measures publishers on one node and subscribers on another.
apart() {
  start_node node
  start_pair
  for _ in $(seq "$REPS"); do
    load "apart node" node fanout --proto ndjson -n 1000 "${paced[@]}"
    load "apart pair" n1,n2 fanout --proto ndjson -n 1000 --publish-addr "${ADDRESSES[n2]}" "${paced[@]}"
  done
  stop node n1 n2
}

# Measures 10,000 rooms with 10 members each. The limit of 20,000 descriptors does not allow 100,000 sessions, so 1,000
# sessions join 100 rooms each.
rooms() {
  local spread=(--per-room 10 --rate 1000 --warmup 0.5 --secs "$paced_secs")
  start_node node
  for _ in $(seq "$REPS"); do
    load "room node" node fanout --proto ndjson -n 10 --rooms 1 "${spread[@]}"
    load "rooms node" node fanout --proto ndjson -n 1000 --rooms 10000 "${spread[@]}"
  done
  stop node
}

history() {
  [ "$HISTORY" -gt 0 ] || return 0
  [ -x "$programs/examples/history" ] || { echo "no examples/history in $programs: left out" >&2; return 0; }
  timeout "$HISTORY_SECONDS" "$programs/examples/history" "$HISTORY" | tee "$work/history" >&2 || true
  sed -nE 's/^pages of ([0-9]+) of a (\w+) room: p50 ([0-9.]+) ms, p99 ([0-9.]+) ms$/{"limit":\1,"kind":"\2","p50":\3,"p99":\4}/p' \
    "$work/history" | jq -c --argjson messages "$HISTORY" '. + {key: "history", messages: $messages}' >>"$work/results"
}

section() {
  local version
  version=$(grep -m 1 '^version = ' "$root/Cargo.toml" | cut -d '"' -f 2)
  printf '### %s, version %s\n\n' "$(date -u '+%F %H:%M UTC')" "$version"
  printf '%s cores of %s, %s GiB, Linux %s; load before the run %s.\n\n' "$(nproc)" \
    "$(sed -n 's/^model name\s*: //p' /proc/cpuinfo | head -1)" \
    "$(awk '/^MemTotal/ { print int($2 / 1048576 + 0.5) }' /proc/meminfo)" "$(uname -r)" "$load_before"
  jq -rs --argjson repetitions "$REPS" --argjson disturbed "$DISTURBED" -f "$bench/throughput/table.jq" "$work/results"
}

for program in redis-server inspircd jq; do
  command -v "$program" >/dev/null || fail "$program is missing: apt-get install redis-server inspircd jq"
done
ulimit -n "$(ulimit -Hn)"
[ "$(ulimit -n)" = unlimited ] || [ "$(ulimit -n)" -ge 20000 ] || fail "20,000 file descriptors are needed"
programs=$CHAT_PROGRAMS
export CARGO_TARGET_DIR=${BENCH_TARGET_DIR:-$bench/target}
(cd "$bench" && cargo build --release --locked --quiet --examples)
generator=$CARGO_TARGET_DIR/release/examples
unset "${!CHAT_NODE_@}" "${!CHAT_WEB_@}" CHAT_SECRET_KEY
head -c 32 /dev/urandom | base64 >"$work/secret"
chmod 600 "$work/secret"
: >"$work/results"
load_before=$(cut -d' ' -f1 /proc/loadavg)

for part in $PARTS; do
  case $part in
    fanout | idle | irc | ingest | apart | rooms | history) "$part" ;;
    *) fail "no part is called $part" ;;
  esac
done
section
