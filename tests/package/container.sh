#!/usr/bin/env bash
# Runs the container image by itself, and with the settings of packaging/compose.yaml. `./test containers` runs it as root.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=tests/package/machine.sh
source tests/package/machine.sh
work=$machines/container
# shellcheck source=tests/package/image.sh
source tests/package/image.sh

service=$(docker-compose --file packaging/compose.yaml config --format json | jq .services.chat)
mapfile -t health_check < <(jq -r '.healthcheck.test[1:][]' <<<"$service")

# serve VOLUME OVERRIDES
serve() {
  start_container chat "$1" "" "$2"
  wait_until in_container chat "${health_check[@]}" || fail "the container is not healthy"
}

trap kill_containers EXIT
build_image

serve trial '{"Env": ["CHAT_OPEN=true"]}'
in_container chat chat send --name first --room lobby --file /usr/share/zoneinfo/UTC "kept in the volume"
in_container chat chat invitation create &>/dev/null || fail "nobody can be invited"
stop_container chat

serve trial '{"Env": ["CHAT_OPEN=true"]}'
in_container chat chat tail --name second --room lobby --node http://127.0.0.1:8080 | grep "kept in the volume" >/dev/null ||
  fail "a new container does not have the message"
in_container chat chat export --all /data/team.zip >/dev/null
stop_container chat
echo "  it keeps its messages in the volume, and stops cleanly as process 1"

serve team "$(jq '{User: "54321:0", Env: [.environment | to_entries[] | "\(.key)=\(.value)"]}' <<<"$service")"
rejects_strangers chat || fail "a stranger gets in"
become_owner chat
install -m 644 "$work/trial.volume/team.zip" "$work/team.volume/"
in_container chat chat import slack /data/team.zip | grep "messages: 1 new" >/dev/null || fail "the import fails"
in_container chat chat group rotate oncall ann --zone Europe/Berlin &>/dev/null || fail "the image knows no time zone"
in_container chat chat backup --stdout >"$work/backup"
stop_container chat
echo "  with the Compose file's settings and any user id, it is invite-only, gets an owner, imports, rotates and backs up"

start_container chat emptied "" '{"Env": ["CHAT_TEAM=Acme", "CHAT_EXPECT_DATA=true"]}'
says_data_is_missing() { { in_container chat chat doctor || true; } | grep "is empty, but expect-data" >/dev/null; }
wait_until says_data_is_missing || fail "an empty volume begins a new chat"
in_container chat chat restore --stdin --replace <"$work/backup" >/dev/null
stop_container chat
serve emptied '{"Env": ["CHAT_TEAM=Acme", "CHAT_EXPECT_DATA=true"]}'
in_container chat chat user list | grep "ann.*owner" >/dev/null || fail "the restored chat does not know its owner"
stop_container chat
! grep "different secret" "$work/chat.log" || fail "the restored chat has another secret"
echo "  with an empty volume it waits, and a backup on standard input restores it"
