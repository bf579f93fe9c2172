//! Tickets: invitations, sign-in codes and reset links.

use serde::{Deserialize, Serialize};

use crate::{RoomName, Ts, Uid};

/// Ends the id of an owner's link.
const OWNER_LINK_MARK: &str = "-owner";

/// The id of a ticket: a hash of its code, keyed with the cluster's secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TicketId(pub String);

/// The purpose of a ticket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "for", rename_all = "snake_case")]
pub enum TicketPurpose {
    /// The ticket signs another device in as this user.
    Device { uid: Uid },
    /// The ticket lets new members in. They automatically enter `rooms`.
    Invite {
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        rooms: Vec<RoomName>,
    },
    /// The ticket lets this user choose a new password.
    Password { uid: Uid },
}

/// The rooms and the end date of the people who use an invitation for external members.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExternalTerms {
    /// The names in the log, of open and private rooms.
    pub rooms: Vec<RoomName>,
    /// Those of them that were private when the invitation was made.
    pub private: Vec<RoomName>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Ts>,
}

impl TicketId {
    /// Returns the id of a ticket whose first user becomes the owner. `hash` is that of its code.
    pub fn of_owner_link(hash: &str) -> TicketId {
        TicketId(format!("{hash}{OWNER_LINK_MARK}"))
    }

    pub fn is_of_owner_link(&self) -> bool {
        self.0.ends_with(OWNER_LINK_MARK)
    }
}
