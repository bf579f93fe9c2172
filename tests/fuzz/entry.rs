//! The program for libFuzzer. `CHAT_FUZZ_TARGET` chooses the target, so that the node is linked only once.

#![no_main]

mod targets;

use std::sync::LazyLock;

static TARGET: LazyLock<targets::Target> = LazyLock::new(|| {
    targets::named(&std::env::var("CHAT_FUZZ_TARGET").expect("CHAT_FUZZ_TARGET names a target"))
});

libfuzzer_sys::fuzz_target!(|input: &[u8]| TARGET(input));
