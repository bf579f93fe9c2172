#!/usr/bin/env bash
# Runs the pods of packaging/kubernetes.yaml in network namespaces, with its arguments, variables, user and probes.
# dnsmasq stands in for the headless service. `./test containers` runs it as root, in network and mount namespaces.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=tests/package/machine.sh
source tests/package/machine.sh
work=$machines/kubernetes
# shellcheck source=tests/package/image.sh
source tests/package/image.sh

stateful_set=$(yq 'select(.kind == "StatefulSet") | .spec' packaging/kubernetes.yaml)
pod=$(jq .template.spec <<<"$stateful_set")
service=$(jq -r .serviceName <<<"$stateful_set").default.svc.cluster.local
secret=$(od -An -v -tx1 -N32 /dev/urandom | tr -d ' \n')
gateway=10.244.0.1 last_host=1 addresses=()

start_network() {
  [ "$(ip -brief link | grep --count --word-regexp UP)" = 0 ] || { echo "run this by ./test containers" >&2; exit 1; }
  mkdir -p /run/netns
  mount -t tmpfs netns /run/netns
  ip link set lo up
  ip link add name switch address 02:00:00:00:00:01 up type bridge
  ip address add $gateway/24 dev switch
  printf 'nameserver %s\nsearch default.svc.cluster.local cluster.local\noptions ndots:5\n' $gateway >"$root/etc/resolv.conf"
  dnsmasq --conf-file=/dev/null --user=root --pid-file="$work/dns.pid" --no-resolv --no-hosts --local='/#/' --addn-hosts="$work/hosts"
}

publish_addresses() {
  printf "%s $service\n" "${addresses[@]}" >"$work/hosts"
  kill -HUP "$(cat "$work/dns.pid")"
}

# Each start gives the pod a new address.
start_pod() {
  local name=chat-$1 container
  addresses[$1]=10.244.0.$((++last_host))
  ip netns add "$name"
  ip link add name "port$last_host" master switch up type veth peer name eth0 netns "$name"
  ip -n "$name" link set eth0 up
  ip -n "$name" address add "${addresses[$1]}/24" dev eth0
  # This is what `fsGroup` makes of a new volume.
  install -d -m 2775 -g "$(jq .securityContext.fsGroup <<<"$pod")" "$work/$name.volume"
  for container in node web; do
    start_container "$name-$container" "$name" "$name" "$(jq --arg container $container --arg name "$name" --arg secret "$secret" '
      (.securityContext | {User: "\(.runAsUser):\(.runAsGroup)"}) + (.containers[] | select(.name == $container) | {
        Cmd: .args, Env: [.env[] | "\(.name)=\(.value // if .valueFrom.secretKeyRef then $secret else $name end)"]})' <<<"$pod")"
  done
  publish_addresses
  wait_until is_alive "$1" || fail "$name fails its liveness probes"
}

stop_pod() {
  stop_container "chat-$1-node"
  stop_container "chat-$1-web"
  ip link delete "port${addresses[$1]##*.}"
  ip netns delete "chat-$1"
  unset "addresses[$1]"
  publish_addresses
}

is_alive() { jq '.containers[].livenessProbe.tcpSocket.port' <<<"$pod" | xargs -n 1 nc -z "${addresses[$1]}"; }

request() { curl --noproxy '*' --silent --fail --max-time 10 "$@" >/dev/null; }

is_ready() { request "http://${addresses[$1]}:$(jq -r '.containers[].readinessProbe.httpGet // empty | "\(.port)\(.path)"' <<<"$pod")"; }

# The client of somebody outside the pods.
ann() { env -i HOME="$work/ann" "$root/usr/bin/chat" "$@"; }

# Prints the number of each message that was acknowledged. Stops at the first that was not.
keep_writing() {
  local number
  for number in {1..1000}; do
    [ ! -e "$work/enough" ] || return 0
    ann send --node "$service" --name ann --room lobby "message $number" || return
    echo "$number"
    sleep 0.2
  done
}

has_all_messages() {
  in_container "chat-$1-node" chat export --room lobby | jq -r '.text // empty' | sed -n 's/^message //p' | cmp - "$work/sent"
}

check_first_start() {
  start_pod "$1"
  sleep 3
  if is_ready "$1"; then fail "a lone new pod is ready"; fi
  start_pod "$2"
  wait_until is_ready "$1" || fail "two pods are not ready"
  become_owner "chat-$1-node"
  start_pod "$3"
  check_one_chat
}

check_one_chat() {
  local number
  for number in 0 1 2; do
    wait_until is_ready $number || fail "chat-$number is not ready"
    rejects_strangers "chat-$number-node" || fail "chat-$number lets a stranger in"
    in_container "chat-$number-node" chat user list | grep "ann.*owner" >/dev/null || fail "chat-$number does not know the owner"
  done
}

check_replacement() {
  local number writer hook
  mount --bind "$root/etc/resolv.conf" /etc/resolv.conf
  ann login "$service" --name ann <<<"$password" >/dev/null
  keep_writing >"$work/sent" 2>"$work/writer.log" &
  writer=$!
  for number in 2 1 0; do
    stop_pod $number
    # One pod also loses its disk.
    [ $number != 1 ] || rm -r "$work/chat-1.volume"
    start_pod $number
    wait_until is_ready $number || fail "the new chat-$number is not ready"
    sleep "$(jq .minReadySeconds <<<"$stateful_set")"
  done
  touch "$work/enough"
  wait $writer || fail "a message could not be sent"
  check_one_chat
  hook=$(in_container chat-0-node chat app create alerts --room lobby --webhook 2>/dev/null)
  for number in 0 1 2; do
    wait_until has_all_messages $number || fail "chat-$number lacks messages"
    request "http://${addresses[$number]}:8080/hook/${hook##*/}" --data '{"text":"through the ingress"}' \
      --header "Host: chat.example.org" --header "X-Forwarded-Proto: https" --header "X-Forwarded-For: 192.0.2.1" || fail "no webhook"
  done
  in_container chat-0-node chat machine list | sed 's/^/    /'
  echo "  all were replaced with new addresses, one without its disk; each has all $(wc -l <"$work/sent") messages written meanwhile"
}

# Follows the recipe in docs/CONTAINERS.md. All pods have lost their volumes.
check_restore() {
  local number
  in_container chat-0-node chat backup --stdout >"$work/backup"
  for number in 0 1 2; do stop_pod $number; done
  rm -r "$work"/*.volume
  pod=$(jq '(.containers[] | select(.name == "node") | .env) += [{name: "CHAT_NODE_EXPECT_DATA", value: "true"}]' <<<"$pod")
  for number in 0 1 2; do start_pod $number; done
  sleep 3
  if is_ready 0; then fail "empty pods begin a new chat"; fi
  in_container chat-0-node chat restore --stdin --replace <"$work/backup" >/dev/null
  stop_pod 0
  start_pod 0
  check_one_chat
  for number in 0 1 2; do wait_until has_all_messages $number || fail "chat-$number lacks messages after the restore"; done
  echo "  pods with empty volumes wait, and a restore into one of them fills all"
}

trap 'touch "$work/enough"; kill_containers; pkill --pidfile "$work/dns.pid"' EXIT
build_image
start_network
mapfile -t order < <(shuf --input-range 0-2)
check_first_start "${order[@]}"
echo "  pods that start in the order ${order[*]} are one invite-only chat"
for number in 0 1 2; do stop_pod $number; done
rm -r "$work"/*.volume
for number in 0 1 2; do start_pod $number; done
wait_until is_ready 0 || fail "pods that start together are not ready"
become_owner chat-0-node
check_one_chat
echo "  so are pods that start together"
check_replacement
check_restore
stop_pod 1
stop_pod 2
is_alive 0 || fail "liveness depends on the other pods"
stop_pod 0
