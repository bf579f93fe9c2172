//! The requests of clients, and the frames that answer them.
//!
//! - `table` has one row for each request, and `rule` the types of its columns. `fields` and `forms` read and write a
//!   row's fields.
//! - `answer` has one row for each frame of a server, and `typed` the traits that pair a request with its answer.
//! - `control_requests` and `control_answers` are the same two tables for the operator's control socket.
//! - `answer_text` writes frames as text for people.
//! - `entries` has the items of the lists in frames, and `lists` joins the pages of long lists.
//! - `second_factor` and `credentials` have the frames about two-factor authentication, and about a person's credentials.
//! - `attention` has followed threads, groups and urgent messages, and `personal` preferences and saved messages.
//! - `rooms` has renamed and archived rooms, and external members.
//! - `offline_copy` has the messages that clients keep for an outage, and `restore` which of them a restore has lost.
//! - `apps` has an app's rooms and events.
//! - `team` has the team's settings and its invitation.

#[macro_use]
mod answer_macros;
#[macro_use]
mod table_macro;

mod alerts;
pub mod answer;
mod answer_text;
mod apps;
mod attention;
pub mod control_answers;
pub mod control_requests;
mod credentials;
mod entries;
mod fields;
mod forms;
mod lists;
pub mod offline_copy;
pub mod on_demand;
mod personal;
pub mod restore;
mod rooms;
mod rule;
mod second_factor;
pub mod table;
mod team;
mod typed;

pub use self::alerts::*;
pub use self::answer_text::*;
pub use self::apps::*;
pub use self::attention::*;
pub use self::credentials::*;
pub use self::entries::*;
pub(crate) use self::fields::Fields;
use self::forms::Form;
pub use self::lists::*;
pub use self::personal::*;
pub use self::rooms::*;
pub use self::rule::*;
pub use self::second_factor::*;
pub use self::table::RIGHTS;
pub use self::team::*;
pub use self::typed::*;

/// For each room, the events of it that a client has received.
pub type RoomReceipts = std::collections::BTreeMap<String, crate::VersionVector>;
