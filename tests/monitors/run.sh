#!/usr/bin/env bash
# Lets real monitors page a real chat, by the recipes of docs/WEBHOOKS.md with only the URL changed.
# Usage: run.sh PROGRAMS PACKAGES, the folders with `chat` and with the unpacked monitors.
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() { echo "failed: $*" >&2; exit 1; }

[[ $$ = 1 && $(ip -brief link) != *$'\n'* ]] || fail "run this by ./test monitors"
ip link set lo up

# All files vanish with the namespace. /tmp is replaced too, because Netdata's sockets have fixed names there.
work=/run
packages=$work/packages
mount --no-mtab --types tmpfs tmpfs "$work"
mount --mkdir --bind "$1" "$work/programs"
mount --mkdir --bind "$2" "$packages"
mount --types tmpfs tmpfs /tmp
trap '[ $? = 0 ] || tail --lines=20 "$work"/*.log >&2' EXIT
unset "${!CHAT_@}" "${!XDG_@}"
export HOME=$work PATH=$work/programs:$PATH TMPDIR=/tmp no_proxy=127.0.0.1
libraries=$packages/usr/lib/$(uname -m)-linux-gnu
export LD_LIBRARY_PATH=$libraries

placeholder='https://chat.example.org/hook/app-…'
# Each monitor has to escape this text for JSON.
# shellcheck disable=SC2016
awkward='a "quote", a \ and $5 für'

wait_until() {
  local end=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $end ] || return 1
    sleep 0.3
  done
}

# Prints the text below this heading of the manual, with the present webhook's URL.
section() { sed -n "/^##* $1\$/,/^##/p" docs/WEBHOOKS.md | sed "s|$placeholder|$hook|"; }

# Prints the first block of code below this heading.
recipe() { section "$1" | awk '/^```/ { fences++; next } fences == 1'; }

pages() { chat page list --all --json; }

has_pages() { [ "$(pages | jq --raw-output --slurp --arg app "$app" 'flatten | map(select(.from == $app).state) | join(" ")')" = "$*" ]; }

# expect_pages STATE...: waits until these are all pages of the present app
expect_pages() { wait_until has_pages "$@" || fail "the pages of $app are not \"$*\": $(pages)"; }

messages() { chat tail ops --json | jq --raw-output --arg app "$app" 'select(.from == $app).text'; }

has_text() { [[ $(messages) = *"$1"* ]]; }

expect_text() { wait_until has_text "$1" || fail "no message of $app has \"$1\": $(messages)"; }

check_script() {
  bash -e <(recipe "Page from other monitors") >"$work/curl.log"
  expect_pages resolved
}

chat up --team Acme --ports 9001 --data "$work/chat" &>"$work/chat.log" &
wait_until curl --silent --fail --output /dev/null http://127.0.0.1:8080/ready || fail "the chat does not start"
code=$(chat invitation create --owner 2>/dev/null | grep --only-matching --extended-regexp --max-count=1 '[0-9A-Z]{20}')
{
  printf '{"type":"user_join","ticket":"%s","name":"ann","password":"tea at four"}\n' "$code" | nc -N 127.0.0.1 9001
  chat login 127.0.0.1:9001 --name ann <<<"tea at four"
  chat room create ops
  chat group set oncall ann
} &>"$work/setup.log"

for monitor in icinga netdata zabbix; do
  # shellcheck source=/dev/null
  source "tests/monitors/$monitor.sh"
done
for app in script icinga netdata zabbix; do
  echo "  $app"
  hook=http://127.0.0.1:8080/hook/$(chat app create "$app" --room ops --webhook 2>>"$work/setup.log" | grep --only-matching 'app-\w*')
  folder=$work/$app
  mkdir "$folder"
  "check_$app"
  messages | sed 's/^/    /'
done
