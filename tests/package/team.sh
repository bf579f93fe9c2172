# shellcheck shell=bash
# A part of `run.sh`: a team begins on machine 3 by settings alone, and uses SSH and IRC within the services' restrictions.

password="tea at four"

# Runs a client of this host in the network of machine 3.
beside_machine() { ip netns exec chat-package-3 "$@"; }

terminal() { beside_machine tmux -f /dev/null -S "$machines/3/root/tmux" "$@"; }

terminal_has() { terminal capture-pane -p | grep --quiet --fixed-strings -- "$1"; }

terminal_shows() { wait_until terminal_has "$1" || fail "no \"$1\" over SSH: $(terminal capture-pane -p)"; }

# Usage: converse PORT TEXT LINE... Sends the lines to a port of machine 3, and checks that the answer contains TEXT.
converse() {
  local answer
  answer=$(printf '%s\r\n' "${@:3}" | beside_machine nc -w 3 127.0.0.1 "$1")
  grep --quiet --fixed-strings -- "$2" <<<"$answer" || fail "no \"$2\" from port $1: $answer"
}

check_team() {
  step "a team by settings: invite-only, and the owner's link"
  local logged_machine=3
  start_machine 3
  install_on 3
  on 3 sed -i -E 's/^#(team|ssh|irc) = /\1 = /' /etc/chat/config.toml
  on 3 systemctl --quiet enable --now chat-node chat-web || fail "the services of a team do not start"
  expect 3 "invite-only" sh -c '! chat send --name stranger --room lobby "let me in"'
  expect 3 "becomes the owner" chat invitation create --owner
  local code
  code=$(on 3 chat invitation create --owner 2>/dev/null | grep --only-matching --extended-regexp '[0-9A-Z]{20}')
  converse 9001 '"rank":"owner"' "{\"type\":\"user_join\",\"ticket\":\"$code\",\"name\":\"alice\",\"password\":\"$password\"}"
  check_ssh
  check_irc
  check_missing_volume
  destroy_machine 3
}

check_missing_volume() {
  step "the service begins no new chat in an empty data folder, and a piped backup restores it"
  on 3 chat backup --stdout >"$machines/backup"
  on 3 systemctl stop chat-node
  on 3 rm -r /var/lib/chat/data
  on 3 systemctl start chat-node || fail "the node does not start with an empty folder"
  expect 3 "is empty, but" sh -c 'chat doctor || true'
  on 3 systemctl stop chat-web chat-node
  on 3 chat restore --stdin --replace <"$machines/backup" >/dev/null
  on 3 systemctl start chat-node chat-web
  expect 3 alice chat user list
}

check_ssh() {
  step "the service serves SSH"
  local key=$machines/3/root/key
  ssh-keygen -q -t ed25519 -N "" -f "$key"
  local ssh=(ssh -F /dev/null -i "$key" -o IdentitiesOnly=yes -o StrictHostKeyChecking=accept-new
    -o UserKnownHostsFile="$key.hosts" -p 2222 alice@127.0.0.1)
  terminal new-session -d -x 100 -y 30 "${ssh[*]@Q}; sleep 30"
  terminal_shows "password"
  terminal send-keys -l "$password"
  terminal send-keys Enter
  terminal_shows "SHA256:"
  terminal send-keys y
  terminal_shows "remembered"
  beside_machine "${ssh[@]}" -n send lobby "written over SSH" || fail "ssh cannot send"
  terminal_shows "written over SSH"
  terminal kill-server
}

check_irc() {
  step "the service serves IRC"
  converse 6667 " 464 " "NICK stranger" "USER stranger 0 * :stranger"
  converse 6667 "written over SSH" "CAP REQ :draft/chathistory" "PASS :$password" "NICK alice" "USER alice 0 * :alice" "CAP END" \
    "JOIN #lobby" "CHATHISTORY LATEST #lobby * 5" "QUIT"
}
