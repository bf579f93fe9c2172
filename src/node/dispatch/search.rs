//! `search` finds messages, and `room_files` those with files.

use chat_protocol::limits::{HISTORY_DEFAULT, SEARCH_DEFAULT};
use chat_protocol::requests::ExtensionBody;
use chat_protocol::server::Results;
use chat_protocol::{RoomKey, RoomRef, ServerFrame, Ts};

use super::{RequestContext, RequestError};
use crate::session::{Answer, Handling};
use crate::store::{Query, Scope, SearchHits, StoreError};

pub(super) fn search(
    context: &RequestContext,
    query: &str,
    room: Option<RoomRef>,
    before: Option<Ts>,
    limit: Option<usize>,
) -> Result<Handling, RequestError> {
    let mut query = Query::parse(query)?;
    context.shared.accounts.look(|accounts| {
        query.add_all_former_names(|name| accounts.names_before(name));
    });
    query.before = [query.before, before].into_iter().flatten().min();
    let scope = scope(context, room.as_ref(), &query.rooms)?;
    let limit = limit.unwrap_or(SEARCH_DEFAULT);
    Ok(context.run_alone(move |context| async move {
        let found = find(&context, query, scope, limit).await?;
        let mut messages = found.messages;
        messages.retain_mut(|message| {
            let Ok(room) = RoomKey::try_from(message.room.clone()) else {
                return false;
            };
            context.view(&room).apply_to(message);
            context.check_still_visible(&room).is_ok()
        });
        Ok(Answer::frame(ServerFrame::Results(Results {
            re: context.re,
            messages,
            more: found.more,
            indexed: (!found.indexed).then_some(false),
        })))
    }))
}

pub(super) async fn files(
    context: &RequestContext,
    room: &RoomRef,
    before: Option<Ts>,
) -> Result<ExtensionBody, RequestError> {
    let room = context.authorize_room(room)?;
    let scope = Scope {
        rooms: context.stored_rooms(&room),
        directs_of: None,
    };
    let found = find(context, Query::files(before), scope, HISTORY_DEFAULT).await?;
    context.check_still_visible(&room)?;
    let view = context.view(&room);
    Ok(ExtensionBody::RoomFiles {
        messages: view.messages(found.messages),
        room: view.label,
        more: found.more,
        indexed: found.indexed,
    })
}

/// Searches the rooms in `scope`. If the scope includes the user's direct conversations, also searches the
/// conversations of guest accounts that the same person used earlier.
async fn find(
    context: &RequestContext,
    query: Query,
    mut scope: Scope,
    limit: usize,
) -> Result<SearchHits, StoreError> {
    let store = &context.shared.store;
    let mut former = context.shared.people().identities(&context.user.uid);
    former.remove(0);
    if scope.directs_of.is_some() && !former.is_empty() {
        let read = store.read(move |reader| {
            let directs = former.iter().map(|guest| reader.directs(guest));
            directs.collect::<Result<Vec<_>, _>>()
        });
        let directs = read.await?.into_iter().flatten();
        scope.rooms.extend(directs.map(|summary| summary.room));
    }
    store.search(query, scope, limit).await
}

/// Returns the rooms to search. `room` is the request's `room` field, and `typed` are the rooms that the query text
/// names. If both are empty, the search covers all rooms of the session and the user's direct conversations. Refuses
/// rooms that the user may not read.
fn scope(
    context: &RequestContext,
    room: Option<&RoomRef>,
    typed: &[RoomRef],
) -> Result<Scope, RequestError> {
    let one = room.map(|room| context.authorize_room(room)).transpose()?;
    let typed: Vec<RoomKey> = typed
        .iter()
        .map(|room| context.authorize_room(room))
        .collect::<Result<_, _>>()?;
    let rooms = match one {
        Some(room) if typed.is_empty() || typed.contains(&room) => vec![room],
        // The query text names only rooms other than the request's `room`, so no message can match both filters.
        Some(_) => Vec::new(),
        None if typed.is_empty() => {
            let rooms = context.user.rooms().into_iter().map(RoomKey::Room);
            return Ok(Scope {
                rooms: rooms.collect(),
                directs_of: Some(context.user.uid.clone()),
            });
        }
        None => typed,
    };
    let stored = rooms.iter().flat_map(|room| context.stored_rooms(room));
    Ok(Scope {
        rooms: stored.collect(),
        directs_of: None,
    })
}
