//! Reads the open rooms for `chat export` at a node's control socket, where the operator needs no account.

use std::path::PathBuf;

use chat_common::dial::is_loopback;
use chat_protocol::control::{TypedControl, answer, request};
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::{RoomName, RoomRef, Ts};

use crate::cli::connection::control_client::ControlClient;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure};

/// Returns the data folder of the node at an address, if this user runs that node on this machine.
pub(super) fn data_of_node_at(address: &str) -> Option<PathBuf> {
    let (_, port) = address.rsplit_once(':')?;
    let is_wanted_address = |known: &str| {
        known == address
            || (is_loopback(address) && is_loopback(known) && known.ends_with(&format!(":{port}")))
    };
    let mut nodes = local_nodes::registered_nodes().into_iter();
    let node = nodes
        .find(|node| is_wanted_address(&node.address) && local_nodes::is_running(&node.data))?;
    Some(node.data)
}

/// Returns the wanted rooms, by default all open ones, and before them the names by which [`load_page`] takes them.
pub(super) async fn choose_rooms(
    data: &PathBuf,
    wanted: &[RoomRef],
) -> Result<(Vec<RoomName>, Vec<RoomInfo>), ExitError> {
    let answer::OpenRooms { rooms } = ask(data, request::OpenRooms {}).await?;
    if wanted.is_empty() {
        return Ok(rooms.into_iter().unzip());
    }
    let find = |room: &RoomRef| {
        let found = rooms.iter().find(|(_, info)| info.room == room.to_string());
        let hint = "for a private room or a conversation, sign in with chat-tui first";
        let lacking = || failure(format!("there is no public room {room}; {hint}"));
        found.cloned().ok_or_else(lacking)
    };
    wanted.iter().map(find).collect()
}

/// Returns the oldest messages after a time, and whether more follow.
pub(super) async fn load_page(
    data: &PathBuf,
    room: &RoomName,
    after: Ts,
) -> Result<(Vec<Message>, bool), ExitError> {
    let room = room.clone();
    let page = ask(data, request::Messages { room, after }).await?;
    Ok((page.messages, page.more))
}

/// Each request has its own connection, because the node would close one while a slow reader holds up the output.
async fn ask<R: TypedControl>(data: &PathBuf, request: R) -> Result<R::Answer, ExitError> {
    ControlClient::connect(Some(data))
        .await?
        .control(request)
        .await
}
