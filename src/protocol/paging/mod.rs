//! The rules about pages that several programs share: which page a command means, the token of a notification's button,
//! and a monitor's report.

mod ack_token;
mod ack_words;
mod choice;
mod printed;
pub mod report;

pub use self::ack_token::{AckToken, PageMark};
pub use self::ack_words::{AckIntent, AckWords};
pub use self::choice::{
    NoChoice, PageCommand, choose_page, contains_words, find_page, list_pages, own_unresolved,
    taken_by,
};
pub use self::printed::PrintedUrgent;
