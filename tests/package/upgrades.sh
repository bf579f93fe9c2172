# shellcheck shell=bash
# A part of `run.sh`: an upgrade from each earlier release asks nothing, and keeps the settings. One can go back only
# to the previous release.
#
# An earlier package is made here from that release's scripts, units and settings in git. It has today's program,
# because building each earlier one would take hours.

# Each release that had a package, as VERSION:COMMIT.
releases=(0.2.0:c1fc695 0.3.0:d7f6e0a 0.4.0:2d137d5 0.5.0:65b78a2 0.6.0:b8bf983 0.7.0:9c48b49)
previous=${releases[-1]%:*}

settings=/etc/chat/config.toml

# Runs on machine 1, which must be clean.
check_debian_upgrades() {
  local release
  for release in "${releases[@]}"; do
    make_earlier_deb "${release%:*}" "${release#*:}"
    check_debian_upgrade "${release%:*}"
  done
  check_unedited_settings
  check_interrupted_upgrade
  check_going_back
  check_linked_settings
  check_linked_folder
  check_deleted_settings
}

check_debian_upgrade() {
  step "an upgrade from $1 with edited settings, a second one, and a purge"
  install_deb "chat-$1"
  start_with_edited_settings 1
  local node
  node=$(on 1 systemctl show --property MainPID chat-node)
  install_keeps_settings chat
  [ "$(on 1 systemctl show --property MainPID chat-node)" != "$node" ] || fail "the old node still runs"
  check_upgraded_machine 1
  install_keeps_settings chat --reinstall
  on 1 apt-get remove --quiet --quiet --yes chat >/dev/null
  install_keeps_settings chat
  check_upgraded_machine 1
  purge
}

check_unedited_settings() {
  step "an upgrade with unedited settings"
  install_deb chat-0.2.0
  install_keeps_settings chat
  expect 1 "is good" chat-node --check-config --config $settings
  purge
}

check_interrupted_upgrade() {
  step "an upgrade after an earlier one has stopped at its question"
  install_deb chat-0.5.0
  start_with_edited_settings 1
  expect 1 "conffile prompt" sh -c '! dpkg --install /root/chat-0.6.0.deb' </dev/null
  install_keeps_settings chat
  check_upgraded_machine 1
  purge
}

check_going_back() {
  local first
  for first in "chat-$previous" chat; do
    step "going back to $previous on a machine that began with $first"
    install_deb "$first"
    start_with_edited_settings 1
    install_keeps_settings chat
    install_keeps_settings "chat-$previous" --allow-downgrades
    check_upgraded_machine 1
    install_keeps_settings chat
    check_upgraded_machine 1
    purge
  done
}

check_linked_settings() {
  step "the settings are a link, also to a missing file"
  install_deb chat-0.6.0
  on 1 sh -c "mv $settings /srv/config.toml && ln -s /srv/config.toml $settings"
  install_keeps_settings chat
  on 1 rm /srv/config.toml
  install_deb chat --reinstall
  expect 1 /srv/config.toml readlink $settings
  on 1 test ! -e /srv/config.toml || fail "the upgrade writes through the link"
  purge
}

check_linked_folder() {
  step "/etc/chat is a link"
  local first
  for first in chat-0.6.0 chat; do
    install_deb $first
    on 1 sh -c 'mv /etc/chat /srv/chat && ln -s /srv/chat /etc/chat'
    install_keeps_settings chat --reinstall
    on 1 apt-get remove --quiet --quiet --yes chat >/dev/null
    expect 1 /srv/chat readlink /etc/chat
    on 1 apt-get purge --quiet --quiet --yes chat >/dev/null || fail "no purge"
    on 1 rm -f /etc/chat
    on 1 rmdir /srv/chat || fail "purging leaves something"
  done
}

check_deleted_settings() {
  step "an upgrade replaces deleted settings, and says so"
  install_deb chat-0.6.0
  on 1 rm $settings
  expect 1 "created $settings" apt-get install --quiet --quiet --yes /root/chat.deb </dev/null
  expect 1 "root:chat 640" stat -c '%U:%G %a' $settings
  purge
}

check_rpm_upgrades() {
  local release before logged_machine=3
  for release in "${releases[@]}"; do
    step "an upgrade of the RPM package from ${release%:*} with edited settings"
    start_machine 3
    make_earlier_rpm "${release%:*}" "${release#*:}"
    on 3 rpm --install --nodeps --force-debian /root/earlier.rpm || fail "rpm does not install the earlier package"
    start_with_edited_settings 3
    before=$(on 3 cksum $settings)
    cp target/package/chat-*.rpm "$machines/3/root/chat.rpm"
    expect 3 "no other node is up" rpm --upgrade --nodeps --force-debian /root/chat.rpm </dev/null
    expect 3 "$before" cksum $settings
    check_upgraded_machine 3
    destroy_machine 3
  done
}

# Moves the data folder of machine $1, so that its node finds the message only while the edit lasts.
start_with_edited_settings() {
  on "$1" sed -i 's|^data = .*|data = "/var/lib/chat/elsewhere"|' $settings
  on "$1" systemctl --quiet enable --now chat-node chat-web || fail "the services do not start"
  # Root may still have a sign-in for a purged chat.
  on "$1" rm -rf /root/.config/chat /root/.local/share/chat /root/.local/state/chat
  on "$1" chat send --name root --room lobby "before the upgrade"
}

check_upgraded_machine() {
  expect "$1" "root:chat 640" stat -c '%U:%G %a' $settings
  expect "$1" "before the upgrade" chat tail --name root --room lobby --node http://127.0.0.1:8080
}

# Usage: install_deb NAME OPTION... Installs /root/NAME.deb on machine 1. Without input, a question is a failure.
install_deb() {
  on 1 apt-get install --yes --no-install-recommends "${@:2}" "/root/$1.deb" </dev/null >"$machines/apt.log" 2>&1 ||
    fail "no installation of $1: $(cat "$machines/apt.log")"
}

# Usage: install_keeps_settings NAME OPTION...
install_keeps_settings() {
  local before
  before=$(on 1 cksum $settings)
  install_deb "$@"
  expect 1 "$before" cksum $settings
}

# Usage: make_earlier_files FOLDER COMMIT TEMPLATE. Writes the files that both kinds of package have to FOLDER/files,
# with the settings at the path TEMPLATE. The scripts are then in FOLDER/packaging.
make_earlier_files() {
  mkdir "$1"
  git archive "$2" packaging | tar --extract --directory "$1"
  install -D target/package/chat "$1/files/usr/bin/chat"
  install -D -m 644 "$1/packaging/config.toml" "$1/files/$3"
  install -D -m 644 "$1/packaging/profile.sh" "$1/files/etc/profile.d/chat.sh"
  install -D -m 644 -t "$1/files/usr/lib/systemd/system" "$1"/packaging/*.service
}

# Usage: make_earlier_deb VERSION COMMIT. Writes /root/chat-VERSION.deb on machine 1.
make_earlier_deb() {
  local folder=$machines/1/root/earlier template program
  template=$(git show "$2:Cargo.toml" | sed -n 's|^ *\["packaging/config.toml", "\([^"]*\)".*|\1|p')
  make_earlier_files "$folder" "$2" "$template"
  for program in chat-node chat-web chat-tui; do ln -s chat "$folder/files/usr/bin/$program"; done
  install -D -t "$folder/files/DEBIAN" "$folder"/packaging/scripts/*
  cp "$folder/packaging/triggers" "$folder/files/DEBIAN"
  find "$folder/files/etc" -type f -printf '/etc/%P\n' >"$folder/files/DEBIAN/conffiles"
  printf '%s\n' "Package: chat" "Version: $1-1" "Architecture: $(dpkg --print-architecture)" "Maintainer: nobody" \
    "Description: a test" >"$folder/files/DEBIAN/control"
  dpkg-deb -Znone --build "$folder/files" "$machines/1/root/chat-$1.deb" >/dev/null
  rm -r "$folder"
}

# Usage: make_earlier_rpm VERSION COMMIT. Writes /root/earlier.rpm on machine 3.
make_earlier_rpm() {
  make_earlier_files "$machines/3/root/earlier" "$2" $settings
  cat >"$machines/3/root/earlier/chat.spec" <<END
Name: chat
Version: $1
Release: 1
Summary: a test
License: none
AutoReqProv: no
%define _binary_payload w0.gzdio
%define _build_id_links none
%define _rpmdir /root
%define _rpmfilename earlier.rpm
%description
%post -f /root/earlier/packaging/scripts/postinst
%preun -f /root/earlier/packaging/scripts/prerm
%postun -f /root/earlier/packaging/scripts/postrm
%files
/usr/bin/chat
/usr/lib/systemd/system/*
%config(noreplace) $settings
%config(noreplace) /etc/profile.d/chat.sh
END
  expect 3 "Wrote: /root/earlier.rpm" rpmbuild -bb --buildroot /root/earlier/files /root/earlier/chat.spec
}
