//! The built terminal client on a pseudo-terminal: tests press keys and read the screen as a terminal would show it.

use std::io::{Read, Write};
use std::net::SocketAddr;
use std::num::NonZero;
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

use portable_pty::{Child, CommandBuilder, ExitStatus, MasterPty, PtySize, native_pty_system};
use tempfile::TempDir;

use crate::support::DEADLINE;

/// Maximum number of output chunks that are buffered until the test reads them.
const PIECES_MAX: usize = 1024;

/// When the client has printed nothing for this long, the tests assume that it has handled the last key.
const KEY_PAUSE: Duration = Duration::from_millis(50);

/// `chat-tui` on a separate pseudo-terminal.
pub struct Terminal {
    master: Box<dyn MasterPty + Send>,
    keys: Box<dyn Write + Send>,
    child: Box<dyn Child + Send + Sync>,
    output: Receiver<Vec<u8>>,
    parser: vt100::Parser,
    /// All output to the terminal.
    pub raw: Vec<u8>,
}

/// The folders of one user: configuration, state and data.
pub struct HomeDir(TempDir);

impl HomeDir {
    pub fn new() -> HomeDir {
        HomeDir(tempfile::tempdir().unwrap())
    }

    pub fn path(&self) -> &Path {
        self.0.path()
    }
}

impl Terminal {
    /// Starts the client as `name`, with these nodes and this screen size.
    pub fn start(home: &HomeDir, name: &str, nodes: &[SocketAddr], screen: (u16, u16)) -> Terminal {
        Terminal::start_with(home, name, nodes, screen, &[])
    }

    /// Starts the client as `name`, with these nodes, this screen size and additional environment variables.
    pub fn start_with(
        home: &HomeDir,
        name: &str,
        nodes: &[SocketAddr],
        screen: (u16, u16),
        variables: &[(&str, &str)],
    ) -> Terminal {
        let mut arguments = vec!["--name".to_owned(), name.to_owned()];
        for node in nodes {
            arguments.extend(["--node".to_owned(), node.to_string()]);
        }
        Terminal::run(home, &arguments, screen, variables)
    }

    /// Starts the client with exactly these arguments.
    pub fn run(
        home: &HomeDir,
        arguments: &[String],
        screen: (u16, u16),
        variables: &[(&str, &str)],
    ) -> Terminal {
        let mut command = CommandBuilder::new(env!("CARGO_BIN_EXE_chat-tui"));
        command.env_clear();
        command.env("TERM", "xterm-256color");
        command.env("TZ", "UTC");
        command.env("HOME", home.path());
        for kind in ["CONFIG", "STATE", "DATA", "CACHE"] {
            let folder = home.path().join(kind.to_lowercase());
            command.env(format!("XDG_{kind}_HOME"), folder);
        }
        for (variable, value) in variables {
            command.env(variable, value);
        }
        command.args(arguments);
        Terminal::spawn(command, screen)
    }

    /// Starts any program that shows the client.
    pub fn spawn(command: CommandBuilder, (columns, rows): (u16, u16)) -> Terminal {
        let pty = native_pty_system().openpty(size(columns, rows)).unwrap();
        let child = pty.slave.spawn_command(command).unwrap();
        let mut reader = pty.master.try_clone_reader().unwrap();
        let (pieces, output) = sync_channel(PIECES_MAX);
        std::thread::spawn(move || {
            let mut piece = [0; 4096];
            while let Ok(count @ 1..) = reader.read(&mut piece) {
                if pieces.send(piece[..count].to_vec()).is_err() {
                    return;
                }
            }
        });
        Terminal {
            keys: pty.master.take_writer().unwrap(),
            master: pty.master,
            child,
            output,
            parser: new_parser(columns, rows),
            raw: Vec::new(),
        }
    }

    /// Sends keys as the bytes that a terminal uses for them.
    pub fn press(&mut self, keys: &str) {
        self.keys.write_all(keys.as_bytes()).unwrap();
        self.keys.flush().unwrap();
    }

    /// Types a line and sends it.
    pub fn say(&mut self, line: &str) {
        self.press(line);
        self.press("\r");
    }

    /// Presses Enter so that the client cannot take it for the second half of a double Enter: after F11, which does nothing.
    pub fn press_enter_anew(&mut self) {
        self.press("\x1b[23~\r");
    }

    pub fn create_room(&mut self, name: &str) {
        self.say(&format!("/join {name}"));
        self.wait_for_text("creates it");
        // The client ignores Enter until the user has had a moment to read the question.
        let title = format!("#{name}");
        self.press_until_screen("\r", &title, |screen| shows_room(screen, &title));
    }

    /// Answers the prompt for a new password, which asks twice.
    pub fn choose_password(&mut self, password: &str) {
        self.say(password);
        self.wait_for_text("once more");
        self.say(password);
    }

    pub fn resize(&mut self, columns: u16, rows: u16) {
        let (rows_shown, columns_shown) = shown(rows, columns);
        let screen = self.parser.screen_mut();
        screen.set_size(rows_shown, columns_shown);
        self.master.resize(size(columns, rows)).unwrap();
    }

    pub fn screen(&self) -> String {
        self.parser.screen().contents()
    }

    pub fn vt_screen(&self) -> &vt100::Screen {
        self.parser.screen()
    }

    /// Presses keys repeatedly until the screen shows `text`.
    pub fn press_until(&mut self, keys: &str, text: &str) {
        self.press_until_screen(keys, text, |screen| screen.contains(text));
    }

    fn press_until_screen(&mut self, keys: &str, what: &str, wanted: impl Fn(&str) -> bool) {
        let until = Instant::now() + DEADLINE;
        while !wanted(&self.screen()) {
            assert!(
                Instant::now() < until,
                "{what:?} never came:\n{}",
                self.screen()
            );
            self.press(keys);
            while !wanted(&self.screen())
                && let Ok(piece) = self.output.recv_timeout(KEY_PAUSE)
            {
                self.process_output(&piece);
            }
        }
    }

    /// Waits until the client stops printing, which means that it has handled the last key.
    pub fn wait_idle(&mut self) {
        while let Ok(piece) = self.output.recv_timeout(KEY_PAUSE) {
            self.process_output(&piece);
        }
    }

    pub fn wait_for_text(&mut self, text: &str) {
        self.wait_until(text, |screen| screen.contains(text));
    }

    /// Waits until the client has printed these bytes, which need not show on the screen.
    pub fn wait_for_output(&mut self, bytes: &str) {
        let until = Instant::now() + DEADLINE;
        while !String::from_utf8_lossy(&self.raw).contains(bytes) {
            let left = until.saturating_duration_since(Instant::now());
            match self.output.recv_timeout(left) {
                Ok(piece) => self.process_output(&piece),
                Err(_) => panic!("{bytes:?} never came; the screen:\n{}", self.screen()),
            }
        }
    }

    /// Waits until the heading names this room.
    pub fn wait_for_room(&mut self, title: &str) {
        self.wait_until(title, |screen| shows_room(screen, title));
    }

    /// Waits until the screen satisfies `wanted`.
    pub fn wait_until(&mut self, what: &str, wanted: impl Fn(&str) -> bool) {
        self.wait_for_cells(what, |screen| wanted(&screen.contents()));
    }

    /// Like [`wait_until`](Self::wait_until), for colours and positions.
    pub fn wait_for_cells(&mut self, what: &str, wanted: impl Fn(&vt100::Screen) -> bool) {
        let until = Instant::now() + DEADLINE;
        while !wanted(self.vt_screen()) {
            let left = until.saturating_duration_since(Instant::now());
            match self.output.recv_timeout(left) {
                Ok(piece) => self.process_output(&piece),
                Err(RecvTimeoutError::Timeout) => {
                    panic!("{what:?} never came; the screen:\n{}", self.screen())
                }
                Err(RecvTimeoutError::Disconnected) => {
                    panic!("the program ended before {what:?}:\n{}", self.screen())
                }
            }
        }
    }

    /// Simulates another program that writes to the same terminal.
    pub fn write_foreign(&mut self, text: &str) {
        self.wait_idle();
        self.process_output(text.as_bytes());
    }

    /// Waits until the client ends, and returns its exit status.
    pub fn wait_exit(&mut self) -> ExitStatus {
        let until = Instant::now() + DEADLINE;
        loop {
            match self.output.recv_timeout(Duration::from_millis(20)) {
                Ok(piece) => self.process_output(&piece),
                Err(RecvTimeoutError::Timeout) => {
                    if let Some(status) = self.child.try_wait().unwrap() {
                        self.drain();
                        return status;
                    }
                    assert!(
                        Instant::now() < until,
                        "it does not end:\n{}",
                        self.screen()
                    );
                }
                Err(RecvTimeoutError::Disconnected) => return self.child.wait().unwrap(),
            }
        }
    }

    pub fn signal(&mut self, signal: &str) {
        let pid = self.child.process_id().unwrap().to_string();
        let status = std::process::Command::new("kill")
            .args(["-s", signal, &pid])
            .status();
        assert!(status.unwrap().success());
    }

    /// Returns whether the terminal is as the shell left it: in cooked mode, on the main screen, with a cursor.
    pub fn is_restored(&self) -> bool {
        let screen = self.vt_screen();
        let modes = !screen.alternate_screen()
            && !screen.hide_cursor()
            && !screen.bracketed_paste()
            && screen.mouse_protocol_mode() == vt100::MouseProtocolMode::None;
        let termios = self.master.get_termios().unwrap();
        // Raw mode turns off ICANON (0o2) and ECHO (0o10), so both must be on again.
        let local = termios.local_flags.bits();
        modes && local & 0o2 != 0 && local & 0o10 != 0
    }

    fn drain(&mut self) {
        while let Ok(piece) = self.output.recv_timeout(Duration::from_millis(100)) {
            self.process_output(&piece);
        }
    }

    fn process_output(&mut self, piece: &[u8]) {
        self.raw.extend_from_slice(piece);
        self.parser.process(piece);
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn size(columns: u16, rows: u16) -> PtySize {
    PtySize {
        rows,
        cols: columns,
        pixel_width: 0,
        pixel_height: 0,
    }
}

fn new_parser(columns: u16, rows: u16) -> vt100::Parser {
    let (rows, columns) = shown(rows, columns);
    vt100::Parser::new(rows, columns, 0)
}

fn shown(rows: u16, columns: u16) -> (NonZero<u16>, NonZero<u16>) {
    let some = |count| NonZero::new(count).expect("a screen has rows and columns");
    (some(rows), some(columns))
}

/// Returns whether the heading names this room.
fn shows_room(screen: &str, title: &str) -> bool {
    let heading = screen.lines().next().unwrap_or_default();
    heading.split('│').any(|part| part.starts_with(title))
}
