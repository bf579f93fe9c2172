//! Forwards keyboard input to `crossterm`, which reads standard input.
//!
//! `crossterm` waits for the end of a paste without a time limit and reports no key until then. While the client
//! runs, `crossterm` therefore reads from a socket, and the terminal's input goes through [`PasteFilter`] first.
//!
//! Standard input must remain that socket until the client ends. If `crossterm`'s thread began to wait while standard
//! input was the terminal, keys that arrive on the socket would not wake it.

use std::io::{self, Read, Write};
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use crossterm::event::EventStream;
use filedescriptor::{FileDescriptor, POLLIN, StdioDescriptor, poll, pollfd};
use tokio_util::sync::CancellationToken;

use self::paste_filter::PasteFilter;

mod paste_filter;

const READ_BYTES: usize = 4096;

/// While another program has the keyboard, the thread leaves it this long to read a key.
const LENT_PAUSE: Duration = Duration::from_millis(20);

/// The original standard input, which a [`Keyboard`] has replaced.
static TERMINAL: Mutex<Option<FileDescriptor>> = Mutex::new(None);

/// While this exists, keyboard input passes through [`PasteFilter`], which ends interrupted pastes, before `crossterm`
/// reads it. Dropping it restores standard input.
#[derive(Debug)]
pub(crate) struct Keyboard {
    closed: CancellationToken,
    stopped: Arc<AtomicBool>,
    is_lent: Arc<AtomicBool>,
}

impl Keyboard {
    /// Makes `crossterm`'s event stream read the filtered input instead of the terminal. Create the stream before this
    /// call, because `crossterm` checks at that moment whether standard input is a terminal.
    ///
    /// # Errors
    /// If the system has no descriptors or threads left.
    pub(crate) fn watch(_: &EventStream) -> io::Result<Keyboard> {
        let (to, watched) = UnixStream::pair()?;
        watched.set_nonblocking(true)?;
        let terminal = redirect_stdin(&watched)?;
        let keyboard = Keyboard {
            closed: CancellationToken::new(),
            stopped: Arc::default(),
            is_lent: Arc::default(),
        };
        let reads = terminal.try_clone().map_err(io::Error::other)?;
        if let Ok(mut original) = TERMINAL.lock() {
            *original = Some(terminal);
        }
        let gone = keyboard.closed.clone();
        let stopped = Arc::clone(&keyboard.stopped);
        let is_lent = Arc::clone(&keyboard.is_lent);
        let pass_on = move || {
            // Ignore the result: with or without an error, no more input can arrive.
            let _ = forward_input(reads, to, &stopped, &is_lent);
            gone.cancel();
        };
        thread::Builder::new()
            .name("keyboard".to_owned())
            .spawn(pass_on)?;
        Ok(keyboard)
    }

    /// Stops reading keys until [`take_again`](Self::take_again).
    pub(crate) fn lend(&self) {
        self.is_lent.store(true, Ordering::SeqCst);
    }

    pub(crate) fn take_again(&self) {
        self.is_lent.store(false, Ordering::SeqCst);
    }

    /// Waits until the terminal has closed.
    pub(crate) async fn closed(&self) {
        self.closed.cancelled().await;
    }
}

impl Drop for Keyboard {
    fn drop(&mut self) {
        self.stopped.store(true, Ordering::SeqCst);
        restore_stdin();
    }
}

/// Redirects standard input back to the terminal. The panic hook calls this function too, perhaps while a thread holds
/// the lock, so the function never waits for the lock.
pub(super) fn restore_stdin() {
    if let Ok(original) = TERMINAL.try_lock()
        && let Some(terminal) = &*original
    {
        let _ = redirect_stdin(terminal);
    }
}

/// Redirects standard input to another source, and returns its previous source.
fn redirect_stdin(to: &impl AsRawFd) -> io::Result<FileDescriptor> {
    FileDescriptor::redirect_stdio(to, StdioDescriptor::Stdin).map_err(io::Error::other)
}

/// Forwards input from the terminal to `crossterm`, until the terminal or the reading end of the socket closes.
fn forward_input(
    mut terminal: FileDescriptor,
    mut to: UnixStream,
    stopped: &AtomicBool,
    is_lent: &AtomicBool,
) -> io::Result<()> {
    let mut pastes = PasteFilter::default();
    let mut bytes = [0; READ_BYTES];
    loop {
        let mut fds = [pollfd {
            fd: terminal.as_raw_fd(),
            events: POLLIN,
            revents: 0,
        }];
        let until = pastes.deadline();
        let wait = until.map(|until| until.saturating_duration_since(Instant::now()));
        let is_ready = match poll(&mut fds, wait) {
            Ok(count) => count > 0,
            Err(filedescriptor::Error::Poll(error)) if is_interrupted(&error) => continue,
            Err(error) => return Err(io::Error::other(error)),
        };
        // The program has ended, so leave the input to the shell.
        if stopped.load(Ordering::SeqCst) {
            return Ok(());
        }
        if is_lent.load(Ordering::SeqCst) {
            #[expect(
                clippy::disallowed_methods,
                reason = "no event says that the other program has read"
            )]
            thread::sleep(LENT_PAUSE);
            continue;
        }
        let now = Instant::now();
        let typed = if is_ready {
            match terminal.read(&mut bytes) {
                Ok(0) => return Ok(()),
                Ok(count) => pastes.filter(&bytes[..count], now),
                Err(error) if is_interrupted(&error) => continue,
                Err(error) => return Err(error),
            }
        } else {
            pastes.end_timed_out(now)
        };
        to.write_all(&typed)?;
    }
}

fn is_interrupted(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::Interrupted
}
