# Starts the parts, the compiler and the test runners.

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")

# Incremental compilation makes a first build a quarter slower, and CI has no second one.
[ -z "${CI:-}" ] || export CARGO_INCREMENTAL=0

listed_tests() { grep --invert-match --extended-regexp '^(#|$)' "$1"; }
mapfile -t slow_tests < <(listed_tests tests/slow.txt)
mapfile -t self_tests < <(listed_tests tests/self-tests.txt)

step() { printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

fail() { echo "./test: $*" >&2; exit 1; }

# part NAME ARGUMENT...: runs it in a subshell, so that its variables and its PATH end with it
part() (
  file=tests/parts/$1.sh
  shift
  # shellcheck source=/dev/null
  source "$file"
)

# in_background COMMAND...: runs it with only the processor time that nothing else wants, until `finish_background`
in_background() {
  background_log=$(mktemp)
  # With job control, the command gets its own process group, which Ctrl+C and failures then stop as a whole.
  set -m
  { chrt --idle --pid 0 "$BASHPID"; "$@"; } </dev/null &>"$background_log" &
  background_job=$!
  set +m
  trap 'kill -- "-$background_job" 2>/dev/null || true; rm "$background_log"' EXIT
  trap 'exit 130' INT TERM
}

# finish_background TITLE: waits for the command, and shows its output from the start
finish_background() {
  step "$1"
  tail --lines=+1 --follow --pid="$background_job" "$background_log"
  wait "$background_job"
  trap - EXIT
  rm "$background_log"
}

build_tests() { cargo test --locked --no-run --lib --test it --test faults; }

# Calls cargo only once, also for the parts that this one starts.
build_programs() {
  [ -n "${has_built_programs:-}" ] || cargo build --locked --quiet
  has_built_programs=1
}

# prepare REQUIREMENT...: installs what stories need, and builds the programs
prepare() {
  need "$@"
  npm_packages
  build_programs
}

# cargo_tests TARGETS FILTER...: both runners understand parts of names, --skip, --ignored and --include-ignored
cargo_tests() {
  local targets
  read -ra targets <<<"$1"
  if is_installed cargo-nextest; then
    cargo nextest run --locked "${targets[@]}" -- "${@:2}"
  else
    cargo test --locked --no-run "${targets[@]}"
    # This runner names each test that has run for a minute, but does not end it.
    cargo test --locked --quiet --no-fail-fast "${targets[@]}" \
      --config 'target."cfg(all())".runner = "timeout --foreground --verbose 40m"' -- --test-threads=6 "${@:2}"
  fi
}

rust_tests() { cargo_tests "--lib --test it" "$@"; }

# rust_tests_without NAME... -- OPTION...
rust_tests_without() {
  local skipped=()
  while [ "$1" != -- ]; do
    skipped+=(--skip "$1")
    shift
  done
  rust_tests "${skipped[@]}" "${@:2}"
}

# The tests that need a server such as nginx.
ignored_tests() { cargo_tests "--test it" --ignored "$@"; }

# stories OPTION...: tests/e2e, with Playwright's options
stories() { npm --prefix web run --silent stories -- "$@"; }

# offline_story NAME: runs this file of tests/e2e/ready-made in a network with only loopback
offline_story() {
  need_root
  export -f stories
  unshare --net --mount bash -c "ip link set lo up && stories --project=ready-made ready-made/$1"
}

# Builds the program of tests/faults, and sets `fault_program` to its path.
find_fault_program() {
  [ -z "${fault_program:-}" ] || return 0
  fault_program=$(cargo test --locked --quiet --no-run --test faults --message-format=json-render-diagnostics |
    jq --raw-output 'select(.target.name == "faults").executable')
}

fault_tests() { "$fault_program" "$@"; }
