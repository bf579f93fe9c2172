//! Sends the notices about unread messages and people. They go only to *watchers*: users with a session on this node that
//! has asked `unread`, `directory` or `notify`. So simple clients and scripts get none.

use std::collections::{BTreeSet, HashMap, HashSet, VecDeque};
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::requests::{Person, ThreadState};
use chat_protocol::{MessageId, RoomKey, RoomName, ServerFrame, Uid};

use super::Shared;
use crate::hub::{ChannelKey, RingLine};
use crate::online::presence::Notice;

/// Maximum people whom one user watches. A client begins anew long before, so this serves several devices.
const WATCHED_MAX: usize = 1_000;

#[derive(Default)]
pub(crate) struct Watchers(Mutex<State>);

/// A moment in the order of all users' changes to what they have read.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
pub(crate) struct ReadingStamp(u64);

/// How the counts of a room have changed.
pub(crate) enum CountChange {
    Unknown,
    /// This reply is a mention.
    Reply(MessageId),
    /// They can only have fallen.
    Read,
}

#[derive(Default)]
struct State {
    users: HashMap<Uid, Watcher>,
    /// The reverse of [`Watcher::watched`].
    watched_by: HashMap<Uid, HashSet<Uid>>,
    /// The watched people whose presence may have changed since their watchers were last told.
    changed: BTreeSet<Uid>,
    /// The entry of each watched person as the watchers have it; `None` if they have different ones.
    described: HashMap<Uid, Option<Person>>,
    last_reading: ReadingStamp,
}

impl State {
    /// Returns the stamp of the user's previous change; `None` if the user is no watcher.
    fn note_reading(&mut self, uid: &Uid) -> Option<ReadingStamp> {
        self.last_reading.0 += 1;
        Some(std::mem::replace(
            &mut self.users.get_mut(uid)?.last_reading,
            self.last_reading,
        ))
    }

    fn unwatch(&mut self, uid: &Uid, person: &Uid) {
        if let Some(watchers) = self.watched_by.get_mut(person)
            && watchers.remove(uid)
            && watchers.is_empty()
        {
            self.watched_by.remove(person);
            self.described.remove(person);
        }
    }
}

#[derive(Default)]
struct Watcher {
    /// The rooms in which the user has an unread mention without being in them.
    mentioned_in: HashSet<RoomName>,
    /// Whether the user has a list of rooms, and has not yet heard that it is out of date.
    awaits_room_change: bool,
    has_all_rooms: bool,
    people: Interest,
    /// The people whom the user's clients show, the last named one last.
    watched: VecDeque<Uid>,
    last_reading: ReadingStamp,
}

/// The set of people whose changes a user's clients need. It only grows while the user has a session.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Interest {
    #[default]
    Unknown,
    Watched,
    /// A client has the whole directory.
    Everybody,
}

impl Watchers {
    pub fn add(&self, uid: &Uid) {
        lock(&self.0).users.entry(uid.clone()).or_default();
    }

    /// Take the stamp before reading a state for [`Shared::tell_thread_state`].
    pub fn reading_stamp(&self) -> ReadingStamp {
        lock(&self.0).last_reading
    }

    /// Call it after storing a change of what the user has read, and before telling any session of it.
    pub fn note_reading(&self, uid: &Uid) {
        lock(&self.0).note_reading(uid);
    }

    pub fn add_with_directory(&self, uid: &Uid, is_partial: bool) {
        let mut state = lock(&self.0);
        let watcher = state.users.entry(uid.clone()).or_default();
        watcher.people = watcher.people.max(if is_partial {
            Interest::Watched
        } else {
            Interest::Everybody
        });
    }

    /// Makes a watcher hear of these people's changes, in place of those whom it has named longest ago.
    pub fn watch_people(&self, uid: &Uid, people: &BTreeSet<Uid>) {
        let mut state = lock(&self.0);
        let Some(Watcher { watched, .. }) = state.users.get_mut(uid) else {
            return;
        };
        watched.retain(|person| !people.contains(person));
        watched.extend(people.iter().cloned());
        for person in Vec::from_iter(watched.drain(..watched.len().saturating_sub(WATCHED_MAX))) {
            state.unwatch(uid, &person);
        }
        for person in people {
            state
                .watched_by
                .entry(person.clone())
                .or_default()
                .insert(uid.clone());
        }
    }

    /// Records the entries that one watcher gets in an answer.
    pub fn note_answered(&self, people: &[Person]) {
        let State {
            watched_by,
            described,
            ..
        } = &mut *lock(&self.0);
        for person in people
            .iter()
            .filter(|person| watched_by.contains_key(&person.uid))
        {
            let entry = described
                .entry(person.uid.clone())
                .or_insert_with(|| Some(person.clone()));
            entry.take_if(|known| known != person);
        }
    }

    /// Records the entry that all watchers get, and returns whether it is new to one of them. An unchanged entry would reveal
    /// that the person has entered or left some room.
    pub fn is_news(&self, person: &Person) -> bool {
        let mut state = lock(&self.0);
        state.watched_by.contains_key(&person.uid)
            && state
                .described
                .insert(person.uid.clone(), Some(person.clone()))
                .flatten()
                .as_ref()
                != Some(person)
    }

    pub fn note_presence(&self, notice: &Notice) {
        let State {
            watched_by,
            changed,
            ..
        } = &mut *lock(&self.0);
        let mut note =
            |uid: &Uid| changed.extend(watched_by.contains_key(uid).then(|| uid.clone()));
        match notice {
            Notice::Joined { user, .. } => note(&user.uid),
            Notice::Left { uid, .. } | Notice::Away { uid, .. } | Notice::Renamed { uid, .. } => {
                note(uid)
            }
            Notice::Batch { joined, left, .. } => joined
                .iter()
                .map(|user| &user.uid)
                .chain(left)
                .for_each(note),
        }
    }

    pub fn take_changed(&self) -> BTreeSet<Uid> {
        std::mem::take(&mut lock(&self.0).changed)
    }

    pub fn watching(&self, person: &Uid) -> Vec<Uid> {
        lock(&self.0)
            .watched_by
            .get(person)
            .into_iter()
            .flatten()
            .cloned()
            .collect()
    }

    /// Returns the watchers who hear of everybody's changes.
    pub fn of_everybody(&self) -> Vec<Uid> {
        let state = lock(&self.0);
        let all = state
            .users
            .iter()
            .filter(|(_, watcher)| watcher.people != Interest::Watched);
        all.map(|(uid, _)| uid.clone()).collect()
    }

    pub fn contains(&self, uid: &Uid) -> bool {
        lock(&self.0).users.contains_key(uid)
    }

    pub fn all(&self) -> Vec<Uid> {
        lock(&self.0).users.keys().cloned().collect()
    }

    /// Records whether a watcher has an unread mention in a room without being in it. Such a user does not see the room's
    /// edits and deletions, which can end the mention.
    pub fn set_mentioned_in(&self, uid: &Uid, room: &RoomName, has_mentions: bool) {
        if let Some(watcher) = lock(&self.0).users.get_mut(uid) {
            if has_mentions {
                watcher.mentioned_in.insert(room.clone());
            } else {
                watcher.mentioned_in.remove(room);
            };
        }
    }

    /// Makes a watcher hear of the next change in the list of rooms.
    pub fn await_room_change(&self, uid: &Uid, is_whole: bool) {
        if let Some(watcher) = lock(&self.0).users.get_mut(uid) {
            watcher.awaits_room_change = true;
            watcher.has_all_rooms |= is_whole;
        }
    }

    /// Returns the watchers who hear of every open room that comes or goes. In a large chat, that happens all the time.
    pub fn of_all_rooms(&self, is_large: bool) -> Vec<Uid> {
        let state = lock(&self.0);
        let all = state
            .users
            .iter()
            .filter(|(_, watcher)| watcher.has_all_rooms || !is_large);
        all.map(|(uid, _)| uid.clone()).collect()
    }

    fn take_room_change(&self, uid: &Uid) -> bool {
        let watchers = &mut lock(&self.0).users;
        watchers
            .get_mut(uid)
            .is_some_and(|watcher| std::mem::take(&mut watcher.awaits_room_change))
    }

    pub fn mentioned_in(&self, room: &RoomName) -> Vec<Uid> {
        let watchers = &lock(&self.0).users;
        let mentioned = watchers
            .iter()
            .filter(|(_, watcher)| watcher.mentioned_in.contains(room));
        mentioned.map(|(uid, _)| uid.clone()).collect()
    }
}

impl Shared {
    /// Forgets the watchers who have no session here any more.
    pub(crate) fn sweep_watchers(&self) {
        let is_connected = |uid: &Uid| self.hub.find(&ChannelKey::Personal(uid.clone())).is_some();
        let mut state = lock(&self.watchers.0);
        for (uid, gone) in Vec::from_iter(state.users.extract_if(|uid, _| !is_connected(uid))) {
            gone.watched
                .iter()
                .for_each(|person| state.unwatch(&uid, person));
        }
    }

    /// Returns whether some session of the user, on any node, gets the room's messages.
    pub(crate) fn has_session_in(&self, uid: &Uid, room: &RoomKey) -> bool {
        match room {
            RoomKey::Room(name) => self
                .lock_people()
                .presence
                .rooms_of(uid)
                .any(|open| open == name),
            RoomKey::Direct(..) => true,
        }
    }

    /// Sends a notice to those of these users who are watchers.
    pub(crate) fn tell_watchers<'a>(
        &self,
        users: impl IntoIterator<Item = &'a Uid>,
        notice: ServerFrame,
    ) {
        let encode = |frame: &ServerFrame| RingLine::passing(frame.encode(), None);
        let line = encode(&notice);
        for uid in users.into_iter().filter(|uid| self.watchers.contains(uid)) {
            if let Some(channel) = self.hub.find(&ChannelKey::Personal(uid.clone())) {
                channel.push_passing(if self.access().is_external(uid) {
                    let mut own = notice.clone();
                    self.access().restrict(&mut own, uid);
                    encode(&own)
                } else {
                    line.clone()
                });
            }
        }
    }

    /// Tells these users that their lists of rooms are out of date. Each hears that once, until they ask for a new list.
    pub(crate) fn show_rooms_changed<'a>(&self, users: impl IntoIterator<Item = &'a Uid>) {
        let users = users
            .into_iter()
            .filter(|uid| self.watchers.take_room_change(uid));
        self.tell_watchers(users, ServerFrame::RoomsChanged {});
    }

    pub(crate) fn show_history_changed(&self) {
        self.tell_watchers(&self.watchers.all(), ServerFrame::HistoryChanged {});
    }

    /// Sends a notice with the state of a thread. If the user has read something since `read_at`, the state could undo a
    /// newer one in the client, so it is left out, and the client asks.
    pub(crate) fn tell_thread_state(
        &self,
        uid: &Uid,
        state: Option<ThreadState>,
        read_at: ReadingStamp,
        notice: impl FnOnce(Option<Box<ThreadState>>) -> ServerFrame,
    ) {
        let channel = self.hub.find(&ChannelKey::Personal(uid.clone()));
        // The lock keeps the notices in the order of their checks.
        let mut watchers = lock(&self.watchers.0);
        if let (Some(channel), Some(changed_at)) = (channel, watchers.note_reading(uid)) {
            let body = notice(state.filter(|_| changed_at <= read_at).map(Box::new));
            channel.push_passing(RingLine::passing(body.encode(), None));
        }
    }

    /// Tells the user's sessions to ask for the counts of a room again; of all rooms, if `room` is `None`.
    pub(crate) fn show_unread_changed(&self, uid: &Uid, room: Option<&RoomKey>) {
        self.watchers.note_reading(uid);
        self.show_count_change(uid, room, CountChange::Unknown);
    }

    pub(crate) fn show_count_change(&self, uid: &Uid, room: Option<&RoomKey>, change: CountChange) {
        if self.watchers.contains(uid) && room.is_none_or(|room| self.access().may_see(room, uid)) {
            let room = room.map(|room| self.access().room_label(room, uid));
            let (reply, only_read) = match change {
                CountChange::Unknown => (None, None),
                CountChange::Reply(id) => (Some(id), None),
                CountChange::Read => (None, Some(true)),
            };
            self.tell_watchers(
                [uid],
                ServerFrame::UnreadChanged {
                    room,
                    reply,
                    only_read,
                },
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_entry_is_sent_only_if_some_watcher_has_another_one() {
        let [online, away]: [Person; 2] = ["online", "away"].map(|presence| {
            serde_json::from_value(
                json!({"name": "ann", "uid": "aaaaaaaaaaaa", "presence": presence}),
            )
            .unwrap()
        });
        let watchers = Watchers::default();
        let watcher = Uid::parse("bbbbbbbbbbbb").unwrap();
        watchers.add(&watcher);
        watchers.watch_people(&watcher, &BTreeSet::from([online.uid.clone()]));
        watchers.note_answered(std::slice::from_ref(&online));
        assert_eq!(
            [&online, &away, &away].map(|it| watchers.is_news(it)),
            [false, true, false]
        );

        // A second device asks during a short return.
        watchers.note_answered(&[online]);
        assert!(watchers.is_news(&away));
    }
}
