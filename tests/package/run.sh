#!/usr/bin/env bash
# Installs the Debian package on three clean machines and uses it as their administrator would. `./test package` builds
# the package and runs this script as root.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=tests/package/machine.sh
source tests/package/machine.sh
# shellcheck source=tests/package/team.sh
source tests/package/team.sh
# shellcheck source=tests/package/upgrades.sh
source tests/package/upgrades.sh

# The highest allowed exposure score of a unit in `systemd-analyze security`, whose scale is 0 (safe) to 10.
exposure_max=2.0

step() { printf '  %s\n' "$*"; }

fail() {
  echo "failed: $*" >&2
  on "${logged_machine:-1}" journalctl --no-pager --lines 40 --unit chat-node --unit chat-web >&2 || true
  exit 1
}

# Usage: expect MACHINE TEXT COMMAND... Runs COMMAND on MACHINE, and checks that its output contains TEXT.
expect() {
  local output
  output=$(on "$1" "${@:3}" 2>&1) || fail "$* ended with $?: $output"
  grep --quiet --fixed-strings -- "$2" <<<"$output" || fail "no \"$2\" from ${*:3}: $output"
}

install_on() {
  cp target/package/chat_*.deb "$machines/$1/root/chat.deb"
  on "$1" apt-get install --yes --no-install-recommends /root/chat.deb >"$machines/apt.log" 2>&1 ||
    fail "no installation: $(cat "$machines/apt.log")"
}

# Lists the files, users and groups of machine 1, to find leftovers of a removed package. Skips the records of apt and
# dpkg.
files_and_users() {
  on 1 find / -xdev \( -path /proc -o -path /tmp -o -path /var/tmp -o -path /var/cache -o -path /var/log -o -path /var/lib/apt \
    -o -path /var/lib/dpkg -o -path /var/lib/systemd -o -path /root \) -prune -o -print | sort
  on 1 find /dev/shm /run/systemd/system
  on 1 getent passwd
  on 1 getent group
}

check_files() {
  step "links, user, man pages and units"
  local program
  for program in chat-node chat-web chat-tui; do
    expect 1 "$program" "$program" --version
    [ "$(on 1 readlink /usr/bin/$program)" = chat ] || fail "$program is no link to chat"
  done
  [ "$(on 1 stat -c %s /usr/bin/chat)" -lt $program_bytes_max ] || fail "the program is too large"
  expect 1 /var/lib/chat getent passwd chat
  [ "$(on 1 id -u chat)" -lt 1000 ] || fail "chat is no system user"
  [ "$(on 1 stat -c '%U %a' /etc/chat/secret /var/lib/chat | xargs)" = "chat 600 chat 700" ] || fail "rights"
  expect 1 "root:chat 640" stat -c '%U:%G %a' /etc/chat/config.toml
  on 1 cmp /usr/share/chat/config.toml /etc/chat/config.toml || fail "the settings are not the template"
  on 1 test -s /usr/share/man/man1/chat-node.1.gz || fail "no man page"
  on 1 bash -n /usr/share/bash-completion/completions/chat || fail "no completions"
  expect 1 "is good" chat-node --check-config --config /etc/chat/config.toml
  for program in chat-node chat-web; do
    on 1 systemd-analyze verify --man=no $program.service || fail "systemd-analyze verify"
    local exposure
    exposure=$(on 1 systemd-analyze security --offline=true $program.service | sed -n 's/.*exposure level.*: \([0-9.]*\) .*/\1/p')
    awk "BEGIN { exit !($exposure <= $exposure_max) }" || fail "$program has the exposure $exposure"
    step "$program: exposure $exposure"
  done
}

check_first_machine() {
  step "the first machine: services, messages, people"
  on 1 systemctl --quiet enable --now chat-node chat-web || fail "the services do not start"
  expect 1 "server1 at 127.0.0.1:9001" systemctl status chat-node
  on 1 chat send --name root --room lobby "written to the node"
  expect 1 "written to the node" chat tail --name root --room lobby
  expect 1 "written to the node" chat tail --name root --room lobby --node http://127.0.0.1:8080
  expect 1 "server1" chat status
  on 1 chat invitation create &>/dev/null || fail "root cannot invite anybody"
  expect 1 "with the cluster's secret" chat backup /root/backup
  expect 1 "run sudo /usr/bin/chat" sh -c 'runuser -u nobody -- chat invitation create || true'
}

check_reload_and_ports() {
  step "reload, and a port below 1024"
  local node
  node=$(on 1 systemctl show --property MainPID chat-node)
  on 1 systemctl reload chat-node chat-web || fail "no reload"
  [ "$(on 1 systemctl show --property MainPID chat-node)" = "$node" ] || fail "SIGHUP has ended the node"
  on 1 sed -i 's/^#listen = "0.0.0.0:8080"/listen = "127.0.0.1:80"/' /etc/chat/config.toml
  on 1 systemctl restart chat-web || fail "the bridge cannot listen on port 80"
  expect 1 "written to the node" chat tail --name root --room lobby --node http://127.0.0.1:80
}

# Checks that no message sent during an upgrade is lost. Reinstalling the same version stands in for the upgrade.
check_upgrade() {
  step "an upgrade while somebody writes"
  local node number sent=0 kept
  node=$(on 1 systemctl show --property MainPID chat-node)
  on 1 apt-get install --quiet --quiet --yes --reinstall /root/chat.deb >"$machines/apt.log" 2>&1 &
  local upgrade=$!
  for number in {1..400}; do
    if on 1 chat send --name root --room upgrade "message $number" 2>/dev/null; then sent=$((sent + 1)); fi
    kill -0 $upgrade 2>/dev/null || break
  done
  wait $upgrade || fail "no upgrade: $(cat "$machines/apt.log")"
  [ "$(on 1 systemctl show --property MainPID chat-node)" != "$node" ] || fail "the old node still runs"
  grep --quiet "no other node is up" "$machines/apt.log" || fail "the upgrade does not say that the node is alone"
  expect 1 'listen = "127.0.0.1:80"' cat /etc/chat/config.toml
  kept=$(on 1 chat tail --name root --room upgrade --lines 1000 | grep --count "message ")
  step "$kept messages are there, $sent of $number calls reported success"
  [ "$kept" -ge "$sent" ] || fail "messages are lost"
}

check_policy() {
  step "an upgrade while policy-rc.d forbids restarts"
  local node policy=$machines/1/usr/sbin/policy-rc.d
  node=$(on 1 systemctl show --property MainPID chat-node)
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
  # An installation protects settings that all users can read.
  on 1 chmod 644 /etc/chat/config.toml
  expect 1 "returned 101" apt-get install --quiet --quiet --yes --reinstall /root/chat.deb
  rm "$policy"
  [ "$(on 1 systemctl show --property MainPID chat-node)" = "$node" ] || fail "the node was restarted"
  expect 1 "root:chat 640" stat -c '%U:%G %a' /etc/chat/config.toml
}

check_reinstallation() {
  step "remove, and install again"
  on 1 apt-get remove --quiet --quiet --yes chat >/dev/null
  if on 1 systemctl --quiet is-active chat-node chat-web; then fail "a service still runs"; fi
  install_on 1
  [ "$(on 1 systemctl is-enabled chat-node chat-web | xargs)" = "enabled enabled" ] || fail "a service is disabled"
  expect 1 "written to the node" chat tail --name root --room lobby --node http://127.0.0.1:80
}

check_nightly_backup() {
  step "a new installation makes nightly backups"
  # `alarm-minute` shortens the minute before the first backup to two seconds.
  on 1 sed -i 's/^backup-dir = .*/&\nalarm-minute = "2000"/' /etc/chat/config.toml
  on 1 systemctl restart chat-node || fail "the node does not start with alarm-minute"
  wait_until on 1 sh -c 'test -s /var/backups/chat/chat-server1-*.backup' || fail "no backup"
  on 1 sed -i '/^alarm-minute/d' /etc/chat/config.toml
  on 1 systemctl restart chat-node || fail "the node does not start again"
}

# Adds the new machine $1 to the chat of machine 1.
add_machine() {
  step "machine $1: one line adds it"
  start_machine "$1"
  install_on "$1"
  on 1 chat machine export | expect "$1" "has caught up" chat machine add -
  [ "$(on "$1" systemctl is-enabled chat-node chat-web | xargs)" = "enabled enabled" ] || fail "a service is disabled"
  expect "$1" server1 timeout 30 chat status --wait
  expect "$1" "written to the node" chat tail --name "root$1" --room lobby
}

check_upgrade_with_lost_node() {
  step "an upgrade while another machine is down"
  destroy_machine 3
  wait_until on 2 sh -c 'chat status | grep "server3.*down"' || fail "the lost node is not noticed"
  expect 2 "the node server3 is down" apt-get install --quiet --quiet --yes --reinstall /root/chat.deb
}

check_restore() {
  step "all machines are destroyed; one backup"
  expect 2 "does not reach server3" sh -c '! chat backup /root/incomplete'
  on 2 chat machine forget server3 --yes >/dev/null
  on 2 chat backup /root/backup >/dev/null
  mv "$machines/2/root/backup" "$machines/backup"
  local secret
  secret=$(on 1 cat /etc/chat/secret)
  destroy_machine 1
  destroy_machine 2
  start_machine 1
  install_on 1
  mv "$machines/backup" "$machines/1/root/backup"
  on 1 sed -i 's|^data = .*|data = "/var/lib/chat/elsewhere"|' /etc/chat/config.toml
  expect 1 "/var/lib/chat/elsewhere" chat restore /root/backup
  [ "$(on 1 cat /etc/chat/secret)" = "$secret" ] || fail "the secret is not restored"
  on 1 systemctl --quiet enable --now chat-node chat-web || fail "the restored machine does not start"
  expect 1 "node is running" sh -c 'chat restore /root/backup || true'
  expect 1 "written to the node" chat tail --name restorer --room lobby
  add_machine 2
}

# Debian's own `rpm` stands in for a Fedora machine. It knows no installed package, so it cannot check dependencies.
check_rpm() {
  step "the RPM package"
  start_machine 3
  cp target/package/chat-*.rpm "$machines/3/root/chat.rpm"
  on 3 rpm --install --nodeps --force-debian /root/chat.rpm || fail "rpm does not install the package"
  on 3 systemctl --quiet enable --now chat-node chat-web || fail "the services of the RPM package do not start"
  expect 3 "root:chat 640" stat -c '%U:%G %a' /etc/chat/config.toml
  on 3 chat send --name root --room lobby "before the upgrade"
  expect 3 "no other node is up" rpm --upgrade --force --nodeps --force-debian /root/chat.rpm
  expect 3 "before the upgrade" chat tail --name root --room lobby
  on 3 rpm --erase --force-debian chat || fail "rpm does not remove the package"
  on 3 test ! -L /usr/bin/chat-node -a -s /var/lib/chat/data/log.sqlite3 || fail "rpm removes too much or too little"
  on 3 test ! -L /etc/systemd/system/multi-user.target.wants/chat-node.service || fail "rpm leaves a service enabled"
  destroy_machine 3
}

# Debian's ppp package installs another program named `chat`, as /usr/sbin/chat. A dummy package stands in for ppp.
check_other_chat() {
  step "another program named chat"
  local folder=$machines/1/root/modem
  mkdir -p "$folder/DEBIAN" "$folder/usr/sbin"
  printf '%s\n' "Package: modem" "Version: 1" "Architecture: all" "Maintainer: nobody" "Description: a test" \
    >"$folder/DEBIAN/control"
  cp /bin/true "$folder/usr/sbin/chat"
  on 1 dpkg-deb --build /root/modem /root/modem.deb >/dev/null
  expect 1 "type /usr/bin/chat" dpkg --install /root/modem.deb
  expect 1 "alias chat='/usr/bin/chat'" bash -lc "alias chat"
  on 1 dpkg --purge modem >/dev/null
}

check_removal() {
  step "remove and purge"
  on 1 apt-get remove --quiet --quiet --yes chat >/dev/null
  on 1 test -s /var/lib/chat/elsewhere/log.sqlite3 || fail "removing the package removes messages"
  on 1 test ! -e /usr/bin/chat-node || fail "programs are left"
  on 1 test -s /etc/chat/config.toml || fail "removing the package removes the settings"
  purge
}

# Purges the package from machine 1, and checks that nothing is left but nightly backups.
purge() {
  on 1 apt-get purge --quiet --quiet --yes chat >"$machines/apt.log" 2>&1 || fail "no purge: $(cat "$machines/apt.log")"
  on 1 sh -c 'if rm /var/backups/chat/chat-*.backup* 2>/dev/null; then rmdir /var/backups/chat; fi'
  files_and_users >"$machines/after"
  diff "$machines/before" "$machines/after" || fail "purging leaves something"
}

trap remove_machines EXIT
make_system
make_network
start_machine 1
files_and_users >"$machines/before"
step "installing"
install_on 1
check_files
check_first_machine
check_reload_and_ports
check_upgrade
check_policy
check_reinstallation
check_nightly_backup
add_machine 2
add_machine 3
check_upgrade_with_lost_node
check_restore
check_other_chat
check_removal
check_debian_upgrades
check_team
check_rpm
check_rpm_upgrades
