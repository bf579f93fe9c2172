//! Gives the operator's `chat export` the open rooms, which everybody in the chat may read.

use chat_protocol::control::answer;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::server::RoomInfo;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, Ts};

use crate::shared::Shared;

pub(super) async fn open_rooms(shared: &Shared) -> Result<answer::OpenRooms, Refusal> {
    let all = shared.store.read(|log| log.rooms()).await?;
    let open = all.into_iter().filter_map(|summary| match summary.room {
        RoomKey::Room(name) if is_open(shared, &name) => {
            let info = RoomInfo {
                room: shared.access().open_name(&name).to_string(),
                topic: summary.topic,
                total: 0,
                private: false,
                joined: false,
                last: summary.last,
                unread: 0,
                visited: false,
                own: false,
                user: None,
            };
            Some((name, info))
        }
        RoomKey::Room(_) | RoomKey::Direct(..) => None,
    });
    let rooms = open.collect();
    Ok(answer::OpenRooms { rooms })
}

pub(super) async fn messages(
    shared: &Shared,
    room: RoomName,
    after: Ts,
) -> Result<answer::Messages, Refusal> {
    let key = [RoomKey::Room(room.clone())];
    let page = shared
        .store
        .read(move |log| log.after(&key, after, HISTORY_MAX, &log.held()?));
    let mut page = page.await?;
    if !is_open(shared, &room) {
        return Err(Refusal::new(
            ErrorCode::NoSuchRoom,
            "that is not a public room",
        ));
    }
    let name = shared.access().open_name(&room).to_string();
    for message in &mut page.messages {
        message.room.clone_from(&name);
    }
    Ok(answer::Messages {
        messages: page.messages,
        more: page.more,
    })
}

fn is_open(shared: &Shared, room: &RoomName) -> bool {
    !room.is_of_private_room() && !shared.access().is_private(room)
}
