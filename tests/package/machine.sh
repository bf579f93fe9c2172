# shellcheck shell=bash
# Machines for the test of the packages: containers with a clean Debian 12, their own systemd and their own network.

program_bytes_max=$((50 * 1024 * 1024))

# The folder for all files that the test creates. The Debian base image in it is kept for the next run.
machines=$PWD/target/package-test
# The packages that a machine has beside the minimal ones. The image's name changes with this list.
system_packages=apt-utils,ca-certificates,dbus,passwd,rpm,systemd,systemd-sysv
system=$machines/debian-12-$(cksum <<<"$system_packages" | cut -d' ' -f1).tar

# Builds the base image, unless it exists: a minimal Debian 12 with the packages that every server has.
make_system() {
  [ -s "$system" ] && return
  mkdir -p "$machines"
  mmdebstrap --quiet --mode=root --variant=minbase --include="$system_packages" bookworm "$machines/new.tar"
  mv "$machines/new.tar" "$system"
}

# Starts a machine. $1 is its number, 1 to 3, and its IP address is 10.77.0.$1.
start_machine() {
  local folder=$machines/$1
  mkdir -p "$folder"
  if [ ! -e "$folder/usr" ]; then
    tar --extract --file "$system" --directory "$folder"
    echo "server$1" >"$folder/etc/hostname"
  fi
  (
    options=()
    if [ ! -d /run/systemd/system ]; then
      # The host does not run systemd, so this script must create the container's cgroup.
      options=(--register=no --keep-unit)
      for group in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
        if [ -e "$group/cgroup.procs" ]; then
          mkdir -p "$group/chat-package-$1"
          echo $BASHPID >"$group/chat-package-$1/cgroup.procs"
        fi
      done
    fi
    exec systemd-nspawn --quiet "${options[@]}" --directory "$folder" --console=pipe --boot \
      --network-namespace-path="/run/netns/chat-package-$1"
  ) </dev/null >"$machines/$1.log" 2>&1 &
  containers[$1]=$!
  wait_until on "$1" systemctl is-system-running --wait
}

# Runs a command as root on machine $1.
on() {
  local init
  init=$(pgrep --parent "${containers[$1]}") || return
  nsenter --all --target "$init" \
    env -i DEBIAN_FRONTEND=noninteractive HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "${@:2}"
}

wait_until() {
  local tries
  for tries in {1..100}; do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.2
  done
  echo "gave up after $tries tries: $*" >&2
  return 1
}

make_network() {
  remove_network
  ip netns add chat-package-switch
  ip -n chat-package-switch link add name switch up type bridge
  local number
  for number in 1 2 3; do
    ip netns add chat-package-$number
    ip link add name eth0 netns chat-package-$number type veth peer name port$number netns chat-package-switch
    ip -n chat-package-switch link set port$number master switch up
    ip -n chat-package-$number link set lo up
    ip -n chat-package-$number link set eth0 up
    ip -n chat-package-$number address add 10.77.0.$number/24 dev eth0
  done
}

remove_network() {
  local name
  for name in 1 2 3 switch; do
    ip netns delete chat-package-$name 2>/dev/null || true
  done
}

# Kills machine $1 without a shutdown, and deletes its disk.
destroy_machine() {
  local init
  if init=$(pgrep --parent "${containers[$1]}"); then kill -KILL "$init"; fi
  wait "${containers[$1]}" 2>/dev/null || true
  unset "containers[$1]"
  find /sys/fs/cgroup -depth -type d -path "*/chat-package-$1*" -exec rmdir {} + 2>/dev/null || true
  rm -rf "${machines:?}/$1"
}

# Stops the machines and removes everything but the base image.
remove_machines() {
  local number
  for number in "${!containers[@]}"; do destroy_machine "$number"; done
  remove_network
}

containers=()
