//! The rules about pages that several programs share: which page a command means, the token of a notification's button,
//! and a monitor's report.

mod ack_token;
mod choice;
mod printed;
pub mod report;

pub use self::ack_token::{AckToken, PageMark};
pub use self::choice::{NoChoice, PageCommand, choose_page, find_page, list_pages, own_unresolved};
pub use self::printed::PrintedUrgent;
