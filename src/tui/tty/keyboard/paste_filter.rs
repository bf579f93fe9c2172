//! Ends pastes whose end marker got lost. A terminal marks where a paste begins and ends (bracketed paste). If the end
//! marker does not arrive, because of a bad connection or a detached GNU screen session, everything typed later would
//! be part of the paste.
//!
//! So the filter ends a paste after a timeout without input. If the rest of the paste arrives after all, the filter
//! marks the rest as a paste too. Otherwise each line break in the rest would act as the Enter key, and could send a
//! message.

use std::time::{Duration, Instant};

const PASTE_START: &[u8] = b"\x1b[200~";
const PASTE_END: &[u8] = b"\x1b[201~";

/// A paste ends after this time without input, even if its end marker has not arrived.
pub const PASTE_TIMEOUT: Duration = Duration::from_secs(5);

/// A single key that arrives at least this long after the previous input counts as typed, not pasted, so it does not
/// restart the paste timeout.
const TYPED_PAUSE: Duration = Duration::from_millis(150);

/// Typed input arrives in pieces of fewer bytes than this, even on a busy machine, or when an input method sends a
/// whole sentence. A longer piece comes from a paste.
const TYPED_BYTES_MAX: usize = 64;

/// Maximum number of bytes that one key sends. A function key with all modifiers sends the most.
const KEY_BYTES_MAX: usize = 12;

#[derive(Debug, Default)]
pub struct PasteFilter {
    state: PasteState,
    /// How many bytes of a paste marker have arrived so far. The marker may arrive in several pieces.
    matched_bytes: usize,
    last_input: Option<Instant>,
    /// The first bytes of a character whose other bytes have not arrived yet.
    partial_char: Vec<u8>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum PasteState {
    #[default]
    Typing,
    /// The paste ends at this moment unless more input arrives.
    Pasting(Instant),
    /// The paste ended without its end marker.
    TimedOut,
}

impl PasteFilter {
    /// Returns the time at which the current paste times out. At that time, the caller has to call
    /// [`end_timed_out`](PasteFilter::end_timed_out).
    pub fn deadline(&self) -> Option<Instant> {
        match self.state {
            PasteState::Pasting(until) => Some(until),
            PasteState::Typing | PasteState::TimedOut => None,
        }
    }

    /// Returns the missing end marker if the paste has timed out, else nothing.
    pub fn end_timed_out(&mut self, now: Instant) -> Vec<u8> {
        match self.state {
            PasteState::Pasting(until) if until <= now => {
                self.state = PasteState::TimedOut;
                self.matched_bytes = 0;
                PASTE_END.to_vec()
            }
            PasteState::Pasting(_) | PasteState::Typing | PasteState::TimedOut => Vec::new(),
        }
    }

    /// Filters input from the terminal, and returns what to pass on.
    pub fn filter(&mut self, bytes: &[u8], now: Instant) -> Vec<u8> {
        let due = self.end_timed_out(now);
        let last = self.last_input.replace(now);
        let pause = last.map_or(Duration::MAX, |last| now.duration_since(last));
        let is_alone = pause >= TYPED_PAUSE && is_one_key(bytes);
        let handed_on = match self.state {
            PasteState::TimedOut if bytes == PASTE_END => {
                self.state = PasteState::Typing;
                Vec::new()
            }
            PasteState::TimedOut if is_paste_rest(bytes) => self.filter_rest(bytes, now),
            // Drop the escape sequences for mouse clicks and focus changes, because they are not part of the pasted
            // text.
            PasteState::Pasting(_) if is_alone && is_terminal_report(bytes) => Vec::new(),
            PasteState::TimedOut | PasteState::Typing | PasteState::Pasting(_) => {
                if self.state == PasteState::TimedOut {
                    self.state = PasteState::Typing;
                }
                self.track_markers(bytes, now, !is_alone);
                [&std::mem::take(&mut self.partial_char), bytes].concat()
            }
        };
        [due, handed_on].concat()
    }

    /// Passes on the rest of a timed-out paste as a separate paste.
    fn filter_rest(&mut self, bytes: &[u8], now: Instant) -> Vec<u8> {
        self.state = PasteState::Pasting(now);
        self.track_markers(bytes, now, true);
        let mut rest = [PASTE_START, &std::mem::take(&mut self.partial_char), bytes].concat();
        if let PasteState::Pasting(_) = self.state {
            self.partial_char = rest.split_off(rest.len() - partial_char_len(&rest));
            // End the paste at once, because the next input may never arrive.
            rest.extend(PASTE_END);
            self.state = PasteState::TimedOut;
            self.matched_bytes = 0;
        }
        rest
    }

    /// Scans the input for the start and end markers of pastes. During a paste, also restarts the timeout if `goes_on`
    /// is true. The caller passes false for a single typed key.
    fn track_markers(&mut self, bytes: &[u8], now: Instant, goes_on: bool) {
        let until = now + PASTE_TIMEOUT;
        for byte in bytes {
            let mark = if self.state == PasteState::Typing {
                PASTE_START
            } else {
                PASTE_END
            };
            self.matched_bytes = if *byte == mark[self.matched_bytes] {
                self.matched_bytes + 1
            } else {
                usize::from(*byte == mark[0])
            };
            if self.matched_bytes == mark.len() {
                self.matched_bytes = 0;
                self.state = match self.state {
                    PasteState::Typing => PasteState::Pasting(until),
                    PasteState::Pasting(_) | PasteState::TimedOut => PasteState::Typing,
                };
            }
        }
        if let PasteState::Pasting(stands) = &mut self.state
            && goes_on
        {
            *stands = until;
        }
    }
}

/// Returns the number of bytes at the end that belong to an incomplete character.
fn partial_char_len(bytes: &[u8]) -> usize {
    let last = bytes.utf8_chunks().last();
    let rest = last.map_or(&[][..], |chunk| chunk.invalid());
    let needs_more = std::str::from_utf8(rest).is_err_and(|error| error.error_len().is_none());
    if needs_more { rest.len() } else { 0 }
}

/// Returns whether these bytes can come from a single key press: one character, or one escape sequence.
fn is_one_key(bytes: &[u8]) -> bool {
    let is_sequence = bytes.starts_with(b"\x1b") && bytes.len() <= KEY_BYTES_MAX;
    is_sequence || is_terminal_report(bytes) || {
        let text = std::str::from_utf8(bytes);
        text.is_ok_and(|text| text.chars().count() == 1)
    }
}

/// Returns whether these bytes are probably the rest of a paste: there are more of them than a person types at once, or
/// more text follows a line break within one read.
fn is_paste_rest(bytes: &[u8]) -> bool {
    let mut breaks = bytes.iter().rev().skip(1);
    let is_long = bytes.len() >= TYPED_BYTES_MAX;
    !bytes.starts_with(b"\x1b") && (is_long || breaks.any(|byte| matches!(byte, b'\r' | b'\n')))
}

fn is_terminal_report(bytes: &[u8]) -> bool {
    bytes == b"\x1b[I" || bytes == b"\x1b[O" || bytes.starts_with(b"\x1b[<")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs the filter over pairs of (milliseconds since the previous input, input), and returns the output.
    fn filter_text(said: &[(u64, &str)]) -> String {
        let said: Vec<(u64, &[u8])> = said.iter().map(|(n, text)| (*n, text.as_bytes())).collect();
        filter_bytes(&said)
    }

    fn filter_bytes(said: &[(u64, &[u8])]) -> String {
        let mut pastes = PasteFilter::default();
        let mut now = Instant::now();
        let mut handed_on = Vec::new();
        for (pause, bytes) in said {
            let next = now + Duration::from_millis(*pause);
            if let Some(until) = pastes.deadline().filter(|until| *until < next) {
                handed_on.extend(pastes.end_timed_out(until));
            }
            now = next;
            handed_on.extend(pastes.filter(bytes, now));
        }
        String::from_utf8(handed_on)
            .unwrap()
            .replace("\x1b[200~", "‹")
            .replace("\x1b[201~", "›")
    }

    #[test]
    fn typed_and_pasted_text_passes_the_filter_unchanged() {
        let said = [
            (0, "a"),
            (9, "\x1b[A"),
            (9, "\x1b[200~one\ntw"),
            (9, "o\x1b[20"),
            (9, "1~b"),
        ];
        assert_eq!(filter_text(&said), "a\x1b[A‹one\ntwo›b");
    }

    #[test]
    fn keys_work_again_a_few_seconds_after_a_lost_end_of_paste() {
        let typed = [(500, "\x03"), (1_000, "\x11"), (800, "\x1b[O"), (900, "x")];
        let mut said = vec![(0, "\x1b[200~pasted")];
        said.extend(typed);
        said.extend([(3_000, "y"), (200, "z")]);
        // Keys typed before the timeout become part of the paste; `y` and `z` come after it.
        assert_eq!(filter_text(&said), "‹pasted\x03\x11x›yz");
    }

    #[test]
    fn a_slow_paste_stays_a_paste_even_after_a_long_pause() {
        let slow: Vec<(u64, &str)> = std::iter::once((0, "\x1b[200~"))
            .chain(std::iter::repeat_n((4_900, "more\n"), 20))
            .chain([(4_900, "end\x1b[201~")])
            .collect();
        assert_eq!(filter_text(&slow), format!("‹{}end›", "more\n".repeat(20)));
        let stops = [
            (0, "\x1b[200~one\n"),
            (60_000, "two\nthree"),
            (9, "\nfour\x1b[201~"),
            (300, "k\r"),
        ];
        assert_eq!(filter_text(&stops), "‹one\n›‹two\nthree›‹\nfour›k\r");
        let late = [
            (0, "\x1b[200~one"),
            (60_000, "\x1b[201~"),
            (300, "k"),
            (9, "\r"),
        ];
        assert_eq!(filter_text(&late), "‹one›k\r");
    }

    #[test]
    fn a_character_split_by_a_pause_in_a_paste_stays_whole() {
        let rest = "two\nthree €\n".repeat(9);
        // Splits the input within a character.
        let (one, other) = rest.as_bytes().split_at(39);
        let said = [(0, &b"\x1b[200~one"[..]), (9_000, one), (9, other)];
        let said = [&said[..], &[(9, &b"\x1b[201~"[..])]].concat();
        let whole = filter_bytes(&said).replace(['‹', '›'], "");
        assert_eq!(whole, format!("one{rest}"));
    }

    #[test]
    fn a_paste_that_arrives_one_character_at_a_time_stays_one_paste() {
        let text = "0123456789".repeat(100);
        let letters = text
            .char_indices()
            .map(|(at, c)| (20, &text[at..at + c.len_utf8()]));
        let said: Vec<_> = [(0, "\x1b[200~")]
            .into_iter()
            .chain(letters)
            .chain([(20, "\x1b[201~")])
            .collect();
        assert_eq!(filter_text(&said), format!("‹{text}›"));
    }
}
