//! Decides how many random cases an expensive test tries.

/// Returns a fifth of `full`, or all of it with `CHAT_THOROUGH=1`, which `./test all` sets.
pub(crate) fn sample_size(full: u32) -> u32 {
    match std::env::var_os("CHAT_THOROUGH") {
        Some(_) => full,
        None => full.div_ceil(5),
    }
}
