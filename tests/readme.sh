#!/usr/bin/env bash
# Runs the README's transcripts against a trial, and compares the output. Ann sits in the terminal client.
set -uo pipefail
readme=$PWD/README.md
HOME=$(mktemp -d)
export HOME USER=ann LOGNAME=ann
unset "${!XDG_@}" "${!CHAT_@}"
cd "$HOME" || exit
ip link set lo up

terminal() { tmux -S "$HOME/tmux" "$@"; }
shows() { terminal capture-pane -p | grep -q "$1"; }
has_third_node() { chat status 2>/dev/null | grep -q '^n3 .* up$' && chat status --wait &>/dev/null; }

wait_until() {
  for _ in $(seq 300); do
    "$@" && return
    sleep 0.2
  done
  echo "tests/readme.sh: waited in vain for: $*" >&2
  terminal capture-pane -p >&2
  exit 1
}

# answer PROMPT TEXT: types the text once the terminal client shows the prompt
answer() {
  wait_until shows "$1"
  terminal send-keys "$2" Enter
}

approve() {
  answer 'write here' '/join ops'
  answer '👎 (no)' '/react 👍'
}

without_times_and_ids() { sed -E 's/([0-9-]{10} )?[0-9]{2}:[0-9]{2} /TIME /; s/[a-z0-9]+\.ask-\S+/ID/'; }

chat up >trial.log 2>&1 &
trial=$!
# shellcheck disable=SC2046
trap 'terminal kill-server; kill $(jobs -p); wait "$trial"; rm -r "$HOME"' EXIT
wait_until grep -q '/code ' trial.log
terminal new-session -d -x 120 -y 40 'chat tui'
answer '● ann' "$(grep -o '/code .*' trial.log)"
answer 'new password' 'correct horse battery'
answer 'once more' 'correct horse battery'
wait_until shows 'you are owner now'

# shellcheck disable=SC2016
sed -n '/^```console$/,/^```$/p' "$readme" | grep -v '^```' >printed
mapfile -t commands < <(sed -n 's/^\$ //p' printed)
for command in "${commands[@]}"; do
  echo "\$ $command" >>actual
  case $command in
    'chat ask '*)
      approve &
      command="timeout 120 $command"
      ;;
    # A person would not be faster than the replication.
    'kill '*) chat status --wait &>/dev/null ;;
  esac
  eval "$command" >>actual 2>&1
  if [[ $command == 'chat node '* ]]; then wait_until has_third_node; fi
done
# The shell reports the killed job at some later command, and alarms depend on this machine's disk and load.
sed -i '/ Killed /d; /^chat: alarms: /d' actual
[ ${#commands[@]} -gt 0 ] && diff <(without_times_and_ids <printed) <(without_times_and_ids <actual)
