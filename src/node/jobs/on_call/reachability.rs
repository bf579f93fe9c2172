//! Finds the people who are on call, or will be within a day, and have no notification device. They get a direct message,
//! and the owners an alarm.

use std::collections::HashMap;

use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::time_units::DAY_US;
use chat_protocol::{Ts, Uid};

use crate::on_call::{NEVER, Schedule};
use crate::shared::Shared;

const ADVICE: &str = "Type `/notify` to add a device, and `/notify test` to try it.";

#[derive(Default)]
pub(super) struct Reachability {
    /// One device of each person who has any. It makes the id of the notice about its loss the same on all nodes.
    devices: HashMap<Uid, TargetId>,
    /// The start of the last shift of which each group's people were warned.
    warned: HashMap<(String, Uid), Ts>,
}

impl Reachability {
    pub(super) async fn look(
        &mut self,
        shared: &Shared,
        group: &str,
        schedule: &Schedule,
    ) -> Option<Alarm> {
        let now = shared.now();
        let (mut members, was_paged) = shared.accounts.look(|accounts| {
            (
                accounts.groups.members_at(group, NEVER).to_vec(),
                accounts.groups.was_paged(group),
            )
        });
        members
            .retain(|uid| was_paged && !shared.accounts.look(|accounts| accounts.is_removed(uid)));
        for uid in members.iter().chain(schedule.people_since(now)) {
            self.follow_devices(shared, group, uid).await;
        }
        let mut problems = Vec::new();
        let shifts = Vec::from_iter(
            schedule
                .shifts(now)
                .take_while(|shift| shift.from.0 <= now.0 + DAY_US),
        );
        if shifts[0].person.is_none()
            && !members.is_empty()
            && !members.iter().any(|uid| shared.has_device(uid))
        {
            let names = Vec::from_iter(members.iter().map(|uid| shared.named_user(uid).name));
            problems.push(format!(
                "nobody in @{group} has a notification device: {}",
                names.join(", ")
            ));
        }
        let rooms = shared.accounts.look(|accounts| accounts.alert_rooms(group));
        let shut_out = shifts
            .iter()
            .flat_map(|shift| &shift.person)
            .find(|uid| rooms.iter().any(|room| !shared.access().may_see(room, uid)));
        problems.extend(shut_out.map(|uid| {
            format!(
                "{} is on call for @{group} within a day, but cannot read a room of its alerts",
                shared.named_user(uid).name
            )
        }));
        for shift in shifts {
            let Some(uid) = shift.person.filter(|uid| !shared.has_device(uid)) else {
                continue;
            };
            let name = shared.named_user(&uid).name;
            let from = schedule.format_time(shift.from);
            problems.push(format!(
                "{name} is on call for @{group} from {from}, but has no notification device"
            ));
            let warned = self
                .warned
                .entry((group.to_owned(), uid.clone()))
                .or_default();
            let text = format!(
                "You are on call for `@{group}` from {from}, but have no notification device. {ADVICE}"
            );
            if *warned < shift.from
                && shared
                    .tell_member(&uid, &format!("no device {group} {}", shift.from.0), &text)
                    .await
                    .is_ok()
            {
                *warned = shift.from;
            }
        }
        Some(Alarm::new(AlarmKind::OnCallUnreachable, problems.into_iter().next()?).about(group))
    }

    async fn follow_devices(&mut self, shared: &Shared, group: &str, uid: &Uid) {
        if let Some((device, _)) = shared.confirmed_targets(uid).pop() {
            self.devices.insert(uid.clone(), device);
        } else if let Some(lost) = self.devices.get(uid) {
            let text = format!(
                "Your last notification device was removed, so pages for `@{group}` cannot reach you. {ADVICE}"
            );
            let is_banned = shared.accounts.look(|accounts| accounts.is_banned(uid));
            if is_banned
                || shared
                    .tell_member(uid, &format!("lost device {lost}"), &text)
                    .await
                    .is_ok()
            {
                self.devices.remove(uid);
            }
        }
    }
}
