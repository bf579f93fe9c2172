//! Notifications for people who are not looking: Web Push, ntfy and e-mail. `jobs::notifying` connects these parts with
//! the log.
//!
//! Reading order: `audience` and `preferences` (whom a message notifies), `schedule` (which node sends, and when),
//! `content` (what it says), `delivery` with `web_push`, `ntfy` and `mail` (one attempt), `health` (problems and alarms).
//!
//! Every node notes each new message for the targets that it concerns. It looks the words up in a `WordIndex`, so a
//! message without mentions costs the same in any team. At its turn, a node reads the message, the user's markers and
//! the room's access again. After a success it moves a register, at which the other nodes drop their notes.
//!
//! Targets, keywords, quiet hours and the key for Web Push are facts; those of a removed target or an erased person are
//! overwritten. Levels, pauses, and what was seen and sent change often, and so are registers. Groups are facts with
//! all their earlier members, so a message notifies the same people on every node and at any later time.

mod audience;
mod content;
mod delivery;
mod health;
mod mail;
mod ntfy;
mod options;
mod preferences;
mod recent_mentions;
mod schedule;
mod waits;
mod web_push;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Instant;

use chat_common::lock::lock;
use chat_protocol::register::Preference;
use chat_protocol::{ErrorCode, Refusal, Uid};

pub(crate) use self::audience::{Audience, QuietTime, Reason, Recipient};
pub(crate) use self::content::{Content, Excerpt};
pub(crate) use self::delivery::{Failure, FailureKind, Sending};
pub use self::mail::MailServer;
pub(crate) use self::mail::{check_mail_address, check_server, send_now};
pub use self::options::{MailOptions, NotifyOptions};
pub(crate) use self::preferences::Preferences;
pub(crate) use self::recent_mentions::RecentMentions;
pub(crate) use self::schedule::{Attempt, MAIL_FRESH_US, Note, QueueKey, Schedule};
pub use self::waits::Waits;
pub(crate) use self::web_push::{check_subscription, new_push_key};

/// A node's state about notifications.
#[derive(Default)]
pub(crate) struct Notifier {
    options: OnceLock<NotifyOptions>,
    waits: OnceLock<Waits>,
    pub preferences: Preferences,
    pub health: Arc<health::Health>,
    tokens: web_push::Tokens,
    /// When users have last asked for a test, or given a wrong code.
    tried_at: Mutex<HashMap<Uid, Instant>>,
}

impl Notifier {
    /// Call it once, before the node serves clients.
    pub fn prepare(&self, options: NotifyOptions, waits: Waits, stored: Vec<(Uid, Preference)>) {
        self.options.get_or_init(|| options);
        self.waits.get_or_init(|| waits);
        for (uid, preference) in stored {
            self.preferences.merge(uid, preference);
        }
    }

    pub fn options(&self) -> &NotifyOptions {
        self.options.get_or_init(NotifyOptions::default)
    }

    pub fn waits(&self) -> Waits {
        *self.waits.get_or_init(Waits::default)
    }

    /// Counts a test or a guess at a code.
    ///
    /// # Errors
    /// `rate_limited`, if the user's last one was only just now.
    pub fn count_try(&self, uid: &Uid) -> Result<(), Refusal> {
        let mut tried_at = lock(&self.tried_at);
        let pause = self.waits().test;
        tried_at.retain(|_, at| at.elapsed() < pause);
        if let Some(at) = tried_at.get(uid) {
            let left_ms = pause.saturating_sub(at.elapsed()).as_millis() as u64 + 1;
            let message = format!("try again in {} s", left_ms.div_ceil(1000));
            return Err(Refusal {
                retry_after_ms: Some(left_ms),
                ..Refusal::new(ErrorCode::RateLimited, message)
            });
        }
        tried_at.insert(uid.clone(), Instant::now());
        Ok(())
    }

    /// Takes back [`Notifier::count_try`], after a code that was right.
    pub fn forget_try(&self, uid: &Uid) {
        lock(&self.tried_at).remove(uid);
    }
}
