//! A program's process: its log, its signals, its notices and its exit code.

pub(super) mod exit_error;
pub(super) mod how_to_run;
pub(super) mod logging;
pub(super) mod open_files;
pub(super) mod port_check;
pub(super) mod prompt;
pub(super) mod ready_notice;
mod service_notice;
pub(super) mod stop_signal;

/// Returns a number that tells this run of the program from all others, also on other machines.
pub(crate) fn process_id() -> Option<u64> {
    static ID: std::sync::LazyLock<Option<u64>> =
        std::sync::LazyLock::new(|| getrandom::u64().ok());
    *ID
}
