# Starts the parts, the compiler and the test runners.

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")

# Incremental compilation makes a first build a quarter slower, and CI has no second one.
[ -z "${CI:-}" ] || export CARGO_INCREMENTAL=0

# The names of the Rust tests that only `./test slow` runs.
mapfile -t slow_tests < <(grep --invert-match --extended-regexp '^(#|$)' tests/it/slow.txt)

step() { printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

fail() { echo "./test: $*" >&2; exit 1; }

# part NAME ARGUMENT...: runs it in a subshell, so that its variables and its PATH end with it
part() (
  file=tests/parts/$1.sh
  shift
  # shellcheck source=/dev/null
  source "$file"
)

# prepare REQUIREMENT...: installs what stories need, and builds the programs
prepare() {
  need "$@"
  npm_packages
  cargo build --locked --quiet
}

# cargo_tests TARGETS FILTER...: both runners understand parts of names, --skip and --ignored
cargo_tests() {
  local targets
  read -ra targets <<<"$1"
  if is_installed cargo-nextest; then
    cargo nextest run --locked "${targets[@]}" -- "${@:2}"
  else
    cargo test --locked --no-run "${targets[@]}"
    # This runner names each test that has run for a minute, but does not end it.
    cargo test --locked --quiet --no-fail-fast "${targets[@]}" \
      --config 'target."cfg(all())".runner = "timeout --foreground --verbose 20m"' -- --test-threads=6 "${@:2}"
  fi
}

rust_tests() { cargo_tests "--lib --test it" "$@"; }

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

fault_tests() { cargo test --locked --quiet --test faults -- "$@"; }
