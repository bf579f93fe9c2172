//! Notifications for people who are not looking: Web Push, ntfy and e-mail.
//!
//! | file | job |
//! |---|---|
//! | `job` | follows the log, and connects the other parts with it; sends reminders |
//! | `audience`, `preferences` | whom a message notifies |
//! | `schedule`, `waits` | which node sends, and when |
//! | `content`, `sending`, `delivery` | what a notification says, and one attempt to deliver it |
//! | `requests`, `room_preferences`, `targets`, `user_settings` | a user's keywords, quiet hours, pauses, rooms and devices |
//! | `health`, `mail_check` | problems and alarms |
//! | `options`, `other_mail` | the operator's settings; test mails, and the links for imported people |
//!
//! Every node notes each new message for the targets that it concerns. It looks the words up in a `WordIndex`, so a
//! message without mentions costs the same in any team. At its turn, a node reads the message, the user's markers and
//! the room's access again. After a success it moves a register, at which the other nodes drop their notes.
//!
//! Targets, keywords, quiet hours and the key for Web Push are facts; those of a removed target or an erased person are
//! overwritten. Levels, pauses, and what was seen and sent change often, and so are registers. Groups are facts with
//! all their earlier members, so a message notifies the same people on every node and at any later time.
//!
//! Neither a client nor the log ever gets a target's address.

mod audience;
mod content;
mod delivery;
mod health;
mod job;
mod mail_check;
mod options;
mod other_mail;
mod preferences;
mod requests;
mod room_preferences;
mod schedule;
mod sending;
mod targets;
mod user_settings;
mod waits;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Instant;

use chat_common::lock::lock;
use chat_protocol::extra_figures::NotifyFigures;
use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::Alarm;
use chat_protocol::register::Preference;
use chat_protocol::register::RoomFlag;
use chat_protocol::{ErrorCode, Refusal, Uid};
use chat_protocol::{RoomKey, Ts};

pub(crate) use self::content::{Content, Excerpt};
pub(crate) use self::delivery::FailureKind;
pub use self::delivery::mail::MailServer;
pub(crate) use self::delivery::ntfy::BUTTON_SNOOZE_MINUTES;
use self::delivery::web_push;
pub(crate) use self::job::follower::MessageQueue;
pub(crate) use self::job::slots::Slots;
pub(crate) use self::job::start_notifying;
pub use self::options::{MailOptions, NotifyOptions};
pub(crate) use self::other_mail::{check_claims_mailable, mail_claim};
use self::preferences::Preferences;
pub(crate) use self::sending::{
    can_be_confirmed, send_to_target, sweep_target_problems, usable_targets,
};
pub(crate) use self::user_settings::{
    announce_notify_settings, announce_preferences, passes_quiet_hours, paused_until,
    take_preferences, undisturbed_until,
};
pub use self::waits::Waits;
use crate::handler::{operator_routes, routes};
use crate::shared::Shared;
use crate::shared::supervision::start_job;

/// A node's state about notifications.
#[derive(Default)]
pub(crate) struct NotificationState {
    options: OnceLock<NotifyOptions>,
    waits: OnceLock<Waits>,
    preferences: Preferences,
    health: Arc<health::Health>,
    tokens: web_push::Tokens,
    /// When users have last asked for a test, or given a wrong code.
    tried_at: Mutex<HashMap<Uid, Instant>>,
}

impl NotificationState {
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

    pub fn alarms(&self, now: Ts) -> Vec<Alarm> {
        self.health.alarms(now)
    }

    pub fn muted_rooms(&self, uid: &Uid) -> Vec<RoomKey> {
        self.preferences.flagged(uid, RoomFlag::Muted)
    }

    pub fn figures(&self) -> NotifyFigures {
        self.health.figures()
    }

    /// Returns why the last notification to the target has failed, if it has.
    pub fn problem(&self, target: &TargetId) -> Option<String> {
        self.health.problem(target)
    }

    /// Counts a test or a guess at a code.
    ///
    /// # Errors
    /// `rate_limited`, if the user's last one was only just now.
    fn count_try(&self, uid: &Uid) -> Result<(), Refusal> {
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

    /// Takes back [`NotificationState::count_try`], after a code that was right.
    fn forget_try(&self, uid: &Uid) {
        lock(&self.tried_at).remove(uid);
    }
}

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "mail check", mail_check::watch);
}

routes! {
    Notify => member requests::notify,
    NotifyTarget => member targets::change,
    Seen => member requests::seen,
    Preferences => member room_preferences::change,
}

operator_routes! {
    TestMail => other_mail::test_mail,
}
