//! The handlers for the operator's `chat export`.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};

use super::{messages, open_rooms, whole_chat};
use crate::handler::OperatorSession;

pub(super) async fn open_rooms(
    session: &mut OperatorSession,
    _: request::OpenRooms,
) -> Result<answer::OpenRooms, Refusal> {
    open_rooms::open_rooms(&session.shared).await
}

pub(super) async fn messages(
    session: &mut OperatorSession,
    request::Messages { room, after }: request::Messages,
) -> Result<answer::Messages, Refusal> {
    open_rooms::messages(&session.shared, room, after).await
}

pub(super) async fn begin(
    session: &mut OperatorSession,
    _: request::BeginExport,
) -> Result<answer::ExportedTeam, Refusal> {
    whole_chat::begin(&session.shared).await
}

pub(super) async fn page(
    session: &mut OperatorSession,
    request::ExportMessages { rooms, after }: request::ExportMessages,
) -> Result<answer::ExportedPage, Refusal> {
    Ok(messages::page(&session.shared, rooms, after).await?)
}
