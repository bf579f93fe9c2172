//! The alarm about the messages of an app that could not page. A person sees that error, but a monitor shows it to nobody.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::time::SteadyTime;
use chat_protocol::{MessageId, Refusal, RoomKey, Uid};

use crate::features::paging::Paging;

/// Nothing tries again to page for a message that is no alert, or tells its end. So it counts for this long.
const REJECTION_COUNTS: Duration = Duration::from_secs(3600);

const FIX: &str = "chat page list     # over a limit, acknowledge open pages to make room\n\
                   chat group list     # else, check the names after urgent= in the app's URL";

#[derive(Default)]
pub(crate) struct Unpaged {
    /// The job of `alerts` finds these again after a restart.
    waiting: BTreeMap<AlertGroup, Vec<Waiting>>,
    /// Each with its room, and the steady time until which it counts.
    rejected: BTreeMap<MessageId, (Waiting, RoomKey, SteadyTime)>,
}

#[derive(Clone)]
pub(crate) struct Waiting {
    pub id: MessageId,
    /// The number of its alerts that should page.
    pub alerts: usize,
    pub why: String,
}

impl Unpaged {
    pub(crate) fn set_waiting(&mut self, group: &AlertGroup, messages: Vec<Waiting>) {
        if messages.is_empty() {
            self.waiting.remove(group);
        } else {
            self.waiting.insert(group.clone(), messages);
        }
    }

    fn all(&mut self, now: SteadyTime) -> Vec<(Waiting, RoomKey)> {
        self.rejected.retain(|_, (.., until)| now < *until);
        let waiting = self.waiting.iter().flat_map(|(group, messages)| {
            messages
                .iter()
                .map(|message| (message.clone(), group.room.clone()))
        });
        let rejected = self
            .rejected
            .values()
            .map(|(message, room, _)| (message.clone(), room.clone()));
        waiting.chain(rejected).collect()
    }
}

impl Paging<'_> {
    pub(in crate::features::paging) fn note_rejected(
        &self,
        id: &MessageId,
        room: &RoomKey,
        refusal: &Refusal,
    ) {
        if self
            .shared
            .accounts
            .read(|accounts| accounts.is_app(&id.uid()))
        {
            let message = Waiting {
                id: id.clone(),
                alerts: 1,
                why: refusal.message.clone(),
            };
            let until = self.shared.steady() + REJECTION_COUNTS;
            lock(&self.state.unpaged)
                .rejected
                .insert(id.clone(), (message, room.clone(), until));
        }
    }

    /// Call this when the message has become urgent after all, or is resolved.
    pub(in crate::features::paging) fn forget_rejected(&self, id: &MessageId) {
        lock(&self.state.unpaged).rejected.remove(id);
    }

    /// Returns one alarm for each app.
    pub(in crate::features::paging) fn unpaged_alarms(&self) -> Vec<Alarm> {
        let mut all = lock(&self.state.unpaged).all(self.shared.steady());
        // Another node may have found room for a page.
        self.shared
            .accounts
            .read(|accounts| all.retain(|(message, _)| accounts.urgent.get(&message.id).is_none()));
        let mut apps = BTreeMap::<Uid, (usize, Waiting, RoomKey)>::new();
        for (message, room) in all {
            let alerts = message.alerts;
            apps.entry(message.id.uid()).or_insert((0, message, room)).0 += alerts;
        }
        apps.into_values()
            .map(|(count, example, room)| self.unpaged_alarm(count, &example, &room))
            .collect()
    }

    fn unpaged_alarm(&self, count: usize, example: &Waiting, room: &RoomKey) -> Alarm {
        // The reason may name the room. Administrators see all apps, and need the name to find the sender.
        let why = if self.alarms_may_name(room) {
            &example.why
        } else if self.shared.is_public(room) {
            "it was rejected, for example because its group is empty"
        } else {
            "it was rejected in a private room"
        };
        let app = self.shared.named_user(&example.id.uid()).name;
        let text = match count {
            1 => format!("a message of {app} has paged nobody: {why}"),
            _ => format!("{count} alerts of {app} have paged nobody: {why}"),
        };
        let alarm = Alarm::new(AlarmKind::NobodyPaged, text)
            .about(format!("app {app}"))
            .with_fix(FIX);
        self.with_link_to(alarm, &example.id, room)
    }
}
