//! Parses the telnet commands (RFC 854) in a client's byte stream, and negotiates options (RFC 1143).
//!
//! The module refuses all options except timing marks and 8-bit data (RFC 856). It only counts requests for timing
//! marks; the caller answers them. It asks for 8-bit data if a telnet client mistakes non-ASCII characters for its
//! command keys. For example, Debian's telnet checks only seven bits of each byte, so typing `“` makes it send the
//! telnet command "break" in the middle of the text.

/// The parser translates telnet's commands "erase character" and "erase line" into these control characters.
pub(crate) const ERASE_CHARACTER: u8 = 0x08;
pub(crate) const ERASE_LINE: u8 = 0x15;

const SE: u8 = 240;
const BREAK: u8 = 243;
const INTERRUPT: u8 = 244;
const EC: u8 = 247;
const EL: u8 = 248;
const SB: u8 = 250;
const WILL: u8 = 251;
const WONT: u8 = 252;
const DO: u8 = 253;
const DONT: u8 = 254;
pub(crate) const IAC: u8 = 255;

/// The commands "end of file", "suspend" and "abort", which a client sends when the user presses certain keys.
const KEYS: std::ops::RangeInclusive<u8> = 236..=238;

const BINARY: u8 = 0;
const TIMING_MARK: u8 = 6;

/// The answer to a requested timing mark. A telnet client that requests one after an interrupt shows no
/// output until the answer arrives.
pub const TIMING_MARK_ANSWER: [u8; 3] = [IAC, WILL, TIMING_MARK];

/// Maximum number of unanswered requests for a timing mark. Further requests are dropped, which is harmless: a client
/// resumes its output after the first answer.
const TIMING_MARKS_MAX: usize = 16;

/// Maximum total bytes of the queued answers to option requests. It is enough for a telnet client, which has some 50
/// options and asks for each once.
const ANSWERS_BYTES_MAX: usize = 256;

/// A parser for telnet commands, with the state of the negotiated options.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Telnet {
    step: Step,
    /// Number of requested timing marks that the caller has not answered yet.
    timing_marks: usize,
    /// True if the server has requested 8-bit data from the client.
    asked_binary: bool,
    /// True if the server has announced 8-bit data to the client.
    tells_binary: bool,
    answers: Vec<u8>,
}

#[derive(Debug, Default, PartialEq, Eq)]
enum Step {
    #[default]
    Data,
    /// The last byte was IAC (255), which begins a command.
    Command,
    /// The last bytes were IAC and this verb (such as `WILL`). The next byte is the option.
    Option(u8),
    /// The parser is within a subnegotiation, which begins with IAC SB and ends with IAC SE.
    Sub,
    /// The last byte within a subnegotiation was IAC.
    SubCommand,
}

impl Telnet {
    /// Takes the next byte of the connection and returns it if it is text. IAC (255), which begins a command, never
    /// occurs in UTF-8, so text cannot contain a command.
    pub(crate) fn next_data(&mut self, byte: u8) -> Option<u8> {
        let step = std::mem::take(&mut self.step);
        let (next, data) = match (step, byte) {
            (Step::Data, IAC) => (Step::Command, None),
            (Step::Data, byte) => (Step::Data, Some(byte)),
            (Step::Command, WILL..=DONT) => (Step::Option(byte), None),
            (Step::Command, SB) => (Step::Sub, None),
            (Step::Command, EC) => (Step::Data, Some(ERASE_CHARACTER)),
            (Step::Command, EL) => (Step::Data, Some(ERASE_LINE)),
            // IAC IAC is an escaped 255. That is not UTF-8, so the line is rejected later.
            (Step::Command, IAC) => (Step::Data, Some(IAC)),
            (Step::Command, byte) => {
                if matches!(byte, BREAK | INTERRUPT) || KEYS.contains(&byte) {
                    self.ask_binary();
                }
                (Step::Data, None)
            }
            (Step::Option(verb), option) => {
                self.handle_option(verb, option);
                (Step::Data, None)
            }
            (Step::Sub, IAC) => (Step::SubCommand, None),
            (Step::SubCommand, SE) => (Step::Data, None),
            (Step::Sub | Step::SubCommand, _) => (Step::Sub, None),
        };
        self.step = next;
        data
    }

    pub(crate) fn is_within_command(&self) -> bool {
        self.step != Step::Data
    }

    /// Returns whether the parser has no state, as at the start of a connection.
    pub(crate) fn is_idle(&self) -> bool {
        *self == Telnet::default()
    }

    /// Returns whether the server has requested 8-bit data. In 8-bit mode, some clients end their lines with a bare CR.
    pub(crate) fn is_binary(&self) -> bool {
        self.asked_binary
    }

    pub(crate) fn take_timing_marks(&mut self) -> usize {
        std::mem::take(&mut self.timing_marks)
    }

    pub(crate) fn take_answers(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.answers)
    }

    /// Answers the client's request for an option. Does not react to the client's answers to our own requests:
    /// otherwise the two sides could answer each other forever.
    fn handle_option(&mut self, verb: u8, option: u8) {
        match (verb, option) {
            (DO, TIMING_MARK) => self.timing_marks = (self.timing_marks + 1).min(TIMING_MARKS_MAX),
            (DO, BINARY) => self.tell_binary(true),
            (DONT, BINARY) => self.tell_binary(false),
            (WILL, BINARY) => self.ask_binary(),
            (DO, option) => self.answer(WONT, option),
            (WILL, option) => self.answer(DONT, option),
            // The other verbs (`WONT` and `DONT`) turn off an option that was never on, which needs no answer.
            _ => {}
        }
    }

    fn tell_binary(&mut self, on: bool) {
        if std::mem::replace(&mut self.tells_binary, on) != on {
            self.answer(if on { WILL } else { WONT }, BINARY);
        }
    }

    fn ask_binary(&mut self) {
        if !std::mem::replace(&mut self.asked_binary, true) {
            self.answer(DO, BINARY);
        }
    }

    fn answer(&mut self, verb: u8, option: u8) {
        if self.answers.len() < ANSWERS_BYTES_MAX {
            self.answers.extend([IAC, verb, option]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answers(said: &[u8]) -> Vec<u8> {
        let mut telnet = Telnet::default();
        assert!(said.iter().all(|byte| telnet.next_data(*byte).is_none()));
        telnet.take_answers()
    }

    #[test]
    fn options_are_refused_once_and_refusals_are_not_answered() {
        let echo = 1;
        let size = 31;
        assert_eq!(answers(&[IAC, DO, echo]), [IAC, WONT, echo]);
        assert_eq!(answers(&[IAC, WILL, size]), [IAC, DONT, size]);
        assert_eq!(answers(&[IAC, DONT, echo, IAC, WONT, size]), b"");
    }

    #[test]
    fn a_telnet_client_that_garbles_letters_is_asked_for_8_bit_data() {
        let taken_for_a_key = [IAC, BREAK, IAC, DO, TIMING_MARK];
        let agrees = [IAC, WILL, BINARY];
        let said = [taken_for_a_key.as_slice(), &agrees, &taken_for_a_key].concat();
        assert_eq!(answers(&said), [IAC, DO, BINARY]);
        // A client may also offer 8-bit data without a request.
        assert_eq!(answers(&agrees), [IAC, DO, BINARY]);
        assert_eq!(
            answers(&[IAC, DO, BINARY, IAC, DO, BINARY]),
            [IAC, WILL, BINARY]
        );
    }

    #[test]
    fn unread_telnet_answers_do_not_pile_up() {
        let asks = [IAC, DO, 1].repeat(10_000);
        assert!(answers(&asks).len() < ANSWERS_BYTES_MAX + 3);
    }
}
