//! Sets up and restores the terminal.
//!
//! Invariant: however the program ends (quit, error, signal, panic), the terminal returns to its earlier state.

use std::io::{self, BufWriter, IsTerminal, Stdout, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

use crossterm::cursor::Show;
use crossterm::event::{
    DisableBracketedPaste, DisableFocusChange, EnableBracketedPaste, EnableFocusChange,
};
use crossterm::execute;
use crossterm::style::Print;
use crossterm::terminal::{
    Clear, ClearType, EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode,
};
use ratatui::Terminal;
use ratatui::backend::Backend;
use rustix::process::getpgrp;
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcgetpgrp, tcsetattr};

use super::aligned_backend::AlignedBackend;
pub use super::escape_sequences::{Speaks, title};
use super::keyboard;

/// The size of the output buffer in bytes.
const WRITE_BYTES: usize = 64 * 1024;

/// Makes the terminal report clicks and the wheel, with decimal coordinates (xterm's modes 1000 and 1006).
/// `EnableMouseCapture` of `crossterm` would also make it report every movement of the mouse.
pub(crate) const MOUSE_ON: &str = "\x1b[?1000h\x1b[?1006h";
pub(crate) const MOUSE_OFF: &str = "\x1b[?1006l\x1b[?1000l";

/// These escape sequences save the window's title at startup and restore it on exit, on terminals that support them.
const TITLE_PUSH: &str = "\x1b[22;2t";
const TITLE_POP: &str = "\x1b[23;2t";

/// These sequences save, set and restore xterm's `metaSendsEscape`. Without it, Alt+1 types `±`.
const META_SAVE: &str = "\x1b[?1036s";
const META_ON: &str = "\x1b[?1036h";
const META_RESTORE: &str = "\x1b[?1036r";

/// Whether the program currently controls the terminal.
static IS_ACTIVE: AtomicBool = AtomicBool::new(false);

/// Errors of the terminal client.
#[derive(Debug, thiserror::Error)]
pub enum TerminalError {
    #[error("this needs a terminal; for scripts there are chat send and chat tail")]
    NotATerminal,
    /// A thread of the program has panicked. The panic hook has already printed the reason.
    #[error("the program has crashed; your unsent messages are saved")]
    Panicked,
    /// Unsent messages, drafts or something else could not be saved for the next start. The text says what, and why.
    #[error("{0}")]
    NotKept(String),
    #[error("the terminal cannot be set up: {0}")]
    Io(#[from] io::Error),
}

/// Returns whether both standard input and standard output are a terminal.
pub fn is_here() -> bool {
    io::stdin().is_terminal() && io::stdout().is_terminal()
}

/// Returns whether the terminal says that it has more than the sixteen basic colours.
pub(crate) fn has_256_colours() -> bool {
    let term = std::env::var("TERM").unwrap_or_default();
    std::env::var("COLORTERM").is_ok_and(|value| value == "truecolor" || value == "24bit")
        || [
            "256color",
            "direct",
            "kitty",
            "ghostty",
            "alacritty",
            "foot",
        ]
        .iter()
        .any(|name| term.contains(name))
}

pub type Screen = Terminal<AlignedBackend<BufWriter<Ours>>>;

/// Standard output while the program controls the terminal. After the terminal is restored, this writer discards all
/// output, so that no part of the screen appears in the shell.
#[derive(Debug)]
pub struct Ours(Stdout);

impl Write for Ours {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if IS_ACTIVE.load(Ordering::SeqCst) {
            self.0.write(bytes)
        } else {
            Ok(bytes.len())
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Restores the terminal when dropped.
#[derive(Debug)]
pub struct Guard(Original);

/// The terminal as the program found it.
#[derive(Debug)]
struct Original {
    /// A copy of standard input, which [`keyboard`] replaces.
    input: OwnedFd,
    mode: Termios,
}

impl Guard {
    /// Sets up the terminal: raw mode, the alternate screen and bracketed paste.
    ///
    /// # Errors
    /// If there is no terminal, or if the setup fails.
    pub fn take(mouse: bool) -> Result<(Guard, Screen), TerminalError> {
        if !is_here() {
            return Err(TerminalError::NotATerminal);
        }
        restore_on_panic();
        let guard = Guard(Original {
            input: io::stdin().as_fd().try_clone_to_owned()?,
            mode: tcgetattr(io::stdin()).map_err(io::Error::from)?,
        });
        IS_ACTIVE.store(true, Ordering::SeqCst);
        execute!(io::stdout(), Print(TITLE_PUSH), Print(for_xterm(META_SAVE)))?;
        // `crossterm` tells Ctrl+J from Enter only if it has enabled raw mode itself.
        enable_raw_mode()?;
        set_up(mouse)?;
        let out = BufWriter::with_capacity(WRITE_BYTES, Ours(io::stdout()));
        let screen = Terminal::new(AlignedBackend::new(out))?;
        Ok((guard, screen))
    }
}

/// Clears the screen and ratatui's copy of it. ratatui's own `clear` asks the terminal for the cursor position, but
/// the response cannot arrive while the event stream reads the input.
///
/// # Errors
/// If writing to the terminal fails.
pub fn wipe(screen: &mut Screen) -> io::Result<()> {
    screen
        .backend_mut()
        .clear_region(ratatui::backend::ClearType::All)?;
    screen.swap_buffers();
    Ok(())
}

/// Enables the alternate screen and bracketed paste.
fn set_up(mouse: bool) -> io::Result<()> {
    let mut out = io::stdout();
    execute!(
        out,
        EnterAlternateScreen,
        // A killed program may have left its output on the alternate screen, so clear it.
        Clear(ClearType::All),
        EnableBracketedPaste,
        EnableFocusChange,
        Print(for_xterm(META_ON))
    )?;
    if mouse {
        execute!(out, Print(MOUSE_ON))?;
    }
    Ok(())
}

fn for_xterm(sequence: &str) -> &str {
    if std::env::var("TERM").is_ok_and(|term| term.starts_with("xterm")) {
        sequence
    } else {
        ""
    }
}

/// Undoes the escape sequences of [`set_up`].
fn leave_screen() -> io::Result<()> {
    execute!(
        io::stdout(),
        Print(for_xterm(META_RESTORE)),
        Print(MOUSE_OFF),
        DisableFocusChange,
        DisableBracketedPaste,
        LeaveAlternateScreen,
        Show
    )
}

impl Guard {
    /// Leaves the terminal to another program, until [`take_again`](Self::take_again).
    pub(crate) fn lend(&self) -> io::Result<()> {
        leave_screen()?;
        self.set_mode(&self.0.mode)
    }

    /// Returns the terminal as another program's standard input.
    pub(crate) fn input(&self) -> io::Result<OwnedFd> {
        self.0.input.try_clone()
    }

    /// Sets up the terminal again after the program was suspended and resumed.
    ///
    /// # Errors
    /// If the terminal rejects the setup.
    pub fn take_again(&self, mouse: bool) -> io::Result<()> {
        let mut mode = self.0.mode.clone();
        mode.make_raw();
        self.set_mode(&mode)?;
        set_up(mouse)
    }

    fn set_mode(&self, mode: &Termios) -> io::Result<()> {
        Ok(tcsetattr(&self.0.input, OptionalActions::Now, mode)?)
    }

    /// Returns whether the program still controls the terminal. After a panic in any thread it does not, because the
    /// panic hook has restored the terminal.
    pub fn holds(&self) -> bool {
        IS_ACTIVE.load(Ordering::SeqCst)
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        restore();
    }
}

/// Restores the terminal, unless it is already restored. Ignores errors, because the terminal may be closed.
fn restore() {
    if !IS_ACTIVE.swap(false, Ordering::SeqCst) {
        return;
    }
    let _ = execute!(io::stdout(), Print(TITLE_POP));
    let _ = leave_screen();
    keyboard::restore_stdin();
    // In the background, the shell has set its own mode, and a change would stop this process with SIGTTOU.
    let is_in_background = tcgetpgrp(io::stdin()).is_ok_and(|group| group != getpgrp());
    if !is_in_background {
        let _ = disable_raw_mode();
    }
}

/// Installs a panic hook that restores the terminal before the panic message is printed. Otherwise the message would
/// disappear with the alternate screen.
fn restore_on_panic() {
    static HOOKED: Once = Once::new();
    HOOKED.call_once(|| {
        let before = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            restore();
            before(panic);
        }));
    });
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use portable_pty::{CommandBuilder, PtySize, native_pty_system};

    use super::*;

    /// This is not a test, but the program that the next test runs as a separate process.
    #[test]
    #[ignore = "takes over the terminal and panics"]
    fn takes_the_terminal_and_panics() {
        let (_guard, mut screen) = Guard::take(true).unwrap();
        screen
            .draw(|frame| frame.render_widget("drawn", frame.area()))
            .unwrap();
        panic!("as planned");
    }

    #[test]
    fn a_panic_restores_the_terminal_and_shows_the_reason() {
        let size = PtySize {
            rows: 24,
            cols: 80,
            ..PtySize::default()
        };
        let pty = native_pty_system().openpty(size).unwrap();
        let before = pty.master.get_termios().unwrap();
        let mut command = CommandBuilder::new(std::env::current_exe().unwrap());
        command.args([
            "--exact",
            "tty::terminal::tests::takes_the_terminal_and_panics",
            "--ignored",
            "--nocapture",
        ]);
        command.env("RUST_BACKTRACE", "0");
        let mut child = pty.slave.spawn_command(command).unwrap();
        let mut reader = pty.master.try_clone_reader().unwrap();
        let read = std::thread::spawn(move || {
            let mut all = Vec::new();
            let mut chunk = [0; 4096];
            while let Ok(count @ 1..) = reader.read(&mut chunk) {
                all.extend_from_slice(&chunk[..count]);
            }
            all
        });
        child.wait().unwrap();
        let after = pty.master.get_termios().unwrap();
        drop((pty.slave, pty.master));
        let output = read.join().unwrap();

        assert_eq!(after.local_flags, before.local_flags);
        assert_eq!(after.input_flags, before.input_flags);
        let text = String::from_utf8_lossy(&output);
        assert!(text.contains("drawn"), "{text}");
        let mut parser = vt100::Parser::default();
        parser.process(&output);
        let screen = parser.screen();
        assert!(!screen.alternate_screen() && !screen.hide_cursor() && !screen.bracketed_paste());
        assert_eq!(screen.mouse_protocol_mode(), vt100::MouseProtocolMode::None);
        assert!(screen.contents().contains("as planned"), "{text}");
    }
}
