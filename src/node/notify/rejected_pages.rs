//! Remembers the apps whose message could not become urgent. A person sees that error, but an app such as a monitoring
//! system shows it to nobody.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_markup::excerpt;
use chat_protocol::MessageId;
use chat_protocol::health::{Alarm, AlarmKind};

/// The alarm lasts for as long as the message would have paged.
const ALARM_LASTS: Duration = Duration::from_secs(3600);

/// Maximum alarms. The oldest one makes room.
const ALARMS_MAX: usize = 10;

/// The owners' notification shows 64 characters of an alarm's subject.
const SUBJECT_CHARS_MAX: usize = 55;

#[derive(Default)]
pub(crate) struct RejectedPages(Mutex<Vec<(MessageId, Instant, Alarm)>>);

impl RejectedPages {
    pub(crate) fn add(&self, app: &str, id: &MessageId, public_text: Option<&str>, reason: &str) {
        self.remove(id);
        let alarm = nobody_paged(id, public_text, &format!("a message of {app}"), reason);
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

/// Each message is a trouble of its own, so that the owners hear of each. The id itself would name the author.
/// `public_text` is the message's text, if its room is public.
pub(crate) fn nobody_paged(
    id: &MessageId,
    public_text: Option<&str>,
    message: &str,
    reason: &str,
) -> Alarm {
    let hash = &blake3::hash(id.as_str().as_bytes()).to_hex()[..6];
    let subject = match public_text {
        Some(text) => format!(
            "{} ({hash})",
            String::from_iter(excerpt(text).chars().take(SUBJECT_CHARS_MAX))
        ),
        None => format!("message {hash}"),
    };
    Alarm::new(
        AlarmKind::NobodyPaged,
        format!("{message} has paged nobody: {reason}"),
    )
    .about(subject)
}
