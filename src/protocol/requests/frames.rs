//! The frames that servers have learnt after version 0.2.0. A new frame is a variant of [`ExtensionBody`].

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    AppEvent, AppRoom, Banned, EndedInvitations, ExternalInvitation, ExternalMember, ExternalSet,
    FactorPolicy, FactorSetup, FactorStatus, Group, NamedUser, PeopleList, Person, RoomArchived,
    RoomState, RoomUnread, SavedMessage, TeamInfo, TeamInvitation, ThreadState, ThreadSummary,
    UncalledWord, UrgentMessage, UserPreferences, WayIn, devices_answer,
};
use crate::accounts::{Access, DeviceInfo, PersonInfo, UnconfirmedNode};
use crate::audit::AuditRecord;
use crate::extra_figures::ExtraFigures;
use crate::health::{AlarmCount, AlarmKind, Fitness, Health, LoadSample};
use crate::limits::SERVER_LINE_BYTES_MAX;
use crate::notify::NotifySettings;
use crate::server::{MemberInfo, Message, RoomInfo};
use crate::{MessageId, Re, Ts, Uid, VersionVector, account_text};

/// The type and the fields of a frame that came after version 0.2.0. Older clients ignore it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum ExtensionBody {
    /// Answers `list_rooms`, `browse_rooms` and `archived_rooms`, in the order of the names.
    RoomsPage {
        rooms: Vec<RoomInfo>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// A room has come or gone since the user last asked `browse_rooms` without counts.
    RoomsChanged {},
    /// Answers `rename_room`. It also follows each change of a room that the user is in, and a `join` of a room that is
    /// archived or by a former name.
    RoomState(RoomState),
    /// Answers `archive_room`.
    RoomArchived(RoomArchived),
    /// Answers `invite_external`.
    ExternalInvitation(Box<ExternalInvitation>),
    /// Answers `external_members`, in the order of the ids.
    ExternalMembers {
        people: Vec<ExternalMember>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `set_external`.
    ExternalSet(Box<ExternalSet>),
    /// Answers `list_people`, in the order of the ids.
    PeoplePage {
        people: Vec<PersonInfo>,
        access: Access,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `list_devices`, in the order of the ids.
    DevicesPage {
        devices: Vec<DeviceInfo>,
        /// If another device has reset the password as lost, the deadline for undoing the reset from this device.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        undo_until: Option<Ts>,
        /// The `after` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `node_state`.
    NodeState {
        node: String,
        /// False while the node lets nobody in, because it lacks the other nodes' decisions.
        serves: bool,
        /// Why the node lets nobody in, serves only what a backup knew, or cannot use NATS.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        note: Option<String>,
        /// The linked nodes that lack many of this node's events.
        behind: Vec<String>,
        /// The messages that a session may send in a second; 0 without a limit. Older nodes do not tell it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[cfg_attr(test, ts(skip))]
        rate: Option<u32>,
    },
    /// Answers `fitness`, and follows each change.
    Fitness { state: Fitness },
    /// Answers `erase`.
    Erased(Erased),
    /// The messages that were written before this time have expired.
    Expired {
        /// Absent for all rooms and conversations.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        before: Ts,
    },
    /// The user has to sign on again soon, or will be removed until they do.
    SignOnDue {
        /// Absent if an earlier notice no longer holds.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    /// Answers a request that has nothing to report.
    Done {},
    /// Answers `unread`, in the order of the names.
    Unread {
        rooms: Vec<RoomUnread>,
        /// The events that the counts include.
        since: VersionVector,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// The counts have changed in a way that the client cannot follow, so it has to ask `unread` again.
    UnreadChanged {
        /// Absent for all rooms.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
    },
    /// A new message calls the user, who is not in its room.
    Mentioned { message: Box<Message> },
    /// Answers `mentions`.
    Mentions {
        messages: Vec<Message>,
        /// The ids of those messages that are unread.
        unread: Vec<MessageId>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// Answers `notify` and `notify_target`, and follows each change.
    Notify(Box<NotifySettings>),
    /// Answers `team` and `set_team`, and follows each change.
    Team(TeamInfo),
    /// Answers `team_invitation`.
    TeamInvitation(TeamInvitation),
    /// Answers `directory` and `profile`. Without `re`, it has the entries that have changed.
    Directory {
        people: Vec<Person>,
        /// The ids of the apps that send, or once sent, to rooms that the user may see.
        apps: Vec<Uid>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `room_members`, in the order of the ids.
    RoomMembers {
        room: String,
        members: Vec<MemberInfo>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Somebody has become a member of an open room or has left it, or the user has.
    MemberChanged {
        room: String,
        user: NamedUser,
        member: bool,
    },
    /// Answers `conversation`.
    Conversation {
        room: String,
        /// The other people.
        people: Vec<NamedUser>,
    },
    /// Answers `threads`. It leaves out messages without replies.
    Threads {
        room: String,
        threads: Vec<ThreadSummary>,
        /// For each reply among the messages that were asked for, the first message of its thread.
        roots: BTreeMap<String, MessageId>,
    },
    /// Answers `thread`: the first message and its replies, the oldest first.
    Thread {
        room: String,
        /// The first message of the thread.
        id: MessageId,
        messages: Vec<Message>,
        more: bool,
    },
    /// Answers `thread_state`, `follow_thread` and `read_thread`.
    ThreadState(ThreadState),
    /// Answers `followed_threads`.
    FollowedThreads {
        threads: Vec<ThreadState>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// A new reply calls the user, who follows its thread.
    ThreadCalled {
        /// The thread's first message.
        thread: MessageId,
        message: Box<Message>,
    },
    /// The user has read a thread, or has begun or stopped following one.
    ThreadsChanged {},
    /// Answers `groups` and `set_group`, and follows each change.
    Groups {
        groups: Vec<Group>,
        /// Names the banned people whom `set_group` has left out.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        warning: Option<String>,
    },
    /// The user's new message has words with `@` that call nobody. Also answers `uncalled`.
    Uncalled {
        room: String,
        id: MessageId,
        words: Vec<UncalledWord>,
    },
    /// Answers `urgent`, `urgent_messages` and `acknowledge`. Without `re`, it has those that have changed.
    UrgentMessages { messages: Vec<UrgentMessage> },
    /// Answers `find`, the newest first.
    Found {
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log.
        indexed: bool,
    },
    /// Answers `preferences`, and follows each change.
    Preferences(UserPreferences),
    /// Answers `saved`.
    Saved {
        entries: Vec<SavedMessage>,
        /// The `before` of the next page; absent on the last page.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<Ts>,
    },
    /// The user's list of saved messages has changed.
    SavedChanged {},
    /// Answers `picture`.
    Picture {
        uid: Uid,
        /// A JPEG in base64; absent without a picture.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        data: Option<String>,
    },
    /// Answers `pins`.
    Pins {
        room: String,
        messages: Vec<Message>,
        more: bool,
    },
    /// Answers `room_files`.
    RoomFiles {
        room: String,
        messages: Vec<Message>,
        more: bool,
        /// False while the search index lacks a part of the log, so that files may be missing.
        indexed: bool,
    },
    /// Answers `extra_figures`. It leaves out the nodes that are down or too old.
    ExtraFigures { nodes: Vec<ExtraFigures> },
    /// Answers `receipts` without `rooms`.
    Receipts { rooms: super::RoomReceipts },
    /// Answers `health`.
    Health(Box<Health>),
    /// Answers `load_history`: a sample for each second, the oldest first. It has none if the node is down or too old.
    LoadHistory {
        node: String,
        /// The time of the answering node.
        time: Ts,
        samples: Vec<LoadSample>,
    },
    /// Answers `alarm_counts`.
    AlarmCounts {
        node: String,
        /// Of the whole chat.
        alarms: Vec<AlarmCount>,
        /// The kinds of this node's own alarms.
        #[cfg_attr(test, ts(as = "Vec<String>"))]
        own: Vec<AlarmKind>,
    },
    /// Answers `audit_log`, the newest entry first.
    AuditLog {
        entries: Vec<AuditRecord>,
        more: bool,
    },
    /// Answers `ban`.
    Banned(Banned),
    /// Answers `ways_in`, in the order of the ids.
    WaysIn {
        ways: Vec<WayIn>,
        #[serde(skip_serializing_if = "Option::is_none", default)]
        next: Option<String>,
    },
    /// Answers `end_access`, with the texts of the first entries that have ended.
    AccessEnded {
        ended: Vec<String>,
        more: u32,
        nodes: Vec<UnconfirmedNode>,
    },
    /// Answers `second_factor`.
    SecondFactor(Box<FactorStatus>),
    /// Answers `second_factor_policy`.
    SecondFactorPolicy(FactorPolicy),
    /// Precedes the error of a `user_join` or `password` that lacks only the right `one_time_code`.
    SecondFactorNeeded {
        /// Present if the chat requires a second factor, and the person has none yet.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        setup: Option<Box<FactorSetup>>,
    },
    /// Answers `find_users`.
    Users {
        people: Vec<Person>,
        apps: Vec<NamedUser>,
    },
    /// Answers `app_rooms`.
    AppRooms { rooms: Vec<AppRoom>, read: bool },
    /// Answers `app_events`, the oldest first.
    AppEvents {
        events: Vec<AppEvent>,
        /// Older events are left out.
        after: Ts,
        since: VersionVector,
        more: bool,
    },
    /// Answers `locate` and `message_at`.
    Located {
        room: String,
        id: MessageId,
        /// The link to the message; absent if no bridge has told the nodes the page's address.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
}

/// The result of erasing a person, or of the dry run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Erased {
    pub user: String,
    pub uid: Uid,
    /// The names of the person's former guest accounts and imported accounts, which are erased too.
    pub former: Vec<String>,
    pub messages: u32,
    pub reactions: u32,
    pub devices: u32,
    /// False if the node has only counted.
    pub done: bool,
    /// The nodes that have not confirmed the decision. They erase their copies when they learn of it.
    pub nodes: Vec<UnconfirmedNode>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(test, ts(optional))]
    pub invitations: Option<EndedInvitations>,
}

impl Erased {
    fn lines(&self) -> Vec<String> {
        let count = |count: u32, what: &str| match count {
            1 => format!("1 {what}"),
            _ => format!("{count} {what}s"),
        };
        let what = format!(
            "{}, {} and {}",
            count(self.messages, "message"),
            count(self.reactions, "reaction"),
            count(self.devices, "device")
        );
        let mut lines = vec![match self.done {
            true => format!("{} is removed; erased: {what}", self.user),
            false => format!("this would remove {} and erase {what}, for good", self.user),
        }];
        if !self.former.is_empty() {
            let former = self.former.join(", ");
            lines.push(format!("that includes the former accounts {former}"));
        }
        lines.extend(self.invitations.iter().flat_map(|it| it.lines(&self.user)));
        let later = |node: &UnconfirmedNode| {
            format!(
                "{} has not confirmed; it erases its copy when it is reached",
                node.name
            )
        };
        lines.extend(self.nodes.iter().map(later));
        lines
    }
}

impl ExtensionBody {
    /// Returns the frame as lines for people to read. The lines are not sanitized.
    pub fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        match self {
            ExtensionBody::RoomsPage { rooms, .. } => {
                rooms.iter().map(|info| info.room.clone()).collect()
            }
            ExtensionBody::RoomState(state) => state.lines(),
            ExtensionBody::RoomArchived(archived) => archived.lines(),
            ExtensionBody::ExternalInvitation(invitation) => invitation.lines(time),
            ExtensionBody::ExternalSet(set) => set.lines(time),
            ExtensionBody::ExternalMembers { people, .. } => {
                people.iter().map(|it| it.line(&time)).collect()
            }
            ExtensionBody::NodeState { note, .. } => Vec::from_iter(note.clone()),
            ExtensionBody::PeoplePage { people, access, .. } => {
                account_text::lines(&PeopleList::Everybody.answer(people.clone(), *access), time)
            }
            ExtensionBody::DevicesPage {
                devices,
                undo_until,
                ..
            } => account_text::lines(&devices_answer(devices.clone(), *undo_until), time),
            ExtensionBody::AuditLog { entries, more } => account_text::audit_lines(
                entries.iter().map(|it| (it.ts, it.text.clone())),
                *more,
                &time,
            ),
            ExtensionBody::Health(health) => health.lines(time),
            ExtensionBody::Team(team) => team.lines(),
            ExtensionBody::TeamInvitation(invitation) => invitation.lines(None, time),
            ExtensionBody::Erased(erased) => erased.lines(),
            ExtensionBody::Groups { groups, .. } if groups.is_empty() => {
                vec!["there are no groups".to_owned()]
            }
            ExtensionBody::Groups { groups, warning } => groups
                .iter()
                .map(Group::line)
                .chain(warning.clone())
                .collect(),
            ExtensionBody::Uncalled { words, .. } => {
                words.iter().map(|it| it.text.clone()).collect()
            }
            ExtensionBody::UrgentMessages { messages } => {
                messages.iter().map(UrgentMessage::line).collect()
            }
            ExtensionBody::Banned(banned) => banned.lines(time),
            ExtensionBody::WaysIn { ways, .. } => ways.iter().map(|way| way.line(&time)).collect(),
            ExtensionBody::AccessEnded { ended, more, nodes } => ended_lines(ended, *more, nodes),
            ExtensionBody::SecondFactor(status) => status.lines(),
            ExtensionBody::SecondFactorPolicy(policy) => policy.lines(),
            ExtensionBody::Expired { room, before } => {
                let room = room.as_deref().unwrap_or("the chat");
                vec![format!(
                    "messages in {room} from before {} have expired",
                    time(*before)
                )]
            }
            ExtensionBody::SignOnDue { until, url } => {
                Vec::from_iter(until.map(|until| sign_on_due(&time(until), url.as_deref())))
            }
            // Clients show these frames in views of their own.
            _ => Vec::new(),
        }
    }
}

fn ended_lines(ended: &[String], more: u32, nodes: &[UnconfirmedNode]) -> Vec<String> {
    let lines = ended.iter().map(|text| format!("ended: {text}"));
    let unconfirmed = |node| account_text::unconfirmed(node, Some("others"));
    lines
        .chain((more > 0).then(|| format!("and {more} more")))
        .chain(nodes.iter().map(unconfirmed))
        .collect()
}

fn sign_on_due(date: &str, url: Option<&str>) -> String {
    let place = url.unwrap_or("open the chat's page");
    format!("your sign-on runs out on {date}; to stay in the chat, sign on again: {place}")
}

/// A frame that came after version 0.2.0.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExtensionFrame {
    #[serde(flatten)]
    pub body: ExtensionBody,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub re: Option<Re>,
}

impl ExtensionFrame {
    /// Returns one line of JSON with its line end. If a client could not read so long a line, returns an error instead.
    pub fn encode(&self) -> Vec<u8> {
        let line = super::to_line(self);
        match line.len() <= SERVER_LINE_BYTES_MAX {
            true => line,
            false => super::answer_too_long(self.re.clone()).encode(),
        }
    }
}
