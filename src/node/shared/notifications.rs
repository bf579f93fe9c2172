//! Describes a user's notification settings to clients, and sends one notification to a target.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::clock::is_future;
use chat_protocol::accounts::TicketInfo;
use chat_protocol::fact::targets::{Target, TargetAddress, TargetId};
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::health::is_alarm_message;
use chat_protocol::notify::{NotifySettings, TargetInfo, TargetKind};
use chat_protocol::paging::AckToken;
use chat_protocol::register::{Preference, RoomFlag, Stamped};
use chat_protocol::requests::{IgnoredUser, UserPreferences};
use chat_protocol::soft::SoftRow;
use chat_protocol::{ErrorCode, MessageId, Refusal, ServerFrame, Ts, Uid};
use jiff::tz::TimeZone;

use super::Shared;
use super::own_messages::PAGE_ALARM_NONCE_PREFIX;
use crate::notify::MailOptions;
use crate::notify::{
    Content, Failure, FailureKind, QuietTime, Sending, check_mail_address, send_now,
};

impl Shared {
    /// `device` is the sign-in time of the device that asks.
    pub(crate) fn notify_settings(&self, uid: &Uid, device: Option<Ts>) -> NotifySettings {
        let (settings, targets, key) = self.accounts.look(|accounts| {
            let key = accounts
                .push_keys()
                .next()
                .filter(|_| !accounts.is_guest(uid));
            let key = key.map(|key| key.public.clone());
            (accounts.settings(uid), accounts.targets(uid), key)
        });
        let notifier = &self.notifier;
        let options = self.notifier.options();
        let stored = settings.words.is_some() || settings.ignore.is_some();
        let ignore = settings.ignore.into_iter().flatten();
        let ignore = ignore.map(|ignored| IgnoredUser {
            by_name: ignored.name.is_some(),
            name: match ignored.name {
                Some(name) => name.to_string(),
                None => self.named_user(&ignored.uid).name,
            },
            uid: ignored.uid,
        });
        let levels = notifier.preferences.levels(uid).into_iter();
        let levels = levels.filter(|(room, _)| self.access().may_see(room, uid));
        let targets = targets.iter().map(|(id, target)| TargetInfo {
            id: id.to_string(),
            kind: target.address.kind(),
            name: target.address.short_name(),
            text: target.text,
            only_urgent: target.only_urgent,
            this_device: device == Some(target.signed_in_at),
            unconfirmed: target.address.awaited_code().is_some(),
            confirmed_at: self.paging().confirmed_at(uid, id),
            problem: notifier.health.problem(id),
        });
        NotifySettings {
            words: settings.words.unwrap_or_default(),
            ignore: ignore.collect(),
            stored,
            levels: levels
                .map(|(room, level)| (self.access().room_label(&room, uid), level))
                .collect(),
            paused_until: self.paused_until(uid),
            quiet: settings.quiet,
            zone: settings.zone,
            kinds: options.kinds(),
            key: key.filter(|_| !options.is_off),
            targets: targets.collect(),
            target: None,
            tests: None,
        }
    }

    /// Returns the user's last pause, unless a wrong clock has dated it in the future: it would then last far too long.
    pub(crate) fn pause_of(&self, uid: &Uid) -> Stamped {
        let pause = Some(self.notifier.preferences.pause(uid));
        pause
            .filter(|pause| !is_future(pause.changed_at(), self.now()))
            .unwrap_or_default()
    }

    /// Returns the end of the user's pause, if one is running.
    pub(crate) fn paused_until(&self, uid: &Uid) -> Option<Ts> {
        let pause = self.pause_of(uid);
        // The node that has ended a pause may have a later clock.
        let end = Some(pause.end_of_pause());
        end.filter(|end| *end > self.now().max(pause.changed_at()))
    }

    /// Returns until when the user does not want to be disturbed.
    pub(crate) fn undisturbed_until(&self, uid: &Uid) -> Option<Ts> {
        let hours = self.accounts.look(|accounts| accounts.quiet_hours(uid));
        let quiet = hours.and_then(|(hours, zone)| QuietTime::new(hours, &zone));
        let quiet_until = quiet.and_then(|quiet| quiet.end_after(self.now()));
        quiet_until.max(self.paused_until(uid))
    }

    /// Returns whether the message is an alarm that the user wants also in quiet hours and pauses. For an owner, an alarm
    /// about a page passes if pages do.
    pub(crate) fn passes_quiet_hours(&self, id: &MessageId, uid: &Uid) -> bool {
        is_alarm_message(id)
            && self.accounts.look(|accounts| {
                let settings = accounts.settings(uid);
                let counts_as_page = id.nonce().as_str().starts_with(PAGE_ALARM_NONCE_PREFIX)
                    && accounts.rank(uid) == Rank::Owner;
                settings.alarms_when_quiet
                    || (counts_as_page && !settings.forbids_urgent_when_quiet)
            })
    }

    /// Leaves out the mail addresses that wait for their code.
    pub(crate) fn usable_targets(&self, uid: &Uid) -> Vec<(TargetId, Arc<Target>)> {
        let mut targets = self.accounts.look(|accounts| accounts.targets(uid));
        targets.retain(|(_, target)| target.address.awaited_code().is_none());
        targets
    }

    /// Sends the user's sessions their settings.
    pub(crate) fn announce_notify_settings(&self, uid: &Uid) {
        if self.watchers.contains(uid) {
            let settings = Box::new(self.notify_settings(uid, None));
            self.tell_watchers([uid], ServerFrame::Notify(settings));
        }
    }

    pub(crate) fn user_preferences(&self, uid: &Uid) -> UserPreferences {
        let rooms = |flag| {
            let rooms = self.notifier.preferences.flagged(uid, flag).into_iter();
            let labels = rooms
                .filter(|room| self.access().may_see(room, uid))
                .map(|room| self.access().room_label(&room, uid));
            Vec::from_iter(BTreeSet::from_iter(labels))
        };
        let settings = self.accounts.look(|accounts| accounts.settings(uid));
        UserPreferences {
            favourites: rooms(RoomFlag::Favourite),
            muted: rooms(RoomFlag::Muted),
            bare_names: !settings.needs_at_sign,
            urgent_when_quiet: !settings.forbids_urgent_when_quiet,
            alarms_when_quiet: settings.alarms_when_quiet.then_some(true),
        }
    }

    pub(super) fn announce_preferences(&self, uid: &Uid) {
        if self.watchers.contains(uid) {
            self.tell_watchers([uid], ServerFrame::Preferences(self.user_preferences(uid)));
        }
    }

    /// Applies the levels, pauses and flags of rooms among these newly stored rows, and tells the clients.
    pub(crate) fn take_preferences(&self, rows: &[SoftRow]) {
        let mut changed = BTreeSet::new();
        let mut paused = BTreeSet::new();
        let mut flagged = BTreeSet::new();
        for (uid, preference) in rows.iter().filter_map(Preference::in_row) {
            if matches!(preference, Preference::Pause(_)) {
                paused.insert(uid.clone());
            }
            match preference {
                Preference::Flag(..) => flagged.insert(uid.clone()),
                Preference::Pause(_) | Preference::Level(..) => changed.insert(uid.clone()),
            };
            self.notifier.preferences.merge(uid, preference);
        }
        changed
            .iter()
            .for_each(|uid| self.announce_notify_settings(uid));
        flagged
            .iter()
            .for_each(|uid| self.announce_preferences(uid));
        self.announce_persons(&paused);
    }

    /// Makes one attempt, and returns the service's answer. Removes the target if the service says that it has ended.
    pub(crate) async fn send_to_target(
        &self,
        uid: &Uid,
        (id, target): (&TargetId, &Target),
        content: &Content,
        unread: Option<u32>,
    ) -> Result<String, Failure> {
        let key = self.accounts.look(|accounts| match &target.address {
            TargetAddress::Web { key, .. } => accounts
                .push_keys()
                .find(|known| known.public == *key)
                .cloned(),
            TargetAddress::Ntfy { .. } | TargetAddress::Mail { .. } => None,
        });
        let sending = Sending {
            target,
            content,
            web_url: self.web_url_for(target, content.is_urgent()),
            ack_token: self.ack_token(uid, id, content),
            key,
            unread,
            now: self.now(),
        };
        let sent = self.notifier.send(&sending).await;
        let health = &self.notifier.health;
        let Err(failure) = &sent else {
            if health.succeed(id) {
                self.announce_notify_settings(uid);
            }
            return sent;
        };
        let host = self.notifier.host_of(target);
        let answer = &failure.answer;
        let is_new = health.fail(uid, id, &host, failure, self.now());
        if failure.kind == FailureKind::Gone {
            tracing::info!(%uid, host, answer, "a notification device is no longer registered");
            self.paging().tell_of_ended_device(uid, id, target).await;
            let removal = Change::target_removed(uid.clone(), id.clone());
            let removed = self.decide(Author::Machine, "", vec![removal]);
            if let Err(error) = removed.await {
                tracing::warn!(%uid, host, %error, "cannot remove a notification device");
            }
        } else if is_new {
            tracing::warn!(%uid, host, answer, detail = failure.detail, "cannot send a notification");
            self.announce_notify_settings(uid);
        }
        sent
    }

    /// The address at which ntfy or mail was added may be that of one machine, or of a VPN. So their pages lead to the
    /// public address, which outlives a machine. A browser's notification has to open its own web app.
    fn web_url_for(&self, target: &Target, is_urgent: bool) -> Option<String> {
        let public = self.public_url();
        let prefers_public = is_urgent
            && target.address.kind() != TargetKind::Web
            && public.as_ref().is_some_and(|url| !url.is_local());
        let own = target.page.clone().filter(|_| !prefers_public);
        own.or(public.map(|url| url.to_string()))
    }

    fn ack_token(&self, uid: &Uid, device: &TargetId, content: &Content) -> Option<String> {
        if !content.is_urgent() {
            return None;
        }
        let token = AckToken::new(uid.clone(), device.clone(), self.now(), &content.pages());
        Some(token.sign(&self.config.secret.ack_key()))
    }

    /// Returns whether a test to the target would have a button that works.
    pub(crate) fn can_be_confirmed(&self, target: &Target) -> bool {
        target.address.kind() == TargetKind::Web || self.web_url_for(target, true).is_some()
    }

    /// Tries the mail settings for the operator, who may see all that the server says.
    pub(crate) async fn send_test_mail(&self, to: &str) -> Result<(), Refusal> {
        let options = self.required_mail_options()?;
        send_now(options, &check_mail_address(to)?, &Content::MailTest)
            .await
            .map_err(unavailable)
    }

    /// Checks that the node can mail the links of `chat import claim`.
    pub(crate) fn check_claims_mailable(&self) -> Result<&MailOptions, Refusal> {
        let options = self.required_mail_options()?;
        let no_public_url = || {
            unavailable(
                "a link needs the web app's address: start the bridge with --public-url".to_owned(),
            )
        };
        self.public_url().map(|_| options).ok_or_else(no_public_url)
    }

    pub(crate) async fn mail_claim(&self, to: &str, ticket: TicketInfo) -> Result<(), Refusal> {
        let options = self.check_claims_mailable()?;
        let content = Content::Claim {
            team: self.team_name(),
            name: ticket.user.unwrap_or_default(),
            link: ticket.url.unwrap_or_default(),
            until: ticket.expires.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC"),
        };
        send_now(options, &check_mail_address(to)?, &content)
            .await
            .map_err(unavailable)
    }

    fn required_mail_options(&self) -> Result<&MailOptions, Refusal> {
        let message = "this node sends no mail: it needs --smtp and --mail-from, and no --no-push";
        self.mail_options()
            .ok_or_else(|| unavailable(message.to_owned()))
    }

    pub(crate) fn mail_options(&self) -> Option<&MailOptions> {
        let options = self.notifier.options();
        options.mail.as_ref().filter(|_| !options.is_off)
    }

    /// Forgets the problems of targets that have ended.
    pub(crate) fn sweep_target_problems(&self) {
        for (uid, id) in self.notifier.health.failing() {
            let target = self
                .accounts
                .look(|accounts| accounts.target(&uid, id.as_str()));
            if target.is_none() {
                self.notifier.health.forget(&id);
            }
        }
    }
}

fn unavailable(message: String) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, message)
}
