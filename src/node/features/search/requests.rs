//! `search` finds messages in the session's rooms, `find` in all that the user may read, and `room_files` those with files.

use chat_protocol::limits::{HISTORY_DEFAULT, SEARCH_DEFAULT};
use chat_protocol::server::{Message, Results};
use chat_protocol::{RoomKey, RoomRef, answer, request};

use super::authors::{Authors, add_other_names};
use crate::handler::{RequestContext, RequestError, existing_room};
use crate::store::{Query, Scope, SearchHits, StoreError, WideSyntax};

pub(super) async fn search(
    context: &RequestContext,
    request::Search {
        query,
        room,
        before,
        limit,
    }: request::Search,
) -> Result<answer::Results, RequestError> {
    let mut query = Query::parse(&query)?;
    add_other_names(context, &mut query);
    query.before = [query.before, before].into_iter().flatten().min();
    let scope = scope(context, room.as_ref(), &query.rooms)?;
    let limit = limit.unwrap_or(SEARCH_DEFAULT);
    let found = find(context, query, scope, limit).await?;
    Ok(Results {
        indexed: (!found.is_indexed()).then_some(false),
        messages: shown(context, found.messages),
        more: found.more,
    })
}

/// Answers `find`.
pub(super) async fn wide(
    context: &RequestContext,
    request::Find {
        query,
        room,
        before,
        limit,
        exclude,
    }: request::Find,
) -> Result<answer::Found, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let mut authors = Authors::new(context);
    let mut query = Query::parse_wide(
        &query,
        &WideSyntax {
            excludes: exclude == Some(true),
            is_full_name: &|name| !authors.with_full_name(name).is_empty(),
        },
    )?;
    authors.resolve(&mut query)?;
    let mut left_out = Vec::new();
    for excluded in &mut query.excluded {
        authors.resolve(excluded)?;
        let room = existing_room(context, excluded.rooms.first().cloned()).await?;
        left_out.extend(room.iter().flat_map(|room| context.stored_rooms(room)));
    }
    query.excluded_rooms = left_out.iter().map(RoomKey::to_string).collect();
    let exclusions = exclusion_note(&query.typed_exclusions);
    query.before = [query.before, before].into_iter().flatten().min();
    let mut rooms = Vec::new();
    for typed in &query.rooms {
        rooms.extend(existing_room(context, Some(typed.clone())).await?);
    }
    let is_everywhere = room.is_none() && rooms.is_empty();
    if let Some(room) = existing_room(context, room).await? {
        rooms = Vec::from_iter((rooms.is_empty() || rooms.contains(&room)).then_some(room));
    }
    if is_everywhere {
        let all = shared.store.read(|reader| reader.room_names()).await?;
        rooms.extend(
            all.into_iter()
                .map(RoomKey::Room)
                .filter(|room| shared.access().may_see(room, uid)),
        );
    }
    let scope = Scope {
        rooms: rooms
            .iter()
            .flat_map(|room| context.stored_rooms(room))
            .filter(|room| !left_out.contains(room))
            .collect(),
        directs_of: is_everywhere.then(|| uid.clone()),
    };
    let found = find(
        context,
        query,
        scope,
        limit.map_or(SEARCH_DEFAULT, |limit| limit as usize),
    )
    .await?;
    let progress = found.indexed_percent.map(progress_note);
    let notes = Vec::from_iter(
        authors
            .notes(&found.messages)
            .chain(exclusions)
            .chain(progress),
    );
    Ok(answer::Found {
        notes: Some(notes).filter(|notes| !notes.is_empty()),
        indexed: found.is_indexed(),
        messages: shown(context, found.messages),
        more: found.more,
    })
}

fn progress_note(percent: u64) -> String {
    format!("The search index is {percent}% complete.")
}

fn exclusion_note(excluded: &[String]) -> Option<String> {
    (!excluded.is_empty()).then(|| {
        format!(
            "Left out: {}. To search for a minus, use quotes.",
            excluded.join(", ")
        )
    })
}

/// Returns the messages as the user sees them, without those of rooms that the user has lost meanwhile.
fn shown(context: &RequestContext, mut messages: Vec<Message>) -> Vec<Message> {
    messages.retain_mut(|message| {
        let Ok(room) = RoomKey::try_from(message.room.clone()) else {
            return false;
        };
        context.view(&room).apply_to(message);
        context.check_still_visible(&room).is_ok()
    });
    messages
}

pub(super) async fn files(
    context: &RequestContext,
    request::RoomFiles { room, before }: request::RoomFiles,
) -> Result<answer::RoomFiles, RequestError> {
    let room = context.authorize_room(&room)?;
    let scope = Scope {
        rooms: context.stored_rooms(&room),
        directs_of: None,
    };
    let found = find(context, Query::files(before), scope, HISTORY_DEFAULT).await?;
    context.check_still_visible(&room)?;
    let view = context.view(&room);
    Ok(answer::RoomFiles {
        indexed: found.is_indexed(),
        messages: view.messages(found.messages),
        room: view.label,
        more: found.more,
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
    let mut former = context.shared.lock_people().identities(&context.user.uid);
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
                rooms: rooms.flat_map(|room| context.stored_rooms(&room)).collect(),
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
