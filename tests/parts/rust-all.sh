# `rust`, `slow`, and the tests with real proxies, Pebble, Alertmanager and NATS, in one queue
need "${rust_programs[@]}" "${server_programs[@]}" nats-server
step "Rust: all tests"
# `./test ntfy` downloads the server for the first of these, and another test starts the second in a pseudo-terminal.
rust_tests_without real_ntfy takes_the_terminal_and_panics "${self_tests[@]}" -- --include-ignored "$@"
