//! The handlers for the operator's `chat export`.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};

use super::Session;
use crate::dispatch::files::export;
use crate::dispatch::team_export;

pub(super) async fn open_rooms(
    session: &mut Session,
    _: request::OpenRooms,
) -> Result<answer::OpenRooms, Refusal> {
    export::open_rooms(&session.shared).await
}

pub(super) async fn messages(
    session: &mut Session,
    request::Messages { room, after }: request::Messages,
) -> Result<answer::Messages, Refusal> {
    export::messages(&session.shared, room, after).await
}

pub(super) async fn begin(
    session: &mut Session,
    _: request::BeginExport,
) -> Result<answer::ExportedTeam, Refusal> {
    team_export::begin(&session.shared).await
}

pub(super) async fn page(
    session: &mut Session,
    request::ExportMessages { rooms, after }: request::ExportMessages,
) -> Result<answer::ExportedPage, Refusal> {
    Ok(team_export::page(&session.shared, rooms, after).await?)
}
