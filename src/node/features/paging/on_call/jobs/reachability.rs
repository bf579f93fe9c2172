//! Finds the people who are on call, or will be within a day, and have no notification device. They get a direct message,
//! and the owners an alarm. People whose devices have not been confirmed for long are asked for a test.

use std::collections::HashMap;

use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::time::DAY;
use chat_protocol::{RoomKey, Ts, Uid};

use crate::features::notifications;
use crate::features::paging::on_call::{NEVER, Roster, format_time};
use crate::features::paging::pages::devices::{ADD_DEVICE_ADVICE, TEST_REQUEST};
use crate::shared::Shared;

#[derive(Default)]
pub(super) struct Reachability {
    /// One device of each person who has any. It makes the id of the notice about its loss the same on all nodes.
    devices: HashMap<Uid, TargetId>,
    /// The start of the last shift about which each person has got a notice, by the notice's topic.
    warned: HashMap<(String, Uid), Ts>,
}

impl Reachability {
    /// `rooms` are those from which the group is paged. The groups that stand in for it have their own turn.
    pub(super) async fn look(
        &mut self,
        shared: &Shared,
        group: &str,
        roster: &Roster,
        rooms: &[RoomKey],
    ) -> Option<Alarm> {
        let now = shared.now();
        let schedule = roster.schedule();
        let (mut members, was_paged) = shared.accounts.read(|accounts| {
            (
                accounts.groups.members_at(group, NEVER).to_vec(),
                accounts.groups.was_paged(group),
            )
        });
        members
            .retain(|uid| was_paged && !shared.accounts.read(|accounts| accounts.is_removed(uid)));
        for uid in members.iter().chain(schedule.people_since(now)) {
            self.follow_devices(shared, group, uid).await;
        }
        let mut problems = Vec::new();
        let duties = roster.duties(now);
        let mut duties = Vec::from_iter(duties.take_while(|duty| duty.from <= now + DAY));
        let is_by_members = duties[0].group == roster.group() && !roster.is_own_shift(&duties[0]);
        duties.retain(|duty| roster.is_own_shift(duty));
        if is_by_members
            && !members.is_empty()
            && !members.iter().any(|uid| shared.paging().has_device(uid))
        {
            let names = Vec::from_iter(members.iter().map(|uid| shared.named_user(uid).name));
            problems.push(format!(
                "nobody in @{group} has a notification device: {}",
                names.join(", ")
            ));
        }
        let shut_out = duties
            .iter()
            .flat_map(|duty| &duty.people)
            .find(|uid| rooms.iter().any(|room| !shared.access().may_see(room, uid)));
        problems.extend(shut_out.map(|uid| {
            format!(
                "{} is on call for @{group} within a day, but cannot read a room of its alerts. `chat app list` shows the webhooks' rooms: add them there",
                shared.named_user(uid).name
            )
        }));
        for mut duty in duties {
            let Some(uid) = duty.people.pop() else {
                continue;
            };
            let from = format_time(duty.from, &shared.paging().zone_for(&uid, roster));
            // Working hours divide a shift, whose person is warned only once.
            let shift_begins = schedule.shift_at(duty.from).start;
            if !shared.paging().has_device(&uid) {
                let name = shared.named_user(&uid).name;
                problems.push(format!(
                    "{name} is on call for @{group} from {}, but has no notification device",
                    schedule.format_time(duty.from)
                ));
                let text = format!(
                    "You are on call for `@{group}` from {from}, but have no notification device. {ADD_DEVICE_ADVICE}"
                );
                self.warn(
                    shared,
                    uid,
                    format!("no device {group}"),
                    shift_begins,
                    &text,
                )
                .await;
            } else if shift_begins > now && shared.paging().needs_test(&uid, duty.from) {
                // For a shift that has begun, the message of its handover has asked.
                let text = format!("You are on call for `@{group}` from {from}. {TEST_REQUEST}");
                self.warn(shared, uid, format!("test {group}"), shift_begins, &text)
                    .await;
            }
        }
        Some(Alarm::new(AlarmKind::OnCallUnreachable, problems.into_iter().next()?).about(group))
    }

    /// Sends a notice with this topic once for each shift.
    async fn warn(
        &mut self,
        shared: &Shared,
        uid: Uid,
        topic: String,
        shift_begins: Ts,
        text: &str,
    ) {
        let of_shift = format!("{topic} {}", shift_begins.0);
        let warned = self.warned.entry((topic, uid.clone())).or_default();
        if *warned < shift_begins
            && shared
                .paging()
                .tell_of_shifts(&uid, &of_shift, text)
                .await
                .is_ok()
        {
            *warned = shift_begins;
        }
    }

    async fn follow_devices(&mut self, shared: &Shared, group: &str, uid: &Uid) {
        if let Some((device, _)) = notifications::usable_targets(shared, uid).pop() {
            self.devices.insert(uid.clone(), device);
        } else if let Some(lost) = self.devices.get(uid) {
            let text = format!(
                "Your last notification device was removed, so pages for `@{group}` cannot reach you. {ADD_DEVICE_ADVICE}"
            );
            let is_banned = shared.accounts.read(|accounts| accounts.is_banned(uid));
            if is_banned
                || shared
                    .paging()
                    .tell_of_lost_device(uid, lost, &text)
                    .await
                    .is_ok()
            {
                self.devices.remove(uid);
            }
        }
    }
}
