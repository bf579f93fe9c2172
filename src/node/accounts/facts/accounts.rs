//! The accounts: which users have a password, a rank and a reserved name. They are calculated from the facts.

pub(super) mod name_words;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::accounts::Access;
use chat_protocol::fact::on_call::Expectation;
use chat_protocol::fact::targets::PushKey;
use chat_protocol::fact::{Author, Change, Fact, Forward, PasswordHash, Rank, TicketId, TokenId};
use chat_protocol::time::days;
use chat_protocol::{NameKey, RoomName, Ts, Uid, UserName};

use super::calendar_links::CalendarLinks;
use super::credentials::CredentialKind;
use super::decide::{Decision, Decisions};
use super::erasures::Erasures;
use super::former_users::FormerUserRecords;
use super::imported_people::ImportedPeople;
use super::lapses::Removal;
use super::lost_passwords::LostPasswords;
use super::paging::{Groups, Pauses, UrgentMessages};
use super::password_requests::PasswordRequest;
use super::personal_settings::PersonalSettings;
use super::private_rooms::PrivateRooms;
use super::retention::Retention;
use super::room_access::external_members::External;
use super::room_access::room_names::RoomNames;
use super::second_factors::SecondFactors;
use super::secrets::{Made, Secrets};
use super::sign_ons::SignOns;
use super::sign_outs::SignOuts;
use super::ssh_keys::SshKeys;
use super::team::Team;
use super::tickets::{Ticket, TicketEnding};

/// How long a member's former name stays reserved after the member has chosen another one.
pub(super) const FORMER_NAME: Duration = days(90);

/// A name that a member has given up for another one.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FormerName {
    name: UserName,
    key: NameKey,
    given_up: Ts,
}

impl FormerName {
    fn is_reserved(&self, now: Ts) -> bool {
        now.since(self.given_up) < FORMER_NAME
    }
}

/// One user's account, which is calculated from the facts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Account {
    /// `None` for a guest.
    pub password: Option<PasswordHash>,
    /// The name that is reserved for the user; `None` for a guest.
    pub name: Option<UserName>,
    /// The name that the user asked for but did not get, because another user had chosen it earlier on another node.
    /// `name` then holds a substitute.
    pub chosen_name: Option<UserName>,
    pub rank: Rank,
    /// When somebody last changed the rank; 0 if never.
    pub(super) rank_set_at: Ts,
    pub removed: bool,
    /// Whether the user is removed only because their sign-on has run out.
    pub(super) has_lapsed: bool,
    /// Whether a stored ban removes the user, and not only an end date or a sign-on that has run out.
    pub(super) has_ban: bool,
    /// The time of the newest stored removal that is in force, or else the end date that has passed.
    pub(crate) removed_at: Option<Ts>,
    /// All stored removals, also those that have been lifted.
    pub(crate) removals: Vec<Removal>,
    /// Whether the user is erased, and was banned before that.
    pub(super) was_banned_when_erased: bool,
    /// When the user's last removal was lifted; 0 if never, and while they are removed.
    pub(super) let_in_at: Ts,
    /// Whether `password` is one that a first sign-on has set, and that nobody knows.
    pub(super) has_random_password: bool,
    /// When the current password was set; 0 for a guest. Each device records this time when it signs in, so that the
    /// node can tell later whether the device signed in with an old password.
    pub(super) password_set_at: Ts,
    pub(super) password_request: Option<PasswordRequest>,
    pub(super) lost_passwords: LostPasswords,
    pub(super) sign_outs: SignOuts,
    /// Set if the user is an app.
    pub app: Option<AppAccount>,
}

/// A program that signs in with a token.
#[derive(Clone, Debug, PartialEq)]
pub struct AppAccount {
    /// The user who created the app; `None` if an operator created it from a shell on a node's machine.
    pub maker: Option<Uid>,
    /// The id of the token with which the app signs in; `None` after the token was revoked.
    pub(super) token: Option<TokenId>,
    /// The rooms to which the app may send.
    pub rooms: Vec<RoomName>,
    /// Whether the app may also read these rooms.
    pub read: bool,
    pub(super) made: Made,
    pub(super) rooms_added_at: BTreeMap<RoomName, Ts>,
}

impl AppAccount {
    pub(crate) fn is_revoked(&self) -> bool {
        self.token.is_none()
    }

    /// Returns when the app got its present token.
    pub(crate) fn token_made_at(&self) -> Ts {
        self.made.fact.ts
    }
}

/// Why an app has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AppStop {
    /// Its maker is banned, or no longer in its private room.
    Maker,
    FormerSecret,
}

impl Account {
    /// Returns when the user's current password or token was set. When a device signs in, it records this time as its
    /// [`DeviceSignIn::password_at`](super::DeviceSignIn::password_at), so that the node can tell later whether the
    /// device signed in with an old password.
    pub(super) fn password_at(&self) -> Ts {
        self.password_set_at.max(self.sign_outs.before)
    }
}

#[derive(Debug, Default, PartialEq)]
pub struct Accounts {
    pub(super) users: BTreeMap<Uid, Account>,
    pub(super) name_words: name_words::NameWords,
    /// The name that each member and app has chosen, and when.
    pub(super) wanted_names: HashMap<Uid, (Ts, UserName)>,
    /// Whether anybody has another name than the chosen one.
    pub(super) has_substitute_names: bool,
    pub(super) by_name: HashMap<NameKey, Uid>,
    /// The names that each member has given up, the oldest first.
    pub(super) former_names: HashMap<Uid, Vec<FormerName>>,
    pub(super) access: Access,
    /// The fact that has opened the chat, while that is the newest decision about it.
    pub(super) opening: Option<Arc<Fact>>,
    /// The time with which end dates are compared.
    pub(super) time: Ts,
    /// Guests who stay signed in while the chat is closed.
    pub(super) kept: BTreeSet<Uid>,
    pub(super) tickets: HashMap<TicketId, Ticket>,
    pub(super) ticket_endings: HashMap<TicketEnding, Vec<Arc<Fact>>>,
    pub rooms: PrivateRooms,
    pub(crate) room_names: RoomNames,
    pub(super) externals: BTreeMap<Uid, External>,
    /// When each mute ends, by user and room. If the room is `None`, the user is muted in the whole chat.
    muted: HashMap<(Uid, Option<RoomName>), Ts>,
    pub(super) former_users: Arc<FormerUserRecords>,
    pub imported: Arc<ImportedPeople>,
    pub retention: Retention,
    pub(crate) team: Team,
    pub(crate) erased: Erasures,
    pub(crate) sign_ons: SignOns,
    pub(super) ssh_keys: SshKeys,
    pub(super) calendar_links: CalendarLinks,
    pub(super) settings: HashMap<Uid, PersonalSettings>,
    /// The oldest first.
    pub(super) push_keys: Vec<(PushKey, Made)>,
    pub(crate) secrets: Secrets,
    pub(crate) groups: Groups,
    pub(crate) urgent: UrgentMessages,
    pub(crate) heartbeats: BTreeMap<Uid, Expectation>,
    pub(crate) pauses: Pauses,
    pub(crate) second_factors: SecondFactors,
    /// For each app, all rooms to which it could ever send.
    pub(super) rooms_of_apps: BTreeMap<Uid, BTreeSet<RoomName>>,
    /// The outgoing webhooks, with their names.
    pub forwards: Vec<(UserName, Forward)>,
    /// When each of them was set up, by its id.
    pub(crate) forwards_set_at: HashMap<Uid, Ts>,
    /// Decisions (facts) that do not count, for example because their author had lost the necessary rank on another
    /// node.
    pub(super) void: Vec<Arc<Fact>>,
}

impl Accounts {
    /// Returns whether the user has no password and is not an app.
    pub fn is_guest(&self, uid: &Uid) -> bool {
        let account = self.get(uid);
        account.is_none_or(|account| account.password.is_none() && account.app.is_none())
    }

    pub fn is_app(&self, uid: &Uid) -> bool {
        self.get(uid).is_some_and(|account| account.app.is_some())
    }

    /// Returns the apps whose messages the user can come across. The others could tell of private rooms. The app
    /// that tells of alarms has no rooms.
    pub(crate) fn apps_seen_by(&self, uid: &Uid) -> Vec<Uid> {
        let apps = self.rooms_of_apps.iter();
        let seen = apps.filter(|(_, rooms)| {
            rooms.is_empty() || rooms.iter().any(|room| self.may_see(room, uid))
        });
        seen.map(|(app, _)| app.clone()).collect()
    }

    /// Returns the names of the bots among those apps.
    pub(crate) fn bots_seen_by(&self, uid: &Uid) -> Vec<String> {
        let apps = self.apps_seen_by(uid);
        apps.iter()
            .filter(|app| self.is_bot(app))
            .map(|app| self.name_of(app))
            .collect()
    }

    pub(crate) fn settings(&self, uid: &Uid) -> PersonalSettings {
        self.settings.get(uid).cloned().unwrap_or_default()
    }

    /// Returns the guest accounts whose owners have moved to other accounts.
    pub fn former_users(&self) -> &Arc<FormerUserRecords> {
        &self.former_users
    }

    /// Applies a decision about the access to the chat, a ticket, a muted user or an outgoing webhook.
    pub(super) fn apply_chat_decision(&mut self, decision: &Decision) {
        match decision.change() {
            Change::Access { access, kept } => {
                self.access = *access;
                self.opening = access.is_open().then(|| Arc::clone(&decision.fact));
                self.kept = kept.iter().cloned().collect();
            }
            Change::Ticket { .. } => self.add_ticket(decision),
            Change::Muted { uid, until, room } => {
                self.muted.insert((uid.clone(), room.clone()), *until);
            }
            Change::Forward { name, to: Some(to) } => {
                self.forwards_set_at.insert(to.id.clone(), decision.fact.ts);
                self.forwards.push((name.clone(), Forward::clone(to)));
            }
            _ => {}
        }
    }

    /// Returns whether the user may see the room. An external member sees only the open rooms to which they were added.
    /// An app sees those of its rooms that the user who made it sees, but may lose
    /// the private ones when that user is removed. An app that an operator created from a shell may post to the private
    /// rooms in `app.rooms`, but only if it is write-only.
    pub fn may_see(&self, room: &RoomName, uid: &Uid) -> bool {
        let room = self.imported.shown_room(room);
        let app = self.app_account(uid);
        if app.is_some_and(|app| !app.rooms.contains(room)) {
            return false;
        }
        let by_maker = self.maker_of(uid);
        let is_shut_out = |maker| {
            let reads = app.is_some_and(|app| app.read);
            self.is_stopped(
                if reads {
                    CredentialKind::ReadingApps
                } else {
                    CredentialKind::PrivateWebhooks
                },
                maker,
            )
        };
        let is_lost = by_maker.is_some_and(is_shut_out) && self.rooms.is_private(room);
        let person = by_maker.unwrap_or(uid);
        let is_outside =
            |external: &External| !external.rooms.contains(room) && !self.rooms.is_private(room);
        (self.rooms.may_see(room, person)
            && !is_lost
            && !self.external(person).is_some_and(is_outside))
            || app.is_some_and(|app| app.maker.is_none() && !app.read)
    }

    pub(crate) fn app_account(&self, uid: &Uid) -> Option<&AppAccount> {
        self.get(uid)?.app.as_ref()
    }

    /// Returns whether the user is an app that may read, and that can sign in.
    pub(crate) fn is_bot(&self, uid: &Uid) -> bool {
        let reads = |app: &AppAccount| app.read && self.may_run(app);
        self.app_account(uid).is_some_and(reads) && !self.is_removed(uid)
    }

    /// Returns the user whose view of the chat's people an app shares; for a person, that person.
    pub(crate) fn maker_or_self<'a>(&'a self, uid: &'a Uid) -> &'a Uid {
        self.maker_of(uid).unwrap_or(uid)
    }

    /// Returns the private room that has this label. An app sees the rooms of the user who made it, under the same
    /// labels.
    pub fn find_private_room(&self, label: &RoomName, uid: &Uid) -> Option<&RoomName> {
        let found = self.rooms.find(label, self.maker_of(uid).unwrap_or(uid));
        found.filter(|room| !self.imported.is_shown_elsewhere(room))
    }

    /// Returns the label of a private room. An app sees the same labels as the user who made it.
    pub fn private_label(&self, room: &RoomName, uid: &Uid) -> Option<&RoomName> {
        self.rooms.label_of(room, self.maker_of(uid).unwrap_or(uid))
    }

    /// Returns each label that leads the user to a private room.
    pub(crate) fn private_labels(&self, room: &RoomName, uid: &Uid) -> Vec<RoomName> {
        self.rooms
            .labels_of(room, self.maker_of(uid).unwrap_or(uid))
    }

    /// Returns the user who created the app `uid`; `None` if `uid` is not an app, or if an operator created it from a
    /// shell.
    fn maker_of(&self, uid: &Uid) -> Option<&Uid> {
        self.get(uid)?.app.as_ref()?.maker.as_ref()
    }

    /// Returns until when the user may not write in the room; `None` if the user may write. An app is muted together
    /// with the user who made it.
    pub fn muted_until(&self, uid: &Uid, room: Option<&RoomName>, now: Ts) -> Option<Ts> {
        if self.muted.is_empty() {
            return None;
        }
        let until = |uid: &Uid, room| self.muted.get(&(uid.clone(), room)).copied();
        let people = std::iter::once(uid).chain(self.maker_of(uid));
        let ends = people.flat_map(|uid| {
            let in_room = room.and_then(|room| until(uid, Some(room.clone())));
            [until(uid, None), in_room]
        });
        ends.flatten().max().filter(|until| *until > now)
    }

    /// Returns whether the user is muted in this room, or in the whole chat if `room` is `None`. A user who is muted
    /// only in the whole chat does not count as muted in a room.
    pub fn is_muted_in(&self, uid: &Uid, room: Option<&RoomName>, now: Ts) -> bool {
        let until = self.muted.get(&(uid.clone(), room.cloned()));
        until.is_some_and(|until| *until > now)
    }

    /// Returns the guests who stay signed in while the chat is closed.
    pub fn kept(&self) -> impl Iterator<Item = &Uid> {
        let is_closed = self.access == Access::Closed;
        self.kept.iter().filter(move |_| is_closed)
    }

    /// Returns whether this guest may stay signed in while the chat is closed. Returns false if the person behind the
    /// guest account has moved to another account and was then removed from the chat. Otherwise that person could come
    /// back through the guest account.
    pub(super) fn is_kept(&self, uid: &Uid) -> bool {
        let successor = self.former_users.successor(uid, |_| false);
        self.kept.contains(uid) && !successor.is_some_and(|successor| self.is_removed(successor))
    }

    pub fn access(&self) -> Access {
        self.access
    }

    /// Returns the accounts of all users about whom a decision is stored, such as a password or a removal.
    pub fn users(&self) -> impl Iterator<Item = (&Uid, &Account)> {
        self.users.iter()
    }

    /// Returns the users who have a password and are not removed.
    pub(crate) fn members(&self) -> impl Iterator<Item = &Uid> {
        self.members_from(Bound::Unbounded)
    }

    pub(crate) fn is_member(&self, uid: &Uid) -> bool {
        self.get(uid)
            .is_some_and(|account| account.password.is_some() && !account.removed)
    }

    /// Returns the members in the order of their ids.
    pub(crate) fn members_from(&self, start: Bound<Uid>) -> impl Iterator<Item = &Uid> {
        let users = self.users.range((start, Bound::Unbounded));
        let members = users.filter(|(_, account)| account.password.is_some() && !account.removed);
        members.map(|(uid, _)| uid)
    }

    /// Returns the user's account; `None` for a guest about whom no decision is stored.
    pub fn get(&self, uid: &Uid) -> Option<&Account> {
        self.users.get(uid)
    }

    /// Returns the user for whom the name is reserved.
    pub fn holder(&self, name: &NameKey) -> Option<&Uid> {
        self.by_name.get(name)
    }

    /// Finds the names that each member had before the current one. `decisions.additions` contains all names that a
    /// member had, in the order of the facts.
    pub(super) fn find_former_names(&mut self, decisions: &Decisions) {
        let mut last: HashMap<&Uid, &UserName> = HashMap::new();
        for decision in &decisions.additions {
            if let Change::Name { uid, name } = decision.change() {
                let former = last.insert(uid, name);
                let Some(former) = former.filter(|former| former.key() != name.key()) else {
                    continue;
                };
                let names = self.former_names.entry(uid.clone()).or_default();
                let key = name.key();
                names.retain(|former| former.key != key);
                // A name that an administrator has taken away is free at once, unless they have said otherwise.
                let kept = Change::FormerNameKept { uid: uid.clone() };
                if matches!(decision.fact.by, Author::Self_ { .. })
                    || decision.fact.changes.contains(&kept)
                {
                    names.push(FormerName {
                        name: former.clone(),
                        key: former.key(),
                        given_up: decision.fact.ts,
                    });
                }
            }
        }
    }

    /// Returns the former names that are still reserved, with the members who had them. If several members had a name,
    /// the one who gave it up last comes first.
    pub fn former_names(&self, now: Ts) -> impl Iterator<Item = (&NameKey, &Uid)> {
        let all = self.former_names.iter();
        let all = all.flat_map(|(uid, names)| names.iter().map(move |former| (former, uid)));
        let mut kept: Vec<_> = all.filter(|(former, _)| former.is_reserved(now)).collect();
        kept.sort_unstable_by_key(|(former, uid)| (std::cmp::Reverse(former.given_up), *uid));
        kept.into_iter().map(|(former, uid)| (&former.key, uid))
    }

    /// Looks up the member who is now called `name`, and returns this member's previous name.
    pub fn name_before(&self, name: &NameKey) -> Option<&NameKey> {
        let former = self.former_names.get(self.holder(name)?)?.last()?;
        Some(&former.key)
    }

    /// Looks up the member who is now called `name`, and returns all former names of this member.
    pub(crate) fn names_before(&self, name: &NameKey) -> Vec<NameKey> {
        let former = self.holder(name).and_then(|uid| self.former_names.get(uid));
        let former = former.into_iter().flatten();
        former.map(|former| former.key.clone()).collect()
    }

    /// Returns the name that the member gave up last, if it is still reserved.
    pub fn former_name(&self, uid: &Uid, now: Ts) -> Option<&UserName> {
        let former = self.former_names.get(uid)?.last();
        let former = former.filter(|former| former.is_reserved(now));
        former.map(|former| &former.name)
    }

    /// Returns the reserved names with their users.
    pub fn names(&self) -> impl Iterator<Item = (&NameKey, &Uid, &UserName)> {
        let name_of = |uid| self.get(uid).and_then(|account| account.name.as_ref());
        let holders = self.by_name.iter();
        holders.filter_map(move |(key, uid)| Some((key, uid, name_of(uid)?)))
    }

    /// Returns the users who may sign in under this name, each with the password's hash and the time at which it was
    /// set. Besides the name's holder, these are users who chose the same name during a network partition and were then
    /// renamed.
    pub fn candidates(&self, name: &NameKey) -> Vec<(Uid, PasswordHash, Ts)> {
        let chose = |account: &Account| {
            let chosen = account.chosen_name.as_ref();
            chosen.is_some_and(|chosen| chosen.key() == *name)
        };
        let holder = self.holder(name);
        let users = self.users.iter();
        let users = users.filter(|(uid, account)| Some(*uid) == holder || chose(account));
        users
            .filter_map(|(uid, account)| {
                let password = account.password.clone()?;
                Some((uid.clone(), password, account.password_at()))
            })
            .collect()
    }

    /// Like [`Accounts::candidates`], but a former name counts too while it is reserved: clients have it saved.
    pub(crate) fn sign_in_candidates(
        &self,
        name: &NameKey,
        now: Ts,
    ) -> Vec<(Uid, PasswordHash, Ts)> {
        let candidates = self.candidates(name);
        let mut former = self.former_names(now).filter(|(former, _)| *former == name);
        match former
            .next()
            .and_then(|(_, uid)| self.get(uid)?.name.as_ref())
        {
            Some(present) if candidates.is_empty() => self.candidates(&present.key()),
            Some(_) | None => candidates,
        }
    }

    /// Returns the apps that this user has made and that may still sign in.
    pub fn apps_of(&self, maker: &Uid) -> impl Iterator<Item = &Account> {
        let is_of = |account: &&Account| {
            let app = account.app.as_ref();
            app.is_some_and(|app| app.maker.as_ref() == Some(maker) && self.may_run(app))
        };
        self.users.values().filter(is_of)
    }

    /// Returns the user's apps that have a token, whether it works or not.
    pub(crate) fn apps_made_by<'a>(
        &'a self,
        maker: &'a Uid,
    ) -> impl Iterator<Item = (&'a Uid, &'a AppAccount)> {
        self.apps()
            .filter(move |(_, app)| app.maker.as_ref() == Some(maker))
    }

    /// Returns the apps that have a token, and that nobody has banned.
    pub(crate) fn apps(&self) -> impl Iterator<Item = (&Uid, &AppAccount)> {
        let users = self.users.iter().filter(|(_, account)| !account.removed);
        let apps = users.filter_map(|(uid, account)| Some((uid, account.app.as_ref()?)));
        apps.filter(|(_, app)| app.token.is_some())
    }

    /// Returns why an app that has a token cannot send to its first room, which is that of its webhook.
    pub(crate) fn why_stopped(&self, uid: &Uid, app: &AppAccount) -> Option<AppStop> {
        if !self.secrets.can_recognise(&app.made) {
            return Some(AppStop::FormerSecret);
        }
        let sends = self.may_run(app)
            && app
                .rooms
                .first()
                .is_some_and(|room| self.may_see(room, uid));
        // Its maker's next sign-on brings an app back that reads.
        let is_paused = app.read
            && app
                .maker
                .as_ref()
                .is_some_and(|maker| self.has_lapsed(maker));
        (!sends && !is_paused).then_some(AppStop::Maker)
    }

    /// Returns whether the app's token works in any of its rooms, even if its webhook has stopped.
    pub(crate) fn has_working_token(&self, uid: &Uid, app: &AppAccount) -> bool {
        self.secrets.can_recognise(&app.made)
            && self.may_run(app)
            && app.rooms.iter().any(|room| self.may_see(room, uid))
    }

    /// Returns the name of a member or an app.
    pub(crate) fn name_of(&self, uid: &Uid) -> String {
        let name = self.get(uid).and_then(|account| account.name.as_ref());
        name.map_or_else(|| format!("={uid}"), ToString::to_string)
    }

    /// Returns the app with this token.
    pub fn app(&self, token: &TokenId) -> Option<&Uid> {
        let has_token = |account: &Account| {
            let app = account.app.as_ref();
            app.is_some_and(|app| app.token.as_ref() == Some(token))
        };
        let mut users = self.users.iter();
        users
            .find(|(_, account)| has_token(account))
            .map(|(uid, _)| uid)
    }

    pub fn rank(&self, uid: &Uid) -> Rank {
        self.get(uid).map_or(Rank::Guest, |account| account.rank)
    }

    pub fn is_removed(&self, uid: &Uid) -> bool {
        self.get(uid).is_some_and(|account| account.removed)
    }

    /// Returns the decisions (facts) that do not count, for example because their author had lost the necessary rank on
    /// another node.
    pub fn void(&self) -> &[Arc<Fact>] {
        &self.void
    }
}
