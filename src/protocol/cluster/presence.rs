//! Presence: the online users and their rooms, as nodes report them to each other. Client connections never carry these
//! types.
//!
//! Each node numbers its presence changes from 1 after every start. If a peer sees a gap in these numbers, it requests
//! a snapshot: the list of all users on that node. So presence repairs itself, and never has to be stored on disk.

use serde::{Deserialize, Serialize};

use crate::ids::Uid;
use crate::names::{RoomName, UserName};
use crate::time::Ts;

/// The part of a user's state that others see: the name and the away flag. If two nodes disagree, the most recently set
/// value of each field wins, so that all nodes converge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Face {
    /// The user's id.
    pub uid: Uid,
    /// The user's present name.
    pub name: UserName,
    /// The time at which this user claimed the name.
    pub named_at: Ts,
    /// Whether the user is away.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub away: bool,
    /// The time at which the user last went away or came back; 0 for never.
    #[serde(default)]
    pub away_at: Ts,
}

impl Face {
    /// Creates the state of a user who is not away, and who claimed `name` at the time `named_at`.
    pub fn new(uid: Uid, name: UserName, named_at: Ts) -> Face {
        Face {
            uid,
            name,
            named_at,
            away: false,
            away_at: Ts(0),
        }
    }

    /// Takes the name and the away state from `other`, each only if it was set more recently than in `self`. Returns
    /// whether anything changed.
    pub fn merge(&mut self, other: &Face) -> bool {
        let mut changed = false;
        if (other.named_at, &other.name) > (self.named_at, &self.name) {
            self.name = other.name.clone();
            self.named_at = other.named_at;
            changed = true;
        }
        if (other.away_at, other.away) > (self.away_at, self.away) {
            self.away = other.away;
            self.away_at = other.away_at;
            changed = true;
        }
        changed
    }
}

/// The sequence number of the last change that a node has reported about its online users. Other nodes use it to detect
/// a missed change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresencePlace {
    /// A random number that the reporting node draws at each start.
    pub incarnation: u64,
    /// The number of the last batch of changes, counted from 1 after each start.
    pub number: u64,
}

/// The users with sessions on one node. A long list comes in several parts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresenceSnapshot {
    /// The sequence number of the last change that the snapshot includes.
    pub place: PresencePlace,
    /// The users of this part.
    pub users: Vec<PresentUser>,
    /// Whether more parts follow. They come on the same connection, before any further change.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub more: bool,
}

/// A user on one node, with the rooms of the user's sessions there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresentUser {
    /// The user as others see them.
    #[serde(flatten)]
    pub face: Face,
    /// The rooms that the user's sessions on this node are in.
    pub rooms: Vec<RoomName>,
}

/// Changes that one node reports about its online users, such as a user who entered a room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresenceChanges {
    /// The number of this batch: one more than the previous one.
    pub place: PresencePlace,
    /// The changes in the order in which they happened.
    pub changes: Vec<PresenceChange>,
}

/// One change that a node reports about its online users. A user's second session on the same node is not reported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "change", rename_all = "snake_case")]
pub enum PresenceChange {
    /// A user has opened their first session on this node, or a user's name or away state has changed.
    Here {
        /// The user as others see them now.
        #[serde(flatten)]
        face: Face,
    },
    /// The user has entered the room. Further sessions of the same user on this node that enter it are not reported.
    Entered {
        /// The user's id.
        uid: Uid,
        /// The room's name in the log.
        room: RoomName,
    },
    /// The user has left the room: none of the user's sessions on this node is in it any more.
    Left {
        /// The user's id.
        uid: Uid,
        /// The room's name in the log.
        room: RoomName,
        /// The reason that the room is told.
        reason: LeaveReason,
    },
    /// The user's last session on this node has ended, so the user has also left all rooms.
    Gone {
        /// The user's id.
        uid: Uid,
        /// The reason that the room is told.
        reason: LeaveReason,
    },
}

/// The reason why a user is no longer in a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeaveReason {
    /// The user ended the session.
    Quit,
    /// The user left the room, but may be in others.
    Leave,
    /// The connection broke, or the node is unreachable.
    Lost,
    /// The node stops.
    ShuttingDown,
    /// The node has ended the session.
    Kicked,
    /// The user was banned.
    Banned,
    /// The client has sent far too much.
    Flood,
    /// The client has too many connections.
    TooManyConnections,
    /// Another session has taken this one's place.
    Replaced,
}

impl LeaveReason {
    /// Returns the string that stands for this reason in `user_leave` frames.
    pub fn as_str(self) -> &'static str {
        match self {
            LeaveReason::Quit => "quit",
            LeaveReason::Leave => "leave",
            LeaveReason::Lost => "lost",
            LeaveReason::ShuttingDown => "shutting_down",
            LeaveReason::Kicked => "kicked",
            LeaveReason::Banned => "banned",
            LeaveReason::Flood => "flood",
            LeaveReason::TooManyConnections => "too_many_connections",
            LeaveReason::Replaced => "replaced",
        }
    }
}

/// A user's name and last time online, which every node remembers after the user's last session. Nodes exchange these
/// records as soft state. If two nodes have different records of a user, the more recently claimed name and the later
/// `last_seen` win.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserRecord {
    /// The user's id.
    pub uid: Uid,
    /// The name that the user had last.
    pub name: UserName,
    /// The time at which this user claimed the name. If two users have the same name, the earlier claim wins.
    pub claimed_at: Ts,
    /// The time at which a session of the user was last open.
    pub last_seen: Ts,
}

impl UserRecord {
    /// Takes the name and `last_seen` from `other`, each only if it is more recent than in `self`. Returns whether
    /// anything changed.
    pub fn merge(&mut self, other: &UserRecord) -> bool {
        let mut changed = false;
        if (other.claimed_at, &other.name) > (self.claimed_at, &self.name) {
            self.name = other.name.clone();
            self.claimed_at = other.claimed_at;
            changed = true;
        }
        if other.last_seen > self.last_seen {
            self.last_seen = other.last_seen;
            changed = true;
        }
        changed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn face(name: &str, named_at: i64, away: bool, away_at: i64) -> Face {
        Face {
            away,
            away_at: Ts(away_at),
            ..Face::new(
                Uid::parse("k7q2m4").unwrap(),
                UserName::parse(name).unwrap(),
                Ts(named_at),
            )
        }
    }

    #[test]
    fn two_states_of_a_user_merge_the_same_way_in_any_order() {
        let faces = [
            face("alice", 1, true, 5),
            face("alice-2", 3, false, 4),
            face("alice-3", 3, false, 5),
        ];
        for one in &faces {
            for other in &faces {
                let mut a = one.clone();
                let mut b = other.clone();
                assert_eq!(a.merge(other), a != *one);
                b.merge(one);
                assert_eq!(a, b);
            }
        }
    }

    #[test]
    fn presence_changes_are_decoded_as_they_were_encoded() {
        let face = face("alice", 1, true, 5);
        let change = PresenceChange::Here { face: face.clone() };
        let json = serde_json::to_string(&change).unwrap();
        assert_eq!(
            json,
            r#"{"change":"here","uid":"k7q2m4","name":"alice","named_at":1,"away":true,"away_at":5}"#
        );
        assert_eq!(
            serde_json::from_str::<PresenceChange>(&json).unwrap(),
            change
        );
        let user = PresentUser {
            face,
            rooms: vec![RoomName::parse("lobby").unwrap()],
        };
        let json = serde_json::to_string(&user).unwrap();
        assert_eq!(serde_json::from_str::<PresentUser>(&json).unwrap(), user);
    }

    #[test]
    fn the_text_of_each_leave_reason_matches_its_json_value() {
        for reason in [
            LeaveReason::Quit,
            LeaveReason::Leave,
            LeaveReason::Lost,
            LeaveReason::ShuttingDown,
            LeaveReason::Kicked,
            LeaveReason::Banned,
            LeaveReason::Flood,
            LeaveReason::TooManyConnections,
            LeaveReason::Replaced,
        ] {
            let json = serde_json::to_string(&reason).unwrap();
            assert_eq!(json, format!("{:?}", reason.as_str()));
        }
    }
}
