//! The members' own settings: a full name, a status text, and what decides about their notifications.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::fact::targets::{PushKey, Target, TargetId};
use chat_protocol::fact::{Change, Ignored};
use chat_protocol::notify::{QuietHours, TargetKind};
use chat_protocol::{Ts, Uid};

use super::accounts::Accounts;
use super::decide::{Decision, Decisions};
use super::history::Subject;
use super::secrets::Made;
use super::{DeviceSignIn, Facts, SignedOut};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct PersonalSettings {
    /// `None` if the user has never set one; [`Accounts::full_name`] then knows an imported one.
    pub full_name: Option<String>,
    /// Empty if the user has none.
    pub status: String,
    pub status_until: Option<Ts>,
    /// When it was set, and a JPEG in base64.
    pub picture: Option<(Ts, Arc<str>)>,
    /// Whether the user's name within a sentence notifies them only with `@`.
    pub needs_at_sign: bool,
    pub forbids_urgent_when_quiet: bool,
    pub alarms_when_quiet: bool,
    /// `None` if the user has never set them, like the next three.
    pub words: Option<Vec<String>>,
    pub ignore: Option<Vec<Ignored>>,
    pub quiet: Option<String>,
    pub zone: Option<String>,
    /// When one of the last seven has changed.
    pub notify_changed: Ts,
    /// The oldest first. [`Accounts::targets`] leaves out those that have ended with their device.
    targets: Vec<(TargetId, Arc<Target>, Made)>,
    confirmed_at: BTreeMap<TargetId, Ts>,
    /// When each target has last stopped getting nothing but urgent messages.
    only_urgent_until: BTreeMap<TargetId, Ts>,
}

impl PersonalSettings {
    /// Of the changes of each setting, the last one counts.
    pub(super) fn new(decisions: &Decisions) -> PersonalSettings {
        let mut settings = PersonalSettings::default();
        for decision in &decisions.additions {
            match decision.change() {
                Change::Profile {
                    full_name,
                    status,
                    status_until,
                    ..
                } => {
                    settings.full_name = full_name.clone().or(settings.full_name);
                    if let Some(status) = status {
                        settings.status.clone_from(status);
                        settings.status_until = *status_until;
                    }
                }
                Change::NotifySettings {
                    words,
                    ignore,
                    quiet,
                    zone,
                    ..
                } => {
                    settings.words = words.clone().or(settings.words);
                    settings.ignore = ignore.clone().or(settings.ignore);
                    settings.quiet = quiet.clone().or(settings.quiet);
                    settings.zone = zone.clone().or(settings.zone);
                    settings.notify_changed = decision.fact.ts;
                }
                Change::CallSettings {
                    bare_names,
                    urgent_when_quiet,
                    alarms_when_quiet,
                    ..
                } => {
                    settings.alarms_when_quiet =
                        alarms_when_quiet.unwrap_or(settings.alarms_when_quiet);
                    settings.needs_at_sign = bare_names.map_or(settings.needs_at_sign, |on| !on);
                    settings.forbids_urgent_when_quiet =
                        urgent_when_quiet.map_or(settings.forbids_urgent_when_quiet, |on| !on);
                    settings.notify_changed = decision.fact.ts;
                }
                Change::Picture { data, .. } => {
                    settings.picture = data.as_deref().map(|data| (decision.fact.ts, data.into()));
                }
                Change::NotifyTarget { id, to, .. } => {
                    // A device may have left a target behind without knowing that it was removed at another node.
                    let is_left_behind = to.as_ref().is_some_and(|to| to.former_device.is_some());
                    if is_left_behind && settings.targets.iter().all(|(known, ..)| known != id) {
                        continue;
                    }
                    let mut targets = settings.targets.iter();
                    if targets.any(|(known, target, _)| known == id && target.only_urgent) {
                        settings
                            .only_urgent_until
                            .insert(id.clone(), decision.fact.ts);
                    }
                    settings.targets.retain(|(known, ..)| known != id);
                    settings.targets.extend(
                        to.clone().map(|target| {
                            (id.clone(), Arc::from(target), Made::by(&decision.fact))
                        }),
                    );
                }
                Change::TargetConfirmed { id, at, .. } => {
                    settings.confirmed_at.insert(id.clone(), *at);
                }
                _ => {}
            }
        }
        settings.targets.sort_by_key(|(_, target, _)| target.added);
        settings
    }

    /// Returns the time of the oldest ordinary message that the target may get. Nothing records the messages that it has
    /// not wanted, so a node that reads its log again would send them.
    pub(crate) fn gets_messages_from(&self, id: &TargetId, target: &Target) -> Ts {
        let only_urgent_until = self.only_urgent_until.get(id).copied();
        target.added.max(only_urgent_until.unwrap_or_default())
    }

    /// Returns the quiet hours with the name of their time zone.
    pub(crate) fn quiet_hours(&self) -> Option<(QuietHours, String)> {
        Some((
            QuietHours::parse(self.quiet.as_deref()?)?,
            self.zone.clone()?,
        ))
    }
}

/// Returns the keys for Web Push, the oldest first. There are several if nodes have made one without knowing of each other.
pub(super) fn push_keys(decisions: &Decisions) -> Vec<(PushKey, Made)> {
    let keys = decisions.additions.iter();
    let keys = keys.filter_map(|decision| match decision.change() {
        Change::PushKey(key) => Some((key.clone(), Made::by(&decision.fact))),
        _ => None,
    });
    keys.collect()
}

impl Accounts {
    /// Returns the keys for Web Push. The first is offered to browsers.
    pub(crate) fn push_keys(&self) -> impl Iterator<Item = &PushKey> {
        let keys = self.push_keys.iter();
        keys.filter(|(_, made)| self.secrets.trusts(made))
            .map(|(key, _)| key)
    }

    /// Returns the users who have settings, each with them.
    pub(crate) fn all_settings(&self) -> impl Iterator<Item = (&Uid, &PersonalSettings)> {
        self.settings.iter()
    }

    pub(crate) fn quiet_hours(&self, uid: &Uid) -> Option<(QuietHours, String)> {
        self.settings.get(uid)?.quiet_hours()
    }

    /// Returns the user's targets whose devices are signed in.
    pub(crate) fn targets(&self, uid: &Uid) -> Vec<(TargetId, Arc<Target>)> {
        let all = self.settings.get(uid).into_iter();
        let all = all.flat_map(|settings| &settings.targets);
        let live = all.filter(|(_, target, made)| {
            self.check_device_of(uid, target).is_ok()
                && self.secrets.trusts(made)
                && !self
                    .second_factors
                    .was_missed_by(uid, &made.fact, target.signed_in_at)
        });
        live.map(|(id, target, _)| (id.clone(), Arc::clone(target)))
            .collect()
    }

    pub(crate) fn target(&self, uid: &Uid, id: &str) -> Option<Arc<Target>> {
        let mut all = self.targets(uid).into_iter();
        Some(all.find(|(known, _)| known.as_str() == id)?.1)
    }

    /// Returns the changes that sign out a device on its own behalf. A phone's ntfy topic or a mail address that was added
    /// there has nothing to do with that device, so it stays. Its browser's subscription ends.
    pub(crate) fn sign_out_keeping_targets(&self, uid: &Uid, device: Ts) -> Vec<Change> {
        // The earliest possible time, so that a sign-out of all devices which is still on its way here ends these too.
        let signed_in_at = self.next_sign_in(uid, device.just_after());
        let mut changes = vec![Change::DeviceSignedOut {
            uid: uid.clone(),
            signed_in_at: device,
        }];
        for (id, target) in self.targets(uid) {
            if target.signed_in_at != device || target.address.kind() == TargetKind::Web {
                continue;
            }
            let kept = Target {
                signed_in_at,
                former_device: Some(device),
                ..Target::clone(&target)
            };
            let change = Change::NotifyTarget {
                uid: uid.clone(),
                id,
                to: Some(Box::new(kept)),
                mails_code: false,
            };
            changes.push(change);
        }
        changes
    }

    /// Returns when the user has last pressed a notification's button on the target.
    pub(crate) fn target_confirmed_at(&self, uid: &Uid, id: &TargetId) -> Option<Ts> {
        self.settings.get(uid)?.confirmed_at.get(id).copied()
    }

    /// Returns whether the user has targets, even if they have ended with their devices.
    pub(crate) fn has_added_targets(&self, uid: &Uid) -> bool {
        let settings = self.settings.get(uid);
        settings.is_some_and(|settings| !settings.targets.is_empty())
    }

    fn check_device_of(&self, uid: &Uid, target: &Target) -> Result<(), SignedOut> {
        let password_at = target.password_at;
        let check = |at| self.check_device(uid, DeviceSignIn { at, password_at });
        check(target.signed_in_at)?;
        let Some(former) = target.former_device else {
            return Ok(());
        };
        // Another device may have signed it out meanwhile, or its code may turn out to have been used twice.
        match check(former) {
            Err(SignedOut::ByUser) if !self.has_lost_its_targets(uid, former) => Ok(()),
            checked => checked,
        }
    }
}

impl Facts {
    /// Returns the settings that cannot count any more, each with its blank change: all those of an erased person,
    /// former pictures, and the targets that were removed or whose device the user has signed out. These have ended on all nodes, so it
    /// does not matter which nodes have erased them.
    pub(super) fn spent_settings(&self, uid: &Uid) -> Vec<(&Decision, Change)> {
        let accounts = self.accounts();
        let is_erased = accounts.erased.contains(uid) && accounts.is_removed(uid);
        let is_kept = |id: &TargetId| {
            let targets = accounts.settings.get(uid).into_iter();
            let mut targets = targets.flat_map(|settings| &settings.targets);
            targets.any(|(known, target, _)| {
                known == id && accounts.check_device_of(uid, target) != Err(SignedOut::ByUser)
            })
        };
        let picture_at = accounts.settings(uid).picture.map(|(at, _)| at);
        let decisions = self.state.history.counted(&Subject::Settings(uid.clone()));
        let blanks = decisions.iter().filter_map(|decision| {
            let change = decision.change();
            let is_ended = match change {
                Change::NotifyTarget { id, .. } => !is_kept(id),
                Change::Picture { .. } => picture_at != Some(decision.fact.ts),
                _ => false,
            };
            let blank = change.blank()?;
            // The removal of a target is blank already, and keeps its unknown fields until its user is erased.
            let is_spent =
                (is_ended && blank != *change) || (is_erased && !decision.is_exactly(&blank));
            is_spent.then_some((decision, blank))
        });
        blanks.collect()
    }
}
