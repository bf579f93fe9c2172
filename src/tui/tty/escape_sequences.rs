//! Escape sequences for everything but the screen's content: notifications, the clipboard and the window's title.
//!
//! `tmux` and GNU screen forward a sequence to the terminal only if it is wrapped in their passthrough syntax. If one
//! multiplexer runs inside the other, the sequence is wrapped for the outer one first.

use std::fs;
use std::process::Command;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

use super::pipe::pipe_into;
use crate::model::event::DesktopNotification;

/// Maximum number of bytes that GNU screen forwards to the terminal in one passthrough string, delimiters included. It
/// truncates longer strings.
const SCREEN_BYTES_MAX: usize = 767;

/// The delimiters of a passthrough string, whose content GNU screen forwards to its terminal.
const SCREEN_DELIMITERS: (&str, &str) = ("\x1bP", "\x1b\\");

/// A terminal multiplexer between this program and the terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Multiplexer {
    Tmux,
    Screen,
}

/// The escape sequences that this terminal supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Speaks {
    /// Whether to send notifications as OSC 9 (iTerm2) and as OSC 777 (rxvt). An unknown terminal gets both sequences,
    /// because terminals ignore those that they do not support. A terminal known to support both gets only one, or it
    /// would show the notification twice.
    osc_9: bool,
    osc_777: bool,
    /// False if the terminal is known not to let programs write to the clipboard.
    has_clipboard: bool,
    /// The terminal multiplexers around this program, from the innermost to the outermost. Each forwards only sequences
    /// that are wrapped in its passthrough syntax.
    multiplexers: &'static [Multiplexer],
}

impl Speaks {
    pub fn detect() -> Speaks {
        let variable = |name: &str| std::env::var(name).unwrap_or_default();
        Speaks::from_environment(variable, ancestors(std::process::id()))
    }

    /// Detects which escape sequences the terminal supports, from environment variables and the ids of the parent
    /// processes.
    fn from_environment(
        variable: impl Fn(&str) -> String,
        ancestors: impl Iterator<Item = u32>,
    ) -> Speaks {
        let term = variable("TERM");
        let program = variable("TERM_PROGRAM");
        let is_vte = !variable("VTE_VERSION").is_empty();
        let knows_9 = ["iTerm.app", "WezTerm", "ghostty"].contains(&program.as_str())
            || term.starts_with("xterm-kitty");
        let knows_777 = is_vte || ["rxvt", "foot"].iter().any(|name| term.starts_with(name));
        let multiplexers =
            detect_multiplexers(&variable("TMUX"), &variable("STY"), &term, ancestors);
        // Inside a multiplexer, the outer terminal is unknown. That terminal may support both OSC 9 and OSC 777 and
        // would then show the notification twice, so send only one of the two sequences.
        let one_does = !multiplexers.is_empty();
        Speaks {
            osc_9: knows_9 || !knows_777,
            osc_777: !knows_9 && (knows_777 || !one_does),
            has_clipboard: !multiplexers.is_empty()
                || !(is_vte
                    || ["linux", "dumb"].contains(&term.as_str())
                    || program == "Apple_Terminal"),
            multiplexers,
        }
    }

    /// Returns whether the terminal draws a multi-character emoji (a ZWJ sequence, a skin tone or a flag) as one glyph,
    /// two cells wide.
    pub fn supports_joined_emoji() -> bool {
        Speaks::draws_joined_emoji(|name| std::env::var(name).unwrap_or_default())
    }

    fn draws_joined_emoji(variable: impl Fn(&str) -> String) -> bool {
        let term = variable("TERM");
        let program = variable("TERM_PROGRAM");
        // Multiplexers compute the widths of characters themselves, and may not give such an emoji two cells.
        let between = ["TMUX", "STY", "ZELLIJ"];
        let direct = between.iter().all(|name| variable(name).is_empty());
        let terms = ["xterm-kitty", "xterm-ghostty", "foot"];
        let programs = ["ghostty", "WezTerm", "iTerm.app"];
        direct
            && (programs.contains(&program.as_str()) || terms.iter().any(|t| term.starts_with(t)))
    }

    pub fn notification(self, notice: &DesktopNotification) -> String {
        // Replace semicolons in the title, because they separate the fields of the sequence. If the title begins with a
        // number and a semicolon, as in `4;3`, some terminals would even take the notification for another command.
        let title = notice.title.replace(';', ",");
        let words = &notice.words;
        let mut told = String::new();
        if self.osc_9 {
            told += &wrap_for(&format!("\x1b]9;{title}: {words}\x1b\\"), self.multiplexers);
        }
        if self.osc_777 {
            let sequence = format!("\x1b]777;notify;{title};{words}\x1b\\");
            told += &wrap_for(&sequence, self.multiplexers);
        }
        told
    }

    /// Returns false if the terminal is known not to let programs write to the clipboard.
    pub fn has_clipboard(&self) -> bool {
        self.has_clipboard
    }

    /// Returns the sequence that copies a text to the clipboard (OSC 52). Inside `tmux`, returns it in two forms,
    /// because either may be disabled: the plain form needs `set-clipboard on`, and the wrapped form needs
    /// `allow-passthrough on`. `is_in_tmux` means that the text is already in a `tmux` buffer; the plain form is then
    /// left out.
    pub fn copy_sequence(&self, text: &str, is_in_tmux: bool) -> String {
        let sequence = format!("\x1b]52;c;{}\x1b\\", BASE64_STANDARD.encode(text));
        let mut told = String::new();
        for (at, between) in self.multiplexers.iter().enumerate() {
            if *between == Multiplexer::Tmux && !is_in_tmux {
                told += &wrap_for(&sequence, &self.multiplexers[..at]);
            }
        }
        told + &wrap_for(&sequence, self.multiplexers)
    }

    /// Loads the text into a buffer of the `tmux` in which this program runs. Whatever its settings are, `tmux` then
    /// copies the text to the terminal's clipboard. Returns false if there is no `tmux` or if it is too old.
    pub fn load_into_tmux(&self, text: &str) -> bool {
        self.multiplexers.contains(&Multiplexer::Tmux)
            && pipe_into(Command::new("tmux").args(["load-buffer", "-w", "-"]), text)
    }
}

/// Returns the sequence that sets the window's title. The caller must have sanitized `title`.
pub fn title(title: &str) -> String {
    format!("\x1b]2;{title}\x1b\\")
}

/// Returns the multiplexers around this program, the innermost first. If `tmux` and GNU screen are nested, both `TMUX`
/// and `STY` are set. The inner multiplexer is then the one whose server process is an ancestor of this process.
fn detect_multiplexers(
    tmux: &str,
    screen: &str,
    term: &str,
    mut ancestors: impl Iterator<Item = u32>,
) -> &'static [Multiplexer] {
    match (tmux.is_empty(), screen.is_empty()) {
        (true, true) => &[],
        (false, true) => &[Multiplexer::Tmux],
        (true, false) => &[Multiplexer::Screen],
        (false, false) => {
            // The variables `TMUX` and `STY` look like `/tmp/tmux-1000/default,1234,0` and `5678.pts-0.host`. Each
            // contains a process id.
            let of_tmux = tmux.split(',').nth(1).and_then(|pid| pid.parse().ok());
            let of_screen = screen.split('.').next().and_then(|pid| pid.parse().ok());
            let inner = ancestors.find(|pid| [of_tmux, of_screen].contains(&Some(*pid)));
            let in_tmux = match inner {
                Some(pid) => of_tmux == Some(pid),
                None => term.starts_with("tmux"),
            };
            if in_tmux {
                &[Multiplexer::Tmux, Multiplexer::Screen]
            } else {
                &[Multiplexer::Screen, Multiplexer::Tmux]
            }
        }
    }
}

/// Returns this process and its ancestors, the nearest first. The list ends early if the system has no `/proc`.
fn ancestors(pid: u32) -> impl Iterator<Item = u32> {
    std::iter::successors(Some(pid), |pid| {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // The process name is in parentheses, and may itself contain parentheses.
        let (_, behind_name) = stat.rsplit_once(')')?;
        behind_name.split_whitespace().nth(1)?.parse().ok()
    })
    .take_while(|pid| *pid > 0)
}

fn wrap_for(sequence: &str, between: &[Multiplexer]) -> String {
    let outer_first = between.iter().rev();
    outer_first.fold(sequence.to_owned(), |sequence, between| match between {
        Multiplexer::Tmux => format!("\x1bPtmux;{}\x1b\\", sequence.replace('\x1b', "\x1b\x1b")),
        Multiplexer::Screen => split_for_screen(&sequence),
    })
}

/// Splits a sequence into passthrough strings, which GNU screen forwards in order. An `ESC \` inside the sequence would
/// end the passthrough string early, so its two characters go into separate strings.
fn split_for_screen(sequence: &str) -> String {
    let (before, behind) = SCREEN_DELIMITERS;
    let most = SCREEN_BYTES_MAX - before.len() - behind.len();
    let mut pieces = String::new();
    let mut rest = sequence;
    while !rest.is_empty() {
        let end = rest.find("\x1b\\").map_or(rest.len(), |at| at + 1);
        let (piece, next) = rest.split_at(rest.floor_char_boundary(end.min(most)));
        pieces.extend([before, piece, behind]);
        rest = next;
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    const TMUX: (&str, &str) = ("TMUX", "/tmp/tmux-0/default,77,0");
    const STY: (&str, &str) = ("STY", "88.pts-1.host");

    fn speaks(set: &[(&str, &str)], ancestors: &[u32]) -> Speaks {
        let variable = |name: &str| {
            let found = set.iter().find(|(known, _)| *known == name);
            found.map_or(String::new(), |(_, value)| (*value).to_owned())
        };
        Speaks::from_environment(variable, ancestors.iter().copied())
    }

    #[test]
    fn a_notification_uses_the_escape_sequence_that_the_terminal_supports() {
        let notice = DesktopNotification {
            title: "4;3".to_owned(),
            words: "a; b".to_owned(),
        };
        let told = |set: &[(&str, &str)]| speaks(set, &[]).notification(&notice);
        let nine = "\x1b]9;4,3: a; b\x1b\\";
        let triple = "\x1b]777;notify;4,3;a; b\x1b\\";
        assert_eq!(
            told(&[("TERM", "xterm-256color")]),
            format!("{nine}{triple}")
        );
        assert_eq!(told(&[("TERM_PROGRAM", "WezTerm")]), nine);
        assert_eq!(told(&[("TERM", "foot")]), triple);
        // The terminal outside the multiplexer is unknown and may support both OSC 9 and OSC 777, so it gets only one
        // of them.
        for set in [
            [("TERM_PROGRAM", "iTerm.app"), TMUX],
            [("TERM", "tmux-256color"), TMUX],
        ] {
            let through_tmux = "\x1bPtmux;\x1b\x1b]9;4,3: a; b\x1b\x1b\\\x1b\\";
            assert_eq!(told(&set), through_tmux);
        }
        assert_eq!(told(&[STY]), "\x1bP\x1b]9;4,3: a; b\x1b\x1b\\\x1bP\\\x1b\\");
    }

    #[test]
    fn joined_emoji_are_drawn_only_on_terminals_known_to_support_them() {
        let whole = |set: &[(&str, &str)]| {
            Speaks::draws_joined_emoji(|name| {
                let found = set.iter().find(|(known, _)| *known == name);
                found.map_or(String::new(), |(_, value)| (*value).to_owned())
            })
        };
        assert!(whole(&[("TERM", "xterm-kitty")]));
        assert!(whole(&[("TERM_PROGRAM", "ghostty")]));
        assert!(!whole(&[("TERM", "xterm-256color")]) && !whole(&[]));
        assert!(!whole(&[("TERM_PROGRAM", "ghostty"), TMUX]));
    }

    #[test]
    fn copied_text_is_sent_as_base64_and_also_through_tmux() {
        let plain = "\x1b]52;c;w6Q7Cg==\x1b\\";
        assert_eq!(speaks(&[], &[]).copy_sequence("ä;\n", false), plain);
        let through_tmux = "\x1bPtmux;\x1b\x1b]52;c;w6Q7Cg==\x1b\x1b\\\x1b\\";
        let in_tmux = speaks(&[TMUX], &[]);
        assert_eq!(
            in_tmux.copy_sequence("ä;\n", false),
            format!("{plain}{through_tmux}")
        );
        assert_eq!(in_tmux.copy_sequence("ä;\n", true), through_tmux);
    }

    /// Returns the part of a program's output that GNU screen passes on to its terminal.
    fn through_screen(mut printed: &str) -> String {
        let mut handed_on = String::new();
        while let Some(string) = printed.strip_prefix("\x1bP") {
            let end = string.find("\x1b\\").unwrap();
            assert!(end + 4 < 768, "{} bytes at once", end + 4);
            handed_on += &string[..end];
            printed = &string[end + 2..];
        }
        assert_eq!(printed, "", "is printed as text");
        handed_on
    }

    #[test]
    fn a_long_copied_text_passes_through_screen_and_tmux_in_pieces() {
        let text = "long ".repeat(1000);
        let plain = speaks(&[], &[]).copy_sequence(&text, false);
        let in_screen = speaks(&[STY], &[]);
        assert_eq!(
            through_screen(&in_screen.copy_sequence(&text, false)),
            plain
        );
        let through_tmux = speaks(&[TMUX], &[]).copy_sequence(&text, false);
        let screen_in_tmux = speaks(&[TMUX, STY], &[9, 88, 1]);
        assert_eq!(
            through_screen(&screen_in_tmux.copy_sequence(&text, false)),
            through_tmux
        );
        let tmux_in_screen = speaks(&[TMUX, STY], &[9, 77, 1]);
        let told = tmux_in_screen.copy_sequence(&text, false);
        let wrapped = told.strip_prefix(&plain).unwrap();
        let wrapped = wrapped.strip_prefix("\x1bPtmux;").unwrap();
        let unwrapped = wrapped
            .strip_suffix("\x1b\\")
            .unwrap()
            .replace("\x1b\x1b", "\x1b");
        assert_eq!(through_screen(&unwrapped), plain);
    }

    #[test]
    fn a_terminal_without_a_clipboard_is_recognized() {
        assert!(speaks(&[("TERM", "xterm-256color")], &[]).has_clipboard());
        assert!(!speaks(&[("TERM", "linux")], &[]).has_clipboard());
        assert!(speaks(&[("TERM", "linux"), TMUX], &[]).has_clipboard());
    }

    #[test]
    fn the_ancestors_of_a_process_include_its_parent() {
        if std::path::Path::new("/proc/self/stat").exists() {
            let parent = std::os::unix::process::parent_id();
            assert_eq!(ancestors(std::process::id()).nth(1), Some(parent));
        }
    }
}
