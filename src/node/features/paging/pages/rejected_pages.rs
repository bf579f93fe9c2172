//! Remembers the apps whose message could not become urgent. A person sees that error, but an app such as a monitoring
//! system shows it to nobody.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::MessageId;
use chat_protocol::health::Alarm;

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
