//! The tools for the administration's lists (`lists`, `filter`) and changes (`changes`, `forms`). Each feature has its own in `admin`.
//!
//! A change adds the question and the words; the handlers of the single requests still decide what is allowed. Reading a list
//! changes nothing, and no list contains a credential.

mod changes;
mod filter;
mod forms;
mod lists;

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_markup::fold_name;
use chat_protocol::accounts::UserRef;
use chat_protocol::admin::ClientZone;
use chat_protocol::fact::Rank;
use chat_protocol::{ErrorCode, Refusal, RoomName, RoomRef, Ts, Uid, UserName};
use jiff::tz::TimeZone;

pub(crate) use self::changes::{
    Attempt, Outcome, Stop, Target, line_with, parse_number, parse_rooms, report, unchanged,
    unconfirmed_line, with_link,
};
pub(crate) use self::filter::Query;
pub(crate) use self::forms::{ShownForm, describe_forms};
pub(crate) use self::lists::{
    PRIVATE_ROOMS_NOTE, retention_days, retention_field, retention_text, some_names,
};
use super::actor::Actor;
use super::call::Acting;
use super::context::RequestContext;
use super::find_users::{find_imported, find_user};
use super::refusals::external_member_refusal;
use crate::shared::Shared;

/// The person who looks at a list or makes a change.
pub(crate) struct Admin<'a> {
    pub shared: &'a Arc<Shared>,
    pub actor: &'a Actor,
    /// `None` for a shell on the node's machine.
    pub session: Option<&'a RequestContext>,
    pub zone: TimeZone,
}

impl Admin<'_> {
    pub fn new(by: &Acting, zone: Option<ClientZone>) -> Admin<'_> {
        Admin {
            shared: &by.shared,
            actor: &by.actor,
            session: by.session.as_ref(),
            zone: zone.unwrap_or_default().resolve(),
        }
    }

    pub(crate) fn is_operator(&self) -> bool {
        self.actor.uid().is_none()
    }

    pub(crate) fn require_administrator(&self) -> Result<(), Refusal> {
        self.actor
            .require(Rank::Administrator, "use this part of the administration")
    }

    pub(crate) fn is_app(&self) -> bool {
        let is_app = |uid| self.shared.accounts.read(|accounts| accounts.is_app(uid));
        self.actor.uid().is_some_and(is_app)
    }

    pub(crate) fn is_external(&self) -> bool {
        let viewer = self.actor.uid();
        viewer.is_some_and(|uid| self.shared.access().is_external(uid))
    }

    /// Of the whole administration, external members have only their own shifts.
    pub(crate) fn reject_external(&self) -> Result<(), Refusal> {
        if self.is_external() {
            Err(external_member_refusal())
        } else {
            Ok(())
        }
    }

    /// Returns `None` for a conversation, and for a private room that the person is not in. A shell is in none.
    pub(crate) fn room_label(&self, room: &RoomName) -> Option<String> {
        match self.actor.uid() {
            _ if room.is_of_conversation() => None,
            Some(uid) => self
                .shared
                .access()
                .visible_channel(room, uid)?
                .room_label(),
            None => (!self.shared.access().is_private(room))
                .then(|| self.shared.access().open_name(room).to_string()),
        }
    }

    pub(crate) fn room_labels(&self, rooms: &[RoomName]) -> Vec<String> {
        rooms
            .iter()
            .filter_map(|room| self.room_label(room))
            .collect()
    }

    /// Returns the labels of an app's rooms, and the number of those that the person may not see.
    pub(crate) fn app_rooms(&self, rooms: &[RoomName]) -> Vec<String> {
        let mut labels = self.room_labels(rooms);
        match rooms.len() - labels.len() {
            0 => {}
            1 => labels.push("1 private room".to_owned()),
            hidden => labels.push(format!("{hidden} private rooms")),
        }
        labels
    }

    /// Also finds an imported person whom nobody has claimed.
    pub(crate) fn find_user(&self, typed: &str) -> Result<(Uid, UserName), Refusal> {
        let user = UserRef::parse(typed.trim())?;
        let imported = || find_imported(self.shared, &user).map(|person| (person.uid, person.name));
        find_user(self.shared, &user).or_else(|unknown| imported().map_err(|_| unknown))
    }

    /// Finds the only person with this full name, among those whom the viewer may know.
    pub(crate) fn find_by_full_name(&self, typed: &str) -> Option<Uid> {
        let mut found = self.shared.accounts.read(|accounts| {
            let similar = accounts.users_with_prefix(typed);
            let equal =
                similar.filter(|uid| fold_name(&accounts.full_name(uid)) == fold_name(typed));
            BTreeSet::from_iter(equal.cloned())
        });
        found.retain(|uid| self.may_know(uid));
        found.pop_first().filter(|_| found.is_empty())
    }

    pub(crate) fn may_know(&self, other: &Uid) -> bool {
        let viewer = self.actor.uid();
        viewer.is_none_or(|uid| self.shared.access().may_know(uid, other))
    }

    /// The words for a shell have a space, so no user can have them as a name.
    pub(crate) fn creator(&self, uid: Option<&Uid>) -> String {
        uid.map_or_else(
            || "the operator".to_owned(),
            |uid| self.shared.named_user(uid).name,
        )
    }

    pub(crate) fn format_time(&self, time: Ts) -> String {
        time.format(&self.zone, "%Y-%m-%d %H:%M")
    }

    pub(crate) fn format_day(&self, time: Ts) -> String {
        time.format(&self.zone, "%Y-%m-%d")
    }
}

pub(crate) fn parse_room(typed: &str) -> Result<RoomRef, Refusal> {
    RoomRef::parse(typed.trim().trim_start_matches('#'))
}

pub(crate) fn invalid(message: impl Into<String>) -> Refusal {
    Refusal::new(ErrorCode::BadFrame, message.into())
}
