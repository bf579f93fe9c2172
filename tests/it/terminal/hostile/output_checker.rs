//! Parses the client's output to the terminal, and reports each control sequence that the client itself would never
//! send.

use vte::{Params, Parser, Perform};

/// Reads the output to a terminal byte by byte, and records the sequences that the client itself would never send.
#[derive(Default)]
pub struct OutputChecker {
    parser: Parser,
    findings: Findings,
    /// The first bytes of an incomplete UTF-8 character.
    rest: Vec<u8>,
}

#[derive(Default)]
struct Findings {
    foreign: Vec<String>,
}

/// The DEC private modes that the client sets: cursor visibility, mouse reporting, focus reporting, bracketed paste,
/// alternate screen, synchronized output, line wrapping and xterm's Alt key.
const MODES: [u16; 9] = [25, 1000, 1004, 1006, 1049, 2004, 2026, 7, 1036];

impl OutputChecker {
    /// Checks the output, and returns the control sequences that the client itself would never send.
    pub fn check(&mut self, bytes: &[u8]) -> Vec<String> {
        self.rest.extend_from_slice(bytes);
        let whole = match std::str::from_utf8(&self.rest) {
            Ok(text) => text.len(),
            Err(error) => {
                if error.error_len().is_some() {
                    self.findings.foreign.push(format!("no UTF-8: {error}"));
                }
                error.valid_up_to()
            }
        };
        let text: Vec<u8> = self.rest.drain(..whole).collect();
        self.parser.advance(&mut self.findings, &text);
        std::mem::take(&mut self.findings.foreign)
    }
}

impl Findings {
    fn report(&mut self, what: String) {
        self.foreign.push(what);
    }

    fn text(&mut self, text: &str) {
        if let Some(c) = text.chars().find(|c| is_control(*c)) {
            self.report(format!("{c:?} in {text:?}"));
        }
    }
}

/// Returns whether the character controls the terminal or is invisible. (The zero-width joiner and non-joiner are
/// allowed, because some writing systems need them to join letters correctly.)
fn is_control(c: char) -> bool {
    c.is_control()
        || matches!(
            c,
            '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'
                ..='\u{202e}'
        )
        || matches!(c, '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
        || matches!(c, '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e0fff}')
}

impl Perform for Findings {
    fn print(&mut self, c: char) {
        if is_control(c) {
            self.report(format!("{c:?}"));
        }
    }

    fn execute(&mut self, byte: u8) {
        // The bell is allowed, because the client rings it for direct messages.
        if byte != 0x07 {
            self.report(format!("control {byte:#x}"));
        }
    }

    fn csi_dispatch(&mut self, params: &Params, between: &[u8], ignored: bool, last: char) {
        let numbers: Vec<u16> = params.iter().flatten().copied().collect();
        let own = match (between, last) {
            ([], 'H') => numbers.len() == 2 && numbers.iter().all(|at| (1..=300).contains(at)),
            ([], 'm') => numbers.iter().all(|number| *number <= 255),
            ([], 'J') => numbers == [2],
            // `CSI K` is allowed, because the client clears the rest of the line before it prints characters whose
            // width differs between terminals.
            ([], 'K') => numbers == [0],
            ([], 't') => numbers == [22, 2] || numbers == [23, 2],
            ([b'?'], 'h' | 'l') => numbers.iter().all(|mode| MODES.contains(mode)),
            ([b'?'], 's' | 'r') => numbers == [1036],
            _ => false,
        };
        if !own || ignored {
            let between = String::from_utf8_lossy(between).into_owned();
            self.report(format!("CSI {between} {numbers:?} {last}"));
        }
    }

    fn osc_dispatch(&mut self, params: &[&[u8]], by_bell: bool) {
        let number = params
            .first()
            .map(|number| String::from_utf8_lossy(number).into_owned());
        // The client itself sends OSC 2 to set the title, and OSC 9 or 777 for notifications.
        let own = match (number.as_deref(), params) {
            (Some("2" | "9" | "777"), _) | (Some("8"), [_, [], []]) => true,
            // A hyperlink leads to the web, by visible ASCII characters.
            (Some("8"), [_, _, address, ..]) => {
                address.starts_with(b"http") && params.concat().iter().all(u8::is_ascii_graphic)
            }
            _ => false,
        };
        if !own || by_bell {
            let words: Vec<_> = params.iter().map(|p| String::from_utf8_lossy(p)).collect();
            self.report(format!("OSC {words:?}"));
        }
        for part in params.iter().skip(1) {
            self.text(&String::from_utf8_lossy(part));
        }
    }

    fn esc_dispatch(&mut self, between: &[u8], _ignored: bool, byte: u8) {
        // Only `ESC \` is allowed: it ends a title or a notification.
        if byte != b'\\' || !between.is_empty() {
            self.report(format!("ESC {between:?} {byte:#x}"));
        }
    }

    fn hook(&mut self, _: &Params, _: &[u8], _: bool, last: char) {
        self.report(format!("DCS {last}"));
    }
}

#[test]
fn the_checker_reports_control_sequences_that_the_client_never_sends() {
    for foreign in [
        "\u{1b}[4242m",
        "\u{1b}[2K",
        "\u{1b}[?1003h",
        "\u{1b}]52;c;x\u{1b}\\",
        "\u{1b}]2;a\u{7}",
        "\u{1b}]2;a\u{202e}b\u{1b}\\",
        "\u{1b}Pq\u{1b}\\",
        "\u{1b}c",
        "a\rb",
        "\u{9b}",
        "\u{200b}",
    ] {
        assert!(
            !OutputChecker::default()
                .check(foreign.as_bytes())
                .is_empty(),
            "{foreign:?}"
        );
    }
    assert!(!OutputChecker::default().check(b"a\x9b").is_empty());
    let own = "\u{1b}[?1049h\u{1b}[3;7H\u{1b}[38;5;7mé日\u{7}\u{1b}]2;#lobby\u{1b}\\";
    let mut strict = OutputChecker::default();
    for byte in own.bytes() {
        assert_eq!(strict.check(&[byte]), [""; 0]);
    }
}
