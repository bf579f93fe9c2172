//! Asks the node which messages it has already, where the ids alone do not keep an import from adding them again.

use std::collections::{HashMap, HashSet};

use chat_protocol::control::{answer, request};
use chat_protocol::{MessageId, RoomKey, Uid};

use super::archive::Archive;
use super::history::{Identity, ImportedHistory, Parent, Posts, StoredPost, Thread};
use super::placing::{Shares, place_channels, place_closed_channels};
use super::skipped::Skipped;
use crate::host::{ImportError, Node, failure};
use crate::options::ImportFormat;

/// Maximum ids in one request.
const IDS_MAX: usize = 1000;

/// Fits the history to what the chat has. Returns the number of messages that it has removed because they are here.
pub(super) async fn compare(
    history: &mut ImportedHistory,
    format: ImportFormat,
    node: &mut impl Node,
) -> Result<usize, ImportError> {
    check_other_chat(history, node).await?;
    place_closed_channels(history, node).await?;
    let former_rooms = keep_former_ids(history, node).await?;
    let shares = match format {
        ImportFormat::Slack | ImportFormat::Mattermost => find_shares(history, node).await?,
        ImportFormat::Irc | ImportFormat::Json => Shares::new(),
    };
    place_channels(history, &shares, node).await?;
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

/// Nobody who has an account is renamed, so their mentions keep the name too.
pub(super) async fn keep_claimed_names(
    archive: &mut Archive,
    node: &mut impl Node,
) -> Result<(), ImportError> {
    let answer::ImportedPeople { people } = node.control(request::ImportedPeople {}).await?;
    for person in people
        .into_iter()
        .filter(|person| person.claimed_by.is_some())
    {
        archive.keep_name(person.uid, person.name);
    }
    Ok(())
}

async fn check_other_chat(
    history: &ImportedHistory,
    node: &mut impl Node,
) -> Result<(), ImportError> {
    let Some(id) = history.original_id.clone() else {
        return Ok(());
    };
    let found = node
        .control(request::FindImported { ids: vec![id] })
        .await?;
    if found.rooms == [None] {
        return Ok(());
    }
    Err(failure(
        "this chat has the messages of that export already, and would get them twice: import it into a new chat",
    ))
}

/// Lets each post that version 0.2.0 has imported keep its id. Returns, for the rooms of these posts, where they are.
async fn keep_former_ids(
    history: &mut ImportedHistory,
    node: &mut impl Node,
) -> Result<HashMap<u32, RoomKey>, ImportError> {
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

/// Finds the rooms in which the chat has the posts of each channel.
async fn find_shares(
    history: &mut ImportedHistory,
    node: &mut impl Node,
) -> Result<Shares, ImportError> {
    let channel = |posts: &Posts, at: usize| match &history.rooms[posts.entries[at].room as usize] {
        RoomKey::Room(name) => Some(name),
        RoomKey::Direct(..) => None,
    };
    let asked = indexes(&history.posts, |posts, at| channel(posts, at).is_some());
    let mut shares = Shares::new();
    let mut previous = None;
    let note = |posts: &mut Posts, at: usize, post: StoredPost, room: Option<RoomKey>| {
        let id = posts.id(at, &post);
        if let (Some(channel), Some(RoomKey::Room(room))) = (channel(posts, at), room)
            && previous.replace(id.clone()) != Some(id)
        {
            let rooms = shares.entry(channel.clone()).or_default();
            let share = rooms.entry(room).or_default();
            share.messages += post.texts.len();
            share.newest = share.newest.max(posts.entries[at].ts);
        }
    };
    look_up(&mut history.posts, &asked, node, own_id, note).await?;
    Ok(shares)
}

/// Counts the replies whose thread begins neither in these files nor in the chat.
async fn count_missing_parents(
    history: &mut ImportedHistory,
    node: &mut impl Node,
) -> Result<(), ImportError> {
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
    node: &mut impl Node,
) -> Result<usize, ImportError> {
    let asked = indexes(&history.posts, |_, _| true);
    let mut known = 0;
    let mut previous = None;
    let mut needed = HashSet::new();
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
    node: &mut impl Node,
    id_of: impl Fn(&Posts, usize, &StoredPost) -> Option<MessageId>,
    mut handle: impl FnMut(&mut Posts, usize, StoredPost, Option<RoomKey>),
) -> Result<(), ImportError> {
    for batch in asked.chunks(IDS_MAX) {
        let mut read = Vec::new();
        let mut ids = Vec::new();
        for at in batch.iter().map(|at| *at as usize) {
            let mut post = posts.read(at).map_err(failure)?;
            post.texts.fill(String::new());
            let id = id_of(posts, at, &post);
            read.push((at, post, id.is_some()));
            ids.extend(id);
        }
        let request = request::FindImported { ids };
        let answer::Found { rooms } = node.control(request).await?;
        let mut rooms = rooms.into_iter();
        for (at, post, has_id) in read {
            let room = if has_id { rooms.next().flatten() } else { None };
            handle(posts, at, post, room);
        }
    }
    Ok(())
}
