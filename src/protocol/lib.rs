//! The protocol as plain data: the frames and the rules that check them. Nothing here reads a clock, a socket or a
//! file. `docs/PROTOCOL.md` describes the protocol. Tests parse all of its examples, and compare the code with the
//! recorded lines in `tests/golden/`.

pub mod admin;
pub mod bridge;
mod cluster;
#[cfg(test)]
mod docs_tests;
pub mod fact;
pub mod files;
mod frames;
#[cfg(test)]
mod golden_tests;
pub mod health;
pub mod ids;
pub mod limits;
pub mod names;
mod operating;
pub mod paging;
mod people;
pub mod register;
pub mod requests;
pub mod slash_commands;
mod texts;
pub mod time;

#[cfg(test)]
mod typescript;

pub use cluster::{cluster_secret, event, peer, presence, retired, soft, version};
use frames::telnet;
pub use frames::{client, decode, error, line, server};
pub use operating::{checkup, control, extra_figures, public_url, stats};
pub use people::{account_text, accounts, audit, erasure, notify, password, ticket_code};
pub use texts::{
    cutting, dates, invisible, message_link, outgoing_text, printed, text, times, typed_line, zones,
};

pub use client::{Claim, HistoryRange, Re, Request};
pub use error::{ErrorCode, Refusal};
pub use event::{Body, Event};
pub use frames::response::Response;
pub use ids::{MessageId, Nonce, Origin, Seq, Uid, VersionVector};
pub use names::{FIRST_ROOM, NameKey, RoomKey, RoomName, RoomRef, UserName, is_name_char};
pub use requests::answer::ServerFrame;
pub use requests::table::ClientFrame;
pub use requests::{answer, table as request};
pub use text::Text;
pub use texts::plural::counted;
pub use time::Ts;
