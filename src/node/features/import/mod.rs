//! The node's side of `chat import`. The crate `chat-import` reads the export, and sends it over the control socket.
//!
//! | file | job |
//! |---|---|
//! | `requests`, `claim_requests` | the handlers |
//! | `history` | storing the messages with their original times, and undoing a run |
//! | `people` | the imported people and rooms, and handing a person to their owner |
//!
//! `files/import.rs` takes the attachments.

mod claim_requests;
mod history;
mod people;
mod requests;

pub(crate) use self::history::ImportState;
pub(crate) use self::people::claims::{hand_over, prepare_sign_on};
pub(crate) use self::people::landing::first_channel;
pub(crate) use self::people::overview::person_with_address;
use crate::handler::operator_routes;

operator_routes! {
    ImportPeople => requests::add_people,
    FindRooms => requests::find_rooms,
    UsedRooms => requests::used_rooms,
    ClosableRooms => requests::closable_rooms,
    ImportRooms => requests::add_rooms,
    ImportProfiles => requests::add_profiles,
    SettleImport => requests::settle,
    ImportEvents => requests::add_events,
    FindImported => requests::find_messages,
    CurrentRun => requests::current_run,
    ImportRuns => requests::runs,
    UndoImport => requests::begin_undo,
    ContinueUndo => requests::continue_undo,
    FileRules => requests::file_rules,
    ImportFile => requests::add_file,
    ImportedPeople => claim_requests::people,
    Claim => claim_requests::claim,
    UndoClaim => claim_requests::undo,
    ClaimObstacles => claim_requests::obstacles,
    MailClaim => claim_requests::mail,
}
