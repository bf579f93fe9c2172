#!/usr/bin/env bash
# Runs a chat from each archive: the one for this machine's processor in a root folder that has nothing else, and the
# other under qemu-user. `./test package` makes the archives and runs this script as root.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=tests/package/machine.sh
source tests/package/machine.sh

work=$(mktemp -d)
trap 'kill -KILL "${server:-}" 2>/dev/null || true; rm -rf "$work"' EXIT

fail() {
  echo "failed: $*" >&2
  cat "$work/log" >&2
  exit 1
}

# Starts two nodes and a bridge on free ports. The arguments are further options. Sets $server and $web_url.
start_chat() {
  rm -f "$work/ready"
  "${chat[@]}" up --ports 0,0 --web 127.0.0.1:0 --ready-fd 3 "$@" 3>"$work/ready" >>"$work/log" 2>&1 &
  server=$!
  wait_until test -s "$work/ready" || fail "the chat does not start"
  web_url=http://$(jq -r .web "$work/ready")
}

stop_chat() {
  kill -TERM "$server"
  wait "$server" || fail "the chat ended with $?"
}

(cd target/package && sha256sum --check --quiet SHA256SUMS)
for processor in x86_64 aarch64; do
  root=$work/$processor
  mkdir "$root"
  : >"$work/log"
  tar --extract --file target/package/chat-*-linux-$processor.tar.gz --directory "$root" --strip-components 1 \
    --wildcards '*/chat'
  [ "$(stat -c %s "$root/chat")" -lt "$program_bytes_max" ] || fail "the program is too large"
  if readelf --program-headers "$root/chat" | grep INTERP; then fail "the program is not static"; fi
  if [ $processor = "$(uname -m)" ]; then
    chat=(env -i HOME=/home "$(command -v chroot)" "$root" /chat)
  else
    chat=(env -i HOME="$root/home" "$(command -v qemu-$processor)" "$root/chat")
  fi

  start_chat
  "${chat[@]}" send --name ann --room lobby "written on $processor" || fail "no message can be sent"
  curl --silent --fail "$web_url/" | grep '<script' >/dev/null || fail "there is no web app"
  stop_chat

  start_chat
  "${chat[@]}" tail --name bob --room lobby --node "$web_url" | grep "written on $processor" >/dev/null ||
    fail "the message is gone after a restart"
  "${chat[@]}" invitation create >/dev/null || fail "nobody can be invited"
  stop_chat
  echo "  $processor: it serves the web app, and keeps its messages"
done

# A session starts the program again, through /proc and with a limit on its memory.
chat=(env -i HOME="$work/home" "$work/$(uname -m)/chat")
start_chat --ssh 127.0.0.1:0
ssh-keygen -q -t ed25519 -N '' -f "$work/key"
TERM=xterm ssh -n -tt -F /dev/null -i "$work/key" -o StrictHostKeyChecking=accept-new \
  -o UserKnownHostsFile="$work/hosts" "ssh://sam@$(jq -r .ssh "$work/ready")" >"$work/screen" 2>>"$work/log" &
wait_until grep --quiet nobody "$work/screen" || fail "ssh does not show the empty lobby: $(cat "$work/screen")"
stop_chat
echo "  it serves SSH"
