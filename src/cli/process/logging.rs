//! The diagnostic log that the programs write to standard error.

use std::io::{self, Write};

use chat_common::output::Stream;
use chat_protocol::text::clean;
use tracing_subscriber::EnvFilter;

/// Sends the diagnostic log to standard error. Each entry is one line without control characters.
pub(crate) fn start_log(filter: &str) {
    // The operator of `chat up --https` waits for the certificate, and so reads how the order goes.
    let filter = match filter {
        "warn" => "warn,chat_web::acme=info",
        other => other,
    };
    // The library for NATS logs each attempt to connect, and the one for SSH each odd request of a stranger. The programs
    // say what matters themselves. A filter that names a library comes later, and wins.
    let filter =
        EnvFilter::try_new(format!("async_nats=off,russh=off,{filter}")).unwrap_or_default();
    let log = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(false)
        .with_writer(|| CleanStderr);
    // Fails only in a test that runs two programs in one process, where the log is already set up.
    let _ = log.try_init();
}

/// Writes to standard error, without control characters. Log entries contain names and texts from other people, which
/// could otherwise change what the terminal shows.
struct CleanStderr;

impl Write for CleanStderr {
    /// Writes one log entry; the logger passes each entry in a single call. Ignores write errors, because the logger
    /// would report them on standard error, and would panic if standard error is closed.
    fn write(&mut self, entry: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(entry);
        Stream::Stderr.print(&format!("{}\n", clean(text.trim_end(), false)));
        Ok(entry.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
