//! The devices of the people who are paged: whether any can ring, when one was last confirmed, and the notice that a service has ended one.

use std::time::Duration;

use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::requests::UrgentAlert;
use chat_protocol::time::{HOUR, days};
use chat_protocol::{Refusal, RoomKey, Ts, Uid};

use crate::features::notifications;
use crate::features::paging::Paging;
use crate::features::paging::on_call::{NEVER, Reach};
use crate::shared::own_messages;

/// Before a shift, a person is asked for a test if their last confirmation is older than this.
const CONFIRMATION_LASTS: Duration = days(30);

pub(crate) const ADD_DEVICE_ADVICE: &str =
    "Type `/notify` to add a device, and `/notify test` to try it.";

pub(crate) const TEST_REQUEST: &str = "None of your devices was confirmed in the last 30 days. \
    Lock and mute your phone, type `/notify test` on a computer, and choose Acknowledge on the phone.";

impl Paging<'_> {
    /// Returns whether a page would ring for the person, on a device or in an open client. It does not reveal whom they ignore.
    pub(in crate::features::paging) fn can_ring(
        &self,
        uid: &Uid,
        author: &Uid,
        room: &RoomKey,
    ) -> bool {
        let is_online = self.shared.lock_people().presence.is_here(uid);
        (is_online || self.has_device(uid))
            && self.alert_by_settings(uid, author, room) == UrgentAlert::Notify
    }

    /// Returns whether a page for the group would ring for anybody within its hour, also by escalation.
    pub(in crate::features::paging) fn can_ring_group(
        &self,
        group: &str,
        author: &Uid,
        room: &RoomKey,
    ) -> bool {
        let can_ring = |uid: &Uid| self.can_ring(uid, author, room);
        let reach = |uid: &Uid| {
            if can_ring(uid) {
                Reach::Reachable
            } else {
                Reach::Unreachable
            }
        };
        let now = self.shared.now();
        let paged = self.roster(group).paged(now, now, now + HOUR, reach);
        paged.iter().any(|(uid, _)| can_ring(uid))
    }

    /// Returns the newest confirmation of the devices that the person still has.
    pub(in crate::features::paging) fn last_confirmation(&self, uid: &Uid) -> Option<Ts> {
        let targets = notifications::usable_targets(self.shared, uid).into_iter();
        targets
            .filter_map(|(id, _)| self.confirmed_at(uid, &id))
            .max()
    }

    /// Returns whether the person should test a device for a shift that begins at this time, and can.
    pub(in crate::features::paging) fn needs_test(&self, uid: &Uid, shift_begins: Ts) -> bool {
        let is_recent = |at: Ts| shift_begins.since(at) <= CONFIRMATION_LASTS;
        let targets = notifications::usable_targets(self.shared, uid);
        !self.last_confirmation(uid).is_some_and(is_recent)
            && targets
                .iter()
                .any(|(_, target)| notifications::can_be_confirmed(self.shared, target))
    }

    /// Tells a person whom a group's pages may reach. Call it before the device is removed.
    pub(in crate::features::paging) async fn tell_paged_person_of_ended_device(
        &self,
        uid: &Uid,
        id: &TargetId,
        target: &Target,
    ) {
        let Some(group) = self.paged_group_of(uid) else {
            return;
        };
        let consequence = if notifications::usable_targets(self.shared, uid)
            .iter()
            .any(|(other, _)| other != id)
        {
            "reach only your other devices"
        } else {
            "cannot reach you"
        };
        let text = format!(
            "The service `{}` has ended one of your notification devices, so pages for `@{group}` {consequence}. {ADD_DEVICE_ADVICE}",
            target.address.short_name()
        );
        if let Err(error) = self.tell_of_lost_device(uid, id, &text).await {
            tracing::warn!(%uid, %error, "cannot tell a person on call that a device has ended");
        }
    }

    /// The person gets one message about each device, whatever has ended it.
    pub(in crate::features::paging) async fn tell_of_lost_device(
        &self,
        uid: &Uid,
        id: &TargetId,
        text: &str,
    ) -> Result<(), Refusal> {
        own_messages::tell_member(self.shared, uid, &format!("lost device {id}"), text).await
    }

    /// Returns a group in whose rotation or covers the person is, or that has been paged and has them as a member.
    fn paged_group_of(&self, uid: &Uid) -> Option<String> {
        let now = self.shared.now();
        let groups = self
            .shared
            .accounts
            .read(|accounts| accounts.groups.for_paging());
        groups.into_iter().find(|group| {
            self.roster(group).schedule().takes_part(uid, now)
                || self.shared.accounts.read(|accounts| {
                    accounts.groups.was_paged(group)
                        && accounts.groups.members_at(group, NEVER).contains(uid)
                })
        })
    }
}
