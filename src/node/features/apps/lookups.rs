//! The requests by which an app looks up its rooms and people. `events` has those for its events.

use chat_protocol::fact::Rank;
use chat_protocol::requests::AppRoom;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, answer, request};

use crate::features::people;
use crate::handler::{RequestContext, RequestError, pagination};
use crate::session::Rights;
use crate::store::StoreError;

const ROOM_ID_CHARS: usize = 12;

pub(super) async fn rooms(
    context: &RequestContext,
    _: request::AppRooms,
) -> Result<answer::AppRooms, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let Rights::App { rooms, read } = shared
        .accounts
        .read(|accounts| crate::session::rights::rights_of(accounts, uid))
    else {
        return Err(no_app().into());
    };
    let with_topics = shared.store.read(move |reader| {
        let with_topic = |room: RoomName| Ok((reader.topic(&RoomKey::Room(room.clone()))?, room));
        rooms
            .into_iter()
            .map(with_topic)
            .collect::<Result<Vec<_>, StoreError>>()
    });
    let rooms = with_topics.await?.into_iter().filter_map(|(topic, name)| {
        let room = shared.access().visible_channel(&name, uid)?.room_label()?;
        let labels = shared.access().channels_for(&name, uid).into_iter();
        Some(AppRoom {
            id: room_id(&name),
            former: labels
                .filter_map(|channel| channel.room_label())
                .filter(|label| *label != room)
                .collect(),
            topic: topic
                .filter(|_| read)
                .map(|topic| topic.topic)
                .unwrap_or_default(),
            archived: shared.access().is_archived(&name),
            room,
        })
    });
    Ok(answer::AppRooms {
        rooms: rooms.collect(),
        read,
    })
}

pub(super) async fn conversations(
    context: &RequestContext,
    request::AppConversations { after }: request::AppConversations,
) -> Result<answer::AppConversations, RequestError> {
    let app = &context.user.uid;
    let asked = context.user.uid.clone();
    check_is_app(context)?;
    let rooms = context
        .shared
        .store
        .read(move |reader| reader.directs(&asked))
        .await?;
    let users = Vec::from_iter(
        rooms
            .iter()
            .filter_map(|summary| summary.room.other_side(app).cloned()),
    );
    let page = pagination::page(users, after, |uid| uid.as_str());
    Ok(answer::AppConversations {
        users: page.items,
        next: page.next,
    })
}

pub(super) async fn roles(
    context: &RequestContext,
    request::FindRoles { users }: request::FindRoles,
) -> Result<answer::Roles, Refusal> {
    let people = people::find_users(context, request::FindUsers { users, watch: None })
        .await?
        .people;
    Ok(context.shared.accounts.read(|accounts| {
        let at_least = |rank| {
            let users = people.iter().map(|person| person.uid.clone());
            users
                .filter(|uid| accounts.rank(uid) >= rank && !accounts.is_removed(uid))
                .collect()
        };
        answer::Roles {
            administrators: at_least(Rank::Administrator),
            owners: at_least(Rank::Owner),
        }
    }))
}

pub(super) async fn names(
    context: &RequestContext,
    _: request::Bots,
) -> Result<answer::Bots, Refusal> {
    let names = context
        .shared
        .accounts
        .read(|accounts| accounts.bots_seen_by(&context.user.uid));
    Ok(answer::Bots { names })
}

pub(super) fn check_is_app(context: &RequestContext) -> Result<(), Refusal> {
    matches!(context.user.rights, Rights::App { .. })
        .then_some(())
        .ok_or_else(no_app)
}

/// A room's name in the log never changes.
pub(super) fn room_id(room: &RoomName) -> String {
    short_hash(room.as_str(), ROOM_ID_CHARS)
}

pub(super) fn short_hash(text: &str, chars: usize) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..chars].to_owned()
}

pub(super) fn no_app() -> Refusal {
    Refusal::new(ErrorCode::Forbidden, "only an app can ask this")
}
