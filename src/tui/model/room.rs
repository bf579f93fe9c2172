//! A room or direct conversation as the signed-in user sees it.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::time::Duration;

use chat_protocol::names::{NameKey, PRIVATE_PREFIX};
use chat_protocol::requests::NamedUser;
use chat_protocol::server::{MemberInfo, Message, UserInfo};
use chat_protocol::{MessageId, Origin, RoomRef, Seq, Ts, Uid, UserName, VersionVector};

use super::directory::group_title;
use super::draft::Draft;
use super::ignored::IgnoredUsers;
use super::room_details::RoomDetails;
use super::timeline::{HistoryEdge, ItemPosition, Timeline};
use super::unread::UnreadCount;
use crate::input::composer::Composer;
use crate::text::sanitize::sanitize_text;

/// A typing notice expires after this time.
pub const TYPING_ENDS: Duration = Duration::from_secs(6);

#[derive(Clone, Debug)]
pub struct TuiRoom {
    /// The name that the nodes use for the room, such as `lobby` or `@bob`.
    pub name: String,
    /// The other user of a direct conversation, as soon as the client knows their id. `None` for a room.
    pub with: Option<Uid>,
    /// Whether the user has opened this conversation by typing the other user's name. If the next room list shows that
    /// the name used to belong to somebody else, the client warns the user.
    pub is_begun: bool,
    /// In a direct conversation, the last known name of the other user.
    pub called: Option<String>,
    pub topic: String,
    /// The number of days after which the room's messages are deleted. `None` if they are kept for good.
    pub retention: Option<u32>,
    pub membership: Membership,
    /// Whether the messages in the next response to a `join` replace all loaded messages. If false, the response has
    /// only the messages that the client has missed, and the client adds them to the loaded ones.
    pub fresh: bool,
    /// Whether the client has received everything that it missed, so that only new messages follow.
    pub caught_up: bool,
    /// Whether messages are missing between the loaded history and the newest live messages. Until they are loaded,
    /// showing the room does not mark it as read.
    pub holes: bool,
    pub people: OnlinePeople,
    /// The members of a private room, as soon as the client knows them.
    pub members: Option<Vec<MemberInfo>>,
    /// Members whom the timeline has announced with "is a member now", and who have not come online since. The timeline
    /// omits their first join notice, which would be redundant.
    pub announced_members: BTreeSet<Uid>,
    pub timeline: Timeline,
    /// Whether the loaded messages must be fetched again.
    pub again: Refresh,
    /// Where the user has scrolled to.
    pub position: ScrollPosition,
    /// The number of messages that arrived while the user was scrolled up.
    pub new_below: u32,
    /// The number of unread messages, as far as the client knows.
    pub unread: u32,
    /// The parts of which `unread` and `mentions` are the sums.
    pub(crate) count: UnreadCount,
    /// The number of unread messages that mention the signed-in user.
    pub mentions: u32,
    /// Whether the user has muted the room: then only mentions count as unread.
    pub muted: bool,
    /// The first unread message at the time when the user opened the room. The timeline shows a line with the word
    /// "new" above it.
    pub first_unread: Option<ItemPosition>,
    /// The message to which the user has jumped, for example from a search result. The timeline shows a marker beside
    /// it.
    pub found: Option<MessageId>,
    /// The read marker: how far this user has read the room.
    pub read: VersionVector,
    /// Whether the client still has to send the read marker to a node, because the marker has moved or the last attempt
    /// failed.
    pub read_lost: bool,
    /// How far this client has received the room's messages and changes. When the user sees the newest message, the
    /// read marker moves to this point.
    pub held: VersionVector,
    /// The typing users, each with the time when the notice expires.
    pub typing: BTreeMap<Uid, (String, Ts)>,
    pub composer: Composer,
    /// The composer's content as it was last saved.
    pub draft: Option<Draft>,
    /// The room from which the user opened this conversation. The client returns there if the node reports that the
    /// other user does not exist.
    pub way_back: Option<String>,
    /// When this client last sent a typing notice. The client uses this time to throttle the notices.
    pub typing_sent: Option<Ts>,
    /// The other people, if this private room is a conversation of three or more.
    pub(crate) group: Option<Vec<NamedUser>>,
    pub(crate) join_plan: JoinPlan,
    /// When the room last had a message, or was shown.
    pub(crate) active_at: Ts,
    /// The first name of a direct conversation, and its key. Computing keys at each lookup is too slow for thousands.
    name_key: Option<(String, NameKey)>,
    pub(crate) is_archived: bool,
    /// Whether the user has asked to join, and the node has yet to make the user a member.
    pub(crate) wants_membership: bool,
    /// The message to go to as soon as the client has joined.
    pub(crate) jump_after_join: Option<MessageId>,
    /// The text of a note that the next message makes obsolete.
    pub(crate) passing_note: Option<String>,
    pub(crate) details: RoomDetails,
}

/// When the client sends `join` for a room in its list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JoinPlan {
    /// It has done so, or the room is a direct conversation.
    Done,
    /// As soon as there is a session, if that has a place for the room.
    Soon,
    /// When the user opens the room. It is one of the user's, but has no place in the session.
    OnDemand,
    /// When the user opens the room. It is listed only because somebody has mentioned the user there.
    WhenShown,
}

/// Whether this client is in the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Membership {
    /// The client waits for the response to its `join`, or for a connection.
    Joining,
    Joined,
    /// The node does not let the user into the room. A note in the room gives the reason.
    Refused,
}

/// Whether the client has to request the loaded messages again because it has switched nodes. The previous node may
/// have had different reactions and edits, and the nodes' version vectors do not reveal such a difference.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Refresh {
    #[default]
    NotNeeded,
    /// The messages older than this time are stale, and are refetched when the room is shown. `None` stands for all
    /// messages.
    Due(Option<Ts>),
    /// The client has requested a page of the messages before this time.
    Asked {
        before: Ts,
        /// Messages that have changed since the request. The response may hold stale copies of them.
        changed: HashSet<MessageId>,
    },
}

/// The people online in the room.
#[derive(Clone, Debug, Default)]
pub struct OnlinePeople {
    pub list: HashMap<Uid, UserInfo>,
    /// The number of people online. In a large room, `list` holds only some of them.
    pub total: u32,
}

/// The visible part of the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ScrollPosition {
    /// The newest message is at the bottom. When a message arrives, the others move up.
    #[default]
    Newest,
    /// The view is pinned, even if messages arrive or load. `top` is the first visible item (a message or a note), and
    /// `row` is the index of that item's first visible row.
    At { top: ItemPosition, row: usize },
}

impl TuiRoom {
    pub fn new(name: &str) -> TuiRoom {
        let mut timeline = Timeline::default();
        timeline.reset(HistoryEdge::More, HistoryEdge::End);
        TuiRoom {
            name: name.to_owned(),
            with: None,
            is_begun: false,
            called: None,
            topic: String::new(),
            retention: None,
            membership: Membership::Joining,
            fresh: !name.starts_with('@'),
            caught_up: name.starts_with('@'),
            holes: false,
            people: OnlinePeople::default(),
            members: None,
            announced_members: BTreeSet::new(),
            timeline,
            again: Refresh::NotNeeded,
            position: ScrollPosition::Newest,
            new_below: 0,
            unread: 0,
            count: UnreadCount {
                is_stale: true,
                ..UnreadCount::default()
            },
            mentions: 0,
            muted: false,
            first_unread: None,
            found: None,
            read: VersionVector::new(),
            read_lost: false,
            held: VersionVector::new(),
            typing: BTreeMap::new(),
            composer: Composer::default(),
            draft: None,
            way_back: None,
            typing_sent: None,
            group: None,
            join_plan: JoinPlan::Done,
            active_at: Ts(0),
            name_key: partner_key(name).map(|key| (name.to_owned(), key)),
            is_archived: false,
            wants_membership: false,
            jump_after_join: None,
            passing_note: None,
            details: RoomDetails::default(),
        }
    }

    pub fn is_direct(&self) -> bool {
        self.name.starts_with('@')
    }

    /// Returns whether this is a conversation of two or more people, in which every message is meant for the user.
    pub(crate) fn is_conversation(&self) -> bool {
        self.is_direct() || self.group.is_some()
    }

    /// Returns whether the node answers requests about the room's messages.
    pub(crate) fn is_entered(&self) -> bool {
        self.is_direct() || (!self.fresh && self.membership == Membership::Joined)
    }

    pub(crate) fn waits_until_shown(&self) -> bool {
        matches!(self.join_plan, JoinPlan::OnDemand | JoinPlan::WhenShown)
    }

    pub(crate) fn note_activity(&mut self, at: Ts) {
        self.active_at = self.active_at.max(at);
    }

    pub(crate) fn has_read(&self, message: &Message) -> bool {
        self.read.covers(&message.origin, message.seq) || self.read.has_retired(message.ts)
    }

    /// Returns whether this is a direct conversation whose name has this key.
    pub(crate) fn is_named(&self, wanted: &NameKey) -> bool {
        match &self.name_key {
            Some((name, key)) if *name == self.name => key == wanted,
            _ => partner_key(&self.name).as_ref() == Some(wanted),
        }
    }

    /// Returns the number of unread messages.
    pub fn all_unread(&self) -> u32 {
        self.unread
    }

    /// Adds a note that disappears with the next message.
    pub(crate) fn add_passing_note(&mut self, now: Ts, text: String) {
        self.timeline.add_note(now, text.clone(), false);
        self.passing_note = Some(text);
    }

    /// Returns the unread count that the client shows for this room. In a muted room, only mentions count.
    pub fn attention_count(&self) -> u32 {
        if self.muted {
            self.personal_unread()
        } else {
            self.all_unread()
        }
    }

    /// Returns the number of unread messages that are addressed to the user: mentions in a room, and all messages in a
    /// direct conversation.
    pub fn personal_unread(&self) -> u32 {
        if self.is_conversation() {
            self.unread
        } else {
            self.mentions
        }
    }

    /// Returns the name for the screen, with `#` before a room's name and `@` before a person's. The result is one line
    /// without control characters.
    pub fn title(&self) -> String {
        let title = match &self.called {
            _ if let Some(people) = &self.group => group_title(people),
            _ if !self.is_direct() => room_title(&self.name),
            // Another user has this name now, so the title says that it is a former name.
            Some(called) if self.name.starts_with("@=") => former_title(called),
            Some(_) | None => self.name.clone(),
        };
        sanitize_text(&title, false)
    }

    /// Returns the room reference for requests. For a direct conversation, the reference uses the other user's id if
    /// that is known, so that messages cannot reach somebody who has taken over the name.
    pub fn to_room_ref(&self) -> Option<RoomRef> {
        let uid = self.with.clone().map(RoomRef::DirectUid);
        uid.or_else(|| RoomRef::parse(&self.name).ok())
    }

    /// Returns whether the client still waits for the first messages of the room.
    pub fn is_loading(&self) -> bool {
        self.membership != Membership::Refused
            && self.timeline.older != HistoryEdge::End
            && self.timeline.messages_newest_first().next().is_none()
    }

    /// Returns how many unread messages are older than all loaded ones.
    pub(crate) fn unread_not_loaded(&self) -> u32 {
        let oldest_loaded = self.timeline.oldest_ts();
        let first = self.count.oldest();
        let has_first = oldest_loaded
            .zip(first.as_ref())
            .is_some_and(|(oldest, first)| oldest <= first.ts);
        if has_first || self.timeline.older == HistoryEdge::End {
            return 0;
        }
        let loaded = self.timeline.messages_newest_first().count() as u32;
        self.unread
            .saturating_sub(loaded)
            .max(u32::from(first.is_some()))
    }

    pub fn mark_received(&mut self, origin: &Origin, seq: Seq) {
        self.held.advance(origin, seq);
    }

    /// Returns the item (a message or a note) at the top of the view, or `None` if the view is at the newest message.
    pub fn top_item(&self) -> Option<&ItemPosition> {
        match &self.position {
            ScrollPosition::Newest => None,
            ScrollPosition::At { top, .. } => Some(top),
        }
    }

    /// Jumps to the newest message. The unread messages that this skips stay unread.
    pub fn scroll_to_newest(&mut self) {
        self.count.has_jumped |= self.position != ScrollPosition::Newest;
        self.reach_newest();
    }

    /// Lets the view follow new messages, after the user has scrolled to the end.
    pub fn reach_newest(&mut self) {
        self.position = ScrollPosition::Newest;
        self.new_below = 0;
        self.found = None;
    }

    /// Returns the names of the users who are typing.
    pub fn typing_names(&self, now: Ts) -> Vec<&str> {
        let current = self.typing.values().filter(|(_, until)| now < *until);
        current.map(|(name, _)| name.as_str()).collect()
    }
}

/// Returns the key of the name in a label such as `@bob`. Names that look alike have the same key.
pub(crate) fn partner_key(label: &str) -> Option<NameKey> {
    Some(UserName::parse(label.strip_prefix('@')?).ok()?.key())
}

/// Returns the title of a room or a direct conversation: `#ops`, `&leads` or `@bob`.
pub fn room_title(name: &str) -> String {
    if name.starts_with(['@', PRIVATE_PREFIX]) {
        name.to_owned()
    } else {
        format!("#{name}")
    }
}

/// Returns the title of a conversation with somebody whose name another user has since taken.
pub fn former_title(name: &str) -> String {
    format!("@{name} (former)")
}

/// Returns the sum of all rooms' unread counts, and how many of these messages are mentions or direct messages.
pub fn total_attention(rooms: &[TuiRoom]) -> (u32, u32) {
    rooms.iter().fold((0, 0), |(unread, urgent), room| {
        let urgent = u32::saturating_add(urgent, room.personal_unread());
        (unread.saturating_add(room.attention_count()), urgent)
    })
}

impl IgnoredUsers {
    /// Returns whether the room is a conversation with an ignored user.
    pub fn includes_room(&self, room: &TuiRoom) -> bool {
        let name = room.name.strip_prefix('@');
        name.is_some_and(|name| self.contains(room.called.as_deref().unwrap_or(name)))
    }
}

impl OnlinePeople {
    pub fn replace(&mut self, users: Vec<UserInfo>, total: u32) {
        self.list = users.into_iter().map(|u| (u.uid.clone(), u)).collect();
        self.total = total;
    }

    pub fn put(&mut self, user: UserInfo) {
        self.list.insert(user.uid.clone(), user);
    }

    pub fn remove(&mut self, uid: &Uid) {
        self.list.remove(uid);
    }

    /// Returns the listed people sorted by name, with those who are away last.
    pub fn sorted(&self) -> Vec<&UserInfo> {
        let mut people: Vec<&UserInfo> = self.list.values().collect();
        people.sort_by_cached_key(|user| (user.away, user.name.to_lowercase(), user.uid.clone()));
        people
    }
}
