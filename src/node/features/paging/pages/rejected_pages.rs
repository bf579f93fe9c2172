//! Remembers the apps whose message could not become urgent. A person sees that error, but an app such as a monitoring
//! system shows it to nobody.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::Alarm;
use chat_protocol::{MessageId, Refusal, RoomKey};

use crate::features::paging::Paging;

/// The alarm lasts for as long as the message would have paged.
const ALARM_LASTS: Duration = Duration::from_secs(3600);

/// Maximum alarms. The oldest one makes room.
const ALARMS_MAX: usize = 10;

#[derive(Default)]
pub(crate) struct RejectedPages(Mutex<Vec<(MessageId, Instant, Alarm)>>);

impl RejectedPages {
    pub(crate) fn add(&self, id: &MessageId, alarm: Alarm) {
        self.remove(id);
        let mut all = lock(&self.0);
        all.insert(0, (id.clone(), Instant::now(), alarm));
        all.truncate(ALARMS_MAX);
    }

    /// Call this when the message has become urgent after all, or is resolved.
    pub(crate) fn remove(&self, id: &MessageId) {
        lock(&self.0).retain(|(rejected, ..)| rejected != id);
    }

    pub(crate) fn alarms(&self) -> Vec<Alarm> {
        let mut all = lock(&self.0);
        all.retain(|(_, at, _)| at.elapsed() < ALARM_LASTS);
        all.iter().map(|(.., alarm)| alarm.clone()).collect()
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
            .look(|accounts| accounts.is_app(&id.uid()))
        {
            // The reason may name the room. Administrators see all apps, and need the name to find the sender.
            let why = if self.alarms_may_name(room) {
                refusal.message.as_str()
            } else if self.shared.is_public(room) {
                "it was rejected, for example because its group is empty"
            } else {
                "it was rejected in a private room"
            };
            let which = format!("a message of {}", self.shared.named_user(&id.uid()).name);
            self.state
                .rejected_pages
                .add(id, self.nobody_paged(id, room, &which, why));
        }
    }

    pub(in crate::features::paging) fn forget_rejected(&self, id: &MessageId) {
        self.state.rejected_pages.remove(id);
    }
}
