//! The members who have targets, with an index of the words that mention them.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use chat_markup::{Mentions, WordIndex};
use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::notify::QuietHours;
use chat_protocol::zones::find_zone;
use chat_protocol::{MessageId, Ts, Uid, UserName};
use jiff::tz::TimeZone;

use crate::accounts::facts::{Accounts, PersonalSettings};

#[derive(Default)]
pub struct Audience {
    recipients: HashMap<Uid, Recipient>,
    /// Each word leads to its users, and says whether it is their name.
    words: WordIndex<(Uid, bool)>,
    /// Leads from a former guest account to the member who has used it.
    successors: HashMap<Uid, Uid>,
}

pub struct Recipient {
    /// The targets that are confirmed, and not only for urgent messages.
    pub targets: Vec<(TargetId, Arc<Target>)>,
    pub settings: PersonalSettings,
    /// The present name, and the former one while it is reserved.
    names: Vec<UserName>,
    former_accounts: Vec<Uid>,
    quiet: Option<QuietTime>,
}

/// Quiet hours in their time zone.
pub struct QuietTime(QuietHours, TimeZone);

/// Why a message may notify somebody, from the weakest reason to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// It counts only at the level `all`.
    Written,
    Mention,
    /// A name or a group with `@`, or a thread that the user follows: these count outside the user's rooms too.
    SignedName,
}

impl Recipient {
    /// Copies what [`Audience::new`] needs, which can then run without the lock of the accounts.
    pub fn all(accounts: &Accounts, now: Ts) -> Vec<(Uid, Recipient)> {
        let recipient = |(uid, settings): (&Uid, &PersonalSettings)| {
            let mut targets = accounts.targets(uid);
            targets.retain(|(_, target)| {
                target.address.awaited_code().is_none() && !target.only_urgent
            });
            let account = accounts.get(uid).filter(|_| !targets.is_empty())?;
            let names = account.name.iter().chain(accounts.former_name(uid, now));
            let former = accounts.former_users().former(uid, |_| false);
            let recipient = Recipient {
                targets,
                settings: settings.clone(),
                names: names.cloned().collect(),
                former_accounts: former.into_iter().cloned().collect(),
                quiet: None,
            };
            Some((uid.clone(), recipient))
        };
        accounts.all_settings().filter_map(recipient).collect()
    }

    pub fn ignores(&self, author: &Uid, name: &UserName) -> bool {
        let mut ignored = self.settings.ignore.iter().flatten();
        ignored.any(|ignored| {
            let guest = ignored.name.as_ref();
            ignored.uid == *author || guest.is_some_and(|guest| guest.key() == name.key())
        })
    }

    /// The text has one of the user's names without `@`.
    fn is_mentioned_without_sign(&self, text: &str) -> bool {
        let names = || Vec::from_iter(self.names.iter().map(ToString::to_string));
        !self.settings.needs_at_sign || Mentions::of_person(text, &names(), &[], false).word
    }

    pub fn is_quiet_at(&self, ts: Ts) -> bool {
        let quiet = self.quiet.as_ref();
        quiet.is_some_and(|quiet| quiet.end_after(ts).is_some())
    }
}

impl Audience {
    pub fn new(recipients: Vec<(Uid, Recipient)>) -> Audience {
        let mut audience = Audience::default();
        for (uid, mut recipient) in recipients {
            for name in &recipient.names {
                audience.words.insert(name.as_str(), (uid.clone(), true));
            }
            for word in recipient.settings.words.iter().flatten() {
                audience.words.insert(word, (uid.clone(), false));
            }
            for former in &recipient.former_accounts {
                audience.successors.insert(former.clone(), uid.clone());
            }
            let hours = recipient.settings.quiet_hours();
            recipient.quiet = hours.and_then(|(hours, zone)| QuietTime::new(hours, &zone));
            audience.recipients.insert(uid, recipient);
        }
        audience
    }

    pub fn is_empty(&self) -> bool {
        self.recipients.is_empty()
    }

    pub fn get(&self, uid: &Uid) -> Option<&Recipient> {
        self.recipients.get(uid)
    }

    pub fn users(&self) -> impl Iterator<Item = &Uid> {
        self.recipients.keys()
    }

    /// Returns the user who has written a message, perhaps as a guest.
    pub fn author_of(&self, id: &MessageId) -> Uid {
        self.successors
            .get(&id.uid())
            .cloned()
            .unwrap_or_else(|| id.uid())
    }

    /// Returns the users whom a message mentions by a name or a keyword.
    pub fn mentioned(&self, text: &str) -> BTreeMap<Uid, Reason> {
        let mut mentioned = BTreeMap::new();
        for (users, is_signed) in self.words.find(text) {
            for (uid, is_name) in users {
                if *is_name && !is_signed && !self.recipients[uid].is_mentioned_without_sign(text) {
                    continue;
                }
                let reason = mentioned.entry(uid.clone()).or_insert(Reason::Mention);
                if is_signed && *is_name {
                    *reason = Reason::SignedName;
                }
            }
        }
        mentioned
    }
}

impl QuietTime {
    /// Returns `None` also if this machine does not know the zone. The user is then notified, rather than missing a message.
    pub fn new(hours: QuietHours, zone: &str) -> Option<QuietTime> {
        Some(QuietTime(hours, find_zone(zone)?))
    }

    /// If the time lies in the quiet hours, returns when they end.
    pub fn end_after(&self, ts: Ts) -> Option<Ts> {
        self.0.end_after(ts, &self.1)
    }
}
