# shellcheck shell=bash
# Runs the container image without a container engine: as process 1 in its own namespaces, with a read-only root.
# The calling script sets $work, a folder of its own.

declare -A supervisors
password="tea at four"

image() { buildah --root "$work/images" --runroot "$work/run" --storage-driver vfs "$@"; }

fail() {
  echo "failed: $*" >&2
  tail --lines 30 "$work"/*.log >&2
  exit 1
}

# Sets $root to the image's files, and $settings to its configuration.
build_image() {
  rm -rf "$work"
  mkdir -p "$work"
  image build --quiet --tag chat --file Containerfile target/package >/dev/null
  root=$(image mount "$(image from --pull-never chat)")
  settings=$(image inspect --type image chat | jq .OCIv1.config)
  mkdir -p "$root/proc" "$root/dev"
}

# start_container NAME VOLUME NETWORK OVERRIDES. NETWORK is a namespace, or empty for none. OVERRIDES is JSON with any of
# the image's `User`, `Env` and `Cmd`.
start_container() {
  local volume=$work/$2.volume network=(unshare --net) inside command
  [ -z "$3" ] || network=(ip netns exec "$3")
  # The first start fills the volume from the image, as Docker does.
  [ -e "$volume" ] || cp -a "$root/data" "$volume"
  jq -r --argjson own "$4" --arg chroot "$(command -v chroot)" --arg root "$root" \
    '"env", "-i", .Env[], $own.Env[]?, $chroot, "--userspec=\($own.User // .User)", $root' <<<"$settings" >"$work/$1.command"
  mapfile -t inside <"$work/$1.command"
  mapfile -t command < <(jq -r --argjson own "$4" '.Entrypoint[], ($own.Cmd // .Cmd)[]' <<<"$settings")
  # shellcheck disable=SC2016
  "${network[@]}" unshare --mount --uts --pid --kill-child sh -ec '
    ip link set lo up
    hostname "$3"
    mount --bind -o ro "$1" "$1"
    mount -t proc proc "$1/proc"
    mount --rbind /dev "$1/dev"
    mount -t tmpfs shm "$1/dev/shm"
    mount --bind "$2" "$1/data"
    shift 3
    exec "$@"' sh "$root" "$volume" "$2" "${inside[@]}" "${command[@]}" >>"$work/$1.log" 2>&1 &
  supervisors[$1]=$!
}

# in_container NAME COMMAND...
in_container() {
  local inside
  mapfile -t inside <"$work/$1.command"
  nsenter --mount --net --uts --pid --target "$(pgrep --parent "${supervisors[$1]}")" "${inside[@]}" "${@:2}"
}

stop_container() {
  kill -TERM "$(pgrep --parent "${supervisors[$1]}")"
  wait "${supervisors[$1]}" || fail "process 1 of $1 ended with $?"
  unset "supervisors[$1]"
}

kill_containers() {
  local supervisor
  for supervisor in "${supervisors[@]}"; do pkill -KILL --parent "$supervisor" || true; done
}

# become_owner CONTAINER: ann uses the owner's link
become_owner() {
  local code
  code=$(in_container "$1" chat invitation create --owner 2>&1 | sed -n 's/.*#code=\([0-9A-Z]*\).*/\1/p')
  jq -nc --arg code "$code" --arg password "$password" '{type: "user_join", ticket: $code, name: "ann", $password}' |
    nsenter --net --target "${supervisors[$1]}" nc -w 3 127.0.0.1 9001 | grep '"rank":"owner"' >/dev/null || fail "ann is no owner"
}

rejects_strangers() {
  local answer
  answer=$(! in_container "$1" chat send --name stranger --room lobby "let me in" 2>&1) && [[ $answer == *invite-only* ]]
}
