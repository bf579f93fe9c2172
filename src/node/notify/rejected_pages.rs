//! Remembers the apps whose message could not become urgent. A person sees that error, but an app such as a monitoring
//! system shows it to nobody.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::MessageId;
use chat_protocol::health::{Alarm, AlarmKind};

/// The alarm lasts for as long as the message would have paged.
const ALARM_LASTS: Duration = Duration::from_secs(3600);

/// Maximum alarms, because members can create many apps.
const ALARMS_MAX: usize = 10;

/// The last rejection of each app, by its name.
#[derive(Default)]
pub(crate) struct RejectedPages(Mutex<BTreeMap<String, Rejection>>);

struct Rejection {
    id: MessageId,
    reason: String,
    at: Instant,
}

impl RejectedPages {
    pub(crate) fn add(&self, app: String, id: MessageId, reason: String) {
        let at = Instant::now();
        lock(&self.0).insert(app, Rejection { id, reason, at });
    }

    /// Call this when the message has become urgent after all, or is resolved.
    pub(crate) fn remove(&self, id: &MessageId) {
        lock(&self.0).retain(|_, it| it.id != *id);
    }

    pub(crate) fn alarms(&self) -> Vec<Alarm> {
        let mut all = lock(&self.0);
        all.retain(|_, it| it.at.elapsed() < ALARM_LASTS);
        let alarms = all.iter().take(ALARMS_MAX).map(|(app, it)| {
            let text = format!("a message of {app} has paged nobody: {}", it.reason);
            Alarm::new(AlarmKind::NobodyPaged, text).about(app)
        });
        alarms.collect()
    }
}
