# what CI runs: `lints`, `licences`, `web`, `rust-all`, `examples`, `readme`, `e2e`, `browsers`, `clusters` and `comments` (as root)
need_root
export CHAT_THOROUGH=1

# The compiler takes the processor time that the installs and the first checks leave.
in_background build_tests
part format
part licences
need "${drill_programs[@]}" "${browser_programs[@]}"
part web
finish_background "Rust: the build"
part rust-all
part examples

# These checks take the time in which the remaining tests wait. They lock the target folder, so those tests must not call cargo.
build_programs
part readme
find_fault_program
check_rust() {
  part clippy
  part comments
}
in_background check_rust
part e2e
part browsers
part clusters
finish_background "Rust: lints, and the links in comments"
