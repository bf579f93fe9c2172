//! Prints the answers of a node for the operator.

use chat_protocol::Ts;
use chat_protocol::text::clean;
use jiff::tz::TimeZone;

use crate::cli::process::exit_error::{ExitError, print_output};

pub(crate) fn print_lines(lines: &[String]) -> Result<(), ExitError> {
    print_output(&String::from_iter(
        lines.iter().map(|line| clean(line, false) + "\n"),
    ))
    .map(drop)
}

/// Formats a time in this machine's time zone.
pub(crate) fn local_time(ts: Ts) -> String {
    ts.format(&TimeZone::system(), "%Y-%m-%d %H:%M")
}
