//! The protocol as plain data: the frames and the rules that check them. Nothing here reads a clock, a socket or a
//! file. `docs/PROTOCOL.md` describes the protocol. Tests parse all of its examples, and compare the code with the
//! recorded lines in `tests/golden/`.

pub mod account_text;
pub mod accounts;
mod apply_update;
pub mod audit;
mod audit_text;
pub mod bridge;
pub mod checkup;
pub mod client;
pub mod cluster_secret;
pub mod control;
pub mod dates;
pub mod decode;
mod deprecated_aliases;
#[cfg(test)]
mod docs_tests;
pub mod erasure;
pub mod error;
pub mod event;
pub mod extra_figures;
pub mod fact;
pub mod files;
#[cfg(test)]
mod golden_tests;
pub mod health;
pub mod ids;
pub mod limits;
pub mod line;
pub mod message_link;
pub mod names;
pub mod notify;
pub mod outgoing_text;
pub mod password;
pub mod peer;
pub mod presence;
pub mod printed;
pub mod public_url;
pub mod register;
pub mod requests;
mod response_id;
pub mod retired;
pub mod server;
pub mod soft;
pub mod stats;
mod telnet;
pub mod text;
pub mod ticket_code;
pub mod typed_line;
#[cfg(test)]
mod typescript;
pub mod version;

pub use crate::deprecated_aliases::protocol::*;
pub use accounts::AccessExt;
pub use bridge::handshake::BridgeReadyExt;
pub use client::{Claim, ClientFrame, HistoryRange, Re, Request};
pub use cluster_secret::SecretKeys;
pub use dates::TsExt;
pub use erasure::{BodyErasure, ChangeErasure};
pub use error::{ErrorCode, Refusal};
pub use event::{Body, Event, Tombstone};
pub use fact::ChangeDamage;
pub use fact::extensions::{ChangeExt, FactExt, TicketIdExt};
pub use ids::{MessageId, Nonce, Origin, OriginExt, Seq, Ts, Uid, VersionVector, VersionVectorExt};
pub use names::{
    FIRST_ROOM, NameKey, NameProposal, RoomKey, RoomKeyExt, RoomName, RoomNameExt, RoomRef,
    UserName, UserNameExt, is_name_char,
};
pub use password::PasswordExt;
pub use peer::PieceExt;
pub use public_url::PublicUrlExt;
pub use requests::{ClientFrameExt, answer, table as request};
pub use response_id::ServerFrameExt;
pub use server::ServerFrame;
pub use text::Text;
