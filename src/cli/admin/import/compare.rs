//! Asks the node which messages it has already, where the ids alone do not keep an import from adding them again.

use std::collections::{HashMap, HashSet};

use chat_protocol::control::{ControlAnswer, ControlRequest, FoundRoom};
use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::{MessageId, RoomKey, RoomName, RoomNameExt, Uid};

use super::history::{Identity, ImportedHistory, Parent, Posts, StoredPost, Thread};
use super::skipped::Skipped;
use super::upload::other_version;
use crate::cli::admin::control_client::ControlClient;
use crate::cli::args::ImportFormat;
use crate::cli::process::exit_error::{ExitError, failure};

/// Maximum ids in one request.
const IDS_MAX: usize = 1000;

/// So many posts of a channel, besides its oldest, tell whether it was imported before. The oldest may have expired.
const SAMPLES_MAX: usize = 32;

/// Fits the history to what the chat has. Returns the number of messages that it has removed because they are here.
pub(super) async fn compare(
    history: &mut ImportedHistory,
    format: ImportFormat,
    node: &mut ControlClient,
) -> Result<usize, ExitError> {
    let former_rooms = keep_former_ids(history, node).await?;
    let with_posts = match format {
        ImportFormat::Slack | ImportFormat::Mattermost => rooms_with_posts(history, node).await?,
        ImportFormat::Irc | ImportFormat::Json => HashMap::new(),
    };
    place_channels(history, &with_posts, node).await?;
    match format {
        ImportFormat::Json => return remove_known(history, node).await,
        ImportFormat::Mattermost => {}
        ImportFormat::Slack => count_missing_parents(history, node).await?,
        // Version 0.2.0 made a room of each dated file. The channel's own room would get nothing but its topic.
        ImportFormat::Irc => history.topics.retain(|room, _| {
            let found = former_rooms.get(room);
            found.is_none_or(|found| *found == history.rooms[*room as usize])
        }),
    }
    Ok(0)
}

/// Lets each post that version 0.2.0 has imported keep its id. Returns, for the rooms of these posts, where they are.
async fn keep_former_ids(
    history: &mut ImportedHistory,
    node: &mut ControlClient,
) -> Result<HashMap<u32, RoomKey>, ExitError> {
    let mut rooms = HashMap::new();
    let mut taken_from: HashMap<Uid, usize> = HashMap::new();
    let asked = indexes(&history.posts, |posts, at| {
        posts.entries[at].identity == Identity::HasFormer
    });
    let former_id = |_: &Posts, _, post: &StoredPost| post.former_id.clone();
    let keep = |posts: &mut Posts, at: usize, post: StoredPost, room: Option<RoomKey>| {
        let Some(room) = room else { return };
        posts.entries[at].identity = Identity::UsesFormer;
        rooms.insert(posts.entries[at].room, room);
        if posts.id(at, &post).uid() != post.author {
            *taken_from.entry(post.author).or_default() += 1;
        }
    };
    look_up(&mut history.posts, &asked, node, former_id, keep).await?;
    let has_lost_all = |uid: &Uid| {
        let taken = taken_from.get(uid);
        taken.is_some() && taken == history.post_counts.get(uid)
    };
    history.people.retain(|person| !has_lost_all(&person.uid));
    Ok(rooms)
}

/// Lets each open channel go on in its room, whatever either is called now. A new one goes where its name leads, unless
/// another channel of these files is there.
async fn place_channels(
    history: &mut ImportedHistory,
    with_posts: &HashMap<RoomKey, Vec<RoomName>>,
    node: &mut ControlClient,
) -> Result<(), ExitError> {
    let mut channels = history.channels.clone();
    for listing in history
        .listings
        .iter()
        .filter(|it| it.access == ImportedAccess::Open)
    {
        channels
            .entry(listing.id.clone())
            .or_insert_with(|| listing.name.clone());
    }
    let channels = Vec::from_iter(channels);
    let mut found = find_rooms(&channels, node).await?;
    for ((id, name), found) in channels.iter().zip(&mut found) {
        history.shown_names.insert(
            found.earlier.as_ref().unwrap_or(&found.named).clone(),
            found.shown.clone(),
        );
        // Versions up to 0.3.0 recorded no ids, and gave a renamed channel a second room.
        let rooms = with_posts
            .get(&RoomKey::Room(name.clone()))
            .filter(|_| history.channels.contains_key(id));
        let room = rooms.and_then(|rooms| {
            rooms
                .iter()
                .find(|it| **it == found.named)
                .or(rooms.first())
        });
        found.earlier = found.earlier.take().or(room.cloned());
    }
    let kept: HashSet<RoomName> = found.iter().filter_map(|it| it.earlier.clone()).collect();
    let mut taken: HashSet<RoomName> = found
        .iter()
        .map(|it| it.named.clone())
        .chain(kept.clone())
        .collect();
    let (mut by_id, mut by_name) = (HashMap::new(), HashMap::new());
    for ((id, name), FoundRoom { earlier, named, .. }) in channels.into_iter().zip(found) {
        let mut room = earlier.clone().unwrap_or(named);
        if earlier.is_none() && kept.contains(&room) {
            for number in 2.. {
                let found = find_rooms(&[(id.clone(), name.numbered(number))], node).await?;
                room = found.into_iter().next().ok_or_else(other_version)?.named;
                if taken.insert(room.clone()) {
                    break;
                }
            }
        }
        if history.channels.contains_key(&id) {
            by_name.insert(RoomKey::Room(name), RoomKey::Room(room.clone()));
        }
        by_id.insert(id, room);
    }
    for room in &mut history.rooms {
        *room = by_name.get(room).unwrap_or(room).clone();
    }
    for listing in &mut history.listings {
        listing.room = by_id.get(&listing.id).unwrap_or(&listing.room).clone();
    }
    Ok(())
}

async fn find_rooms(
    channels: &[(String, RoomName)],
    node: &mut ControlClient,
) -> Result<Vec<FoundRoom>, ExitError> {
    let mut found = Vec::new();
    for channels in channels.chunks(IDS_MAX).map(<[_]>::to_vec) {
        match node.ask(&ControlRequest::FindRooms { channels }).await? {
            ControlAnswer::FoundRooms { rooms } => found.extend(rooms),
            _ => return Err(other_version()),
        }
    }
    Ok(found)
}

/// Returns for each open channel the rooms that have some of its posts, that of the oldest first.
async fn rooms_with_posts(
    history: &mut ImportedHistory,
    node: &mut ControlClient,
) -> Result<HashMap<RoomKey, Vec<RoomName>>, ExitError> {
    let is_open = |room: &RoomKey| matches!(room, RoomKey::Room(it) if !it.is_of_private_room());
    let entries = &history.posts.entries;
    let mut samples: HashMap<u32, Vec<u32>> = HashMap::new();
    // The entries are in the order of a hash, so the first ones of a room are a random sample.
    for (at, entry) in (0..).zip(entries) {
        let sample = samples.entry(entry.room).or_insert_with(|| vec![at]);
        if sample.len() <= SAMPLES_MAX {
            sample.push(at);
        }
        if entry.ts < entries[sample[0] as usize].ts {
            sample[0] = at;
        }
    }
    samples.retain(|room, _| is_open(&history.rooms[*room as usize]));
    let asked: Vec<u32> = samples.into_values().flatten().collect();
    let mut found = HashMap::<_, Vec<_>>::new();
    let note = |posts: &mut Posts, at: usize, _, room: Option<RoomKey>| {
        if let Some(RoomKey::Room(room)) = room.filter(is_open) {
            let channel = history.rooms[posts.entries[at].room as usize].clone();
            found.entry(channel).or_default().push(room);
        }
    };
    look_up(&mut history.posts, &asked, node, own_id, note).await?;
    Ok(found)
}

/// Counts the replies whose thread begins neither in these files nor in the chat.
async fn count_missing_parents(
    history: &mut ImportedHistory,
    node: &mut ControlClient,
) -> Result<(), ExitError> {
    let asked = indexes(&history.posts, |posts, at| {
        posts.entries[at].thread == Thread::Outside
    });
    let parent_id = |_: &Posts, _, post: &StoredPost| post.reply_to.as_ref().and_then(Parent::id);
    let count = |_: &mut Posts, _, _, room: Option<RoomKey>| {
        let is_missing = room.is_none();
        history.skipped.add(Skipped::Threads, is_missing.into());
    };
    look_up(&mut history.posts, &asked, node, parent_id, count).await
}

/// Removes the messages that the chat has, the topics of their rooms, and the people who then have no part in the
/// history. Our own export lacks the ids of edits, reactions, topics and private rooms, so the node cannot recognize them.
async fn remove_known(
    history: &mut ImportedHistory,
    node: &mut ControlClient,
) -> Result<usize, ExitError> {
    let asked = indexes(&history.posts, |_, _| true);
    let (mut known, mut previous, mut needed) = (0, None, HashSet::new());
    let remove = |posts: &mut Posts, at: usize, post: StoredPost, room: Option<RoomKey>| {
        if room.is_none() {
            needed.extend(post.reactions.into_iter().map(|reaction| reaction.author));
            needed.insert(post.author);
            return;
        }
        posts.entries[at].is_removed = true;
        history.topics.remove(&posts.entries[at].room);
        let id = posts.id(at, &post);
        known += usize::from(previous.replace(id.clone()) != Some(id));
    };
    look_up(&mut history.posts, &asked, node, own_id, remove).await?;
    history.remove_empty_private_rooms();
    history
        .people
        .retain(|person| needed.contains(&person.uid) || !person.rooms.is_empty());
    Ok(known)
}

fn indexes(posts: &Posts, is_wanted: impl Fn(&Posts, usize) -> bool) -> Vec<u32> {
    let wanted = (0..posts.entries.len()).filter(|at| is_wanted(posts, *at));
    wanted.map(|at| at as u32).collect()
}

fn own_id(posts: &Posts, at: usize, post: &StoredPost) -> Option<MessageId> {
    Some(posts.id(at, post))
}

/// Calls `handle` for each `asked` post, with the room in which the chat has the message that `id_of` names for it.
async fn look_up(
    posts: &mut Posts,
    asked: &[u32],
    node: &mut ControlClient,
    id_of: impl Fn(&Posts, usize, &StoredPost) -> Option<MessageId>,
    mut handle: impl FnMut(&mut Posts, usize, StoredPost, Option<RoomKey>),
) -> Result<(), ExitError> {
    for batch in asked.chunks(IDS_MAX) {
        let (mut read, mut ids) = (Vec::new(), Vec::new());
        for at in batch.iter().map(|at| *at as usize) {
            let mut post = posts.read(at).map_err(failure)?;
            post.texts.clear();
            let id = id_of(posts, at, &post);
            read.push((at, post, id.is_some()));
            ids.extend(id);
        }
        let request = ControlRequest::FindImported { ids };
        let ControlAnswer::Found { rooms } = node.ask(&request).await? else {
            return Err(other_version());
        };
        let mut rooms = rooms.into_iter();
        for (at, post, has_id) in read {
            let room = if has_id { rooms.next().flatten() } else { None };
            handle(posts, at, post, room);
        }
    }
    Ok(())
}
