//! The node's side of `chat export`. Only the control socket leads here.
//!
//! `requests` has the handlers. `open_rooms` gives the rooms that everybody may read, and `whole_chat` with `rooms` and `messages`
//! gives everything, for `--all`.

mod messages;
mod open_rooms;
mod requests;
mod rooms;
mod whole_chat;

use crate::handler::operator_routes;

operator_routes! {
    OpenRooms => requests::open_rooms,
    Messages => requests::messages,
    BeginExport => requests::begin,
    ExportMessages => requests::page,
}
