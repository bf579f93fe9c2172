//! The state that one key press leaves for the next one, and the text fields outside of rooms.

use chat_protocol::Ts;

use crate::input::composer::Composer;
use crate::input::input_history::InputHistory;

#[derive(Clone, Debug, Default)]
pub(crate) struct Input {
    /// The composer (the text field) that the client shows while no room is open. In it, the user can only run
    /// commands.
    pub roomless_composer: Composer,
    /// The command line that has just failed and is still in the composer. If the next key is a slash, the client
    /// clears the line to start a new command. Any other key resets this field.
    pub refused_line: Option<String>,
    /// When the user last pressed Ctrl+C in an empty composer. A second Ctrl+C soon after that quits.
    pub interrupted_at: Option<Ts>,
    /// Whether the next key counts as pressed with Alt.
    pub adds_alt: bool,
    /// The lines that the user has sent, which the Up key brings back.
    pub sent_lines: InputHistory,
    /// The candidates that Tab cycles through.
    pub completion: Option<Completion>,
    /// The words that the user searches for in the help.
    pub help_query: String,
}

/// The candidates that Tab inserts in place of the typed word.
#[derive(Clone, Debug)]
pub struct Completion {
    pub words: Vec<Candidate>,
    /// The index of the selected candidate.
    pub at: usize,
    /// The length of the typed word in Unicode scalar values.
    pub chars: usize,
}

/// A word that Tab can insert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The text to insert.
    pub text: String,
    /// The text in the list of candidates.
    pub label: String,
}
