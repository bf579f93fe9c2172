# the parsers, or the named ones of tests/fuzz/seeds, each for $CHAT_FUZZ_SECONDS (600)
tests/fuzz/run "$@"
