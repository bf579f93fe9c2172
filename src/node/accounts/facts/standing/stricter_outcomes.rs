//! Some rules take access away although no fact says so, for example at an end date. Each such outcome is also stored as
//! ordinary changes. That makes it final, and puts it into the audit log.

use std::collections::BTreeSet;

use chat_protocol::accounts::Access;
use chat_protocol::fact::Change;
use chat_protocol::{Ts, Uid};

use crate::accounts::facts::decide::winner;
use crate::accounts::facts::history::Subject;
use crate::accounts::facts::{DeviceSignIn, Facts, Occasion, app_ending, link_ending};

/// Maximum independent changes in one fact, which has to fit into a frame between nodes.
const CHANGES_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StricterCause {
    VoidRevocation,
    DeadTicket,
    OpenedBesideExternal,
    FactorRequired,
    SkippedFactor,
    EndDate,
    BanAfterEndDate,
    ErasedWhileBanned,
    AppOfOutsider,
    VoidEntry(Uid),
    VoidReset(Uid),
}

impl StricterCause {
    /// Returns the reason that the audit log gives.
    pub(crate) fn reason(&self) -> &'static str {
        match self {
            StricterCause::VoidRevocation => "what was revoked stays revoked",
            StricterCause::DeadTicket => "it no longer works, and must not work again",
            StricterCause::OpenedBesideExternal => {
                "an external member joined while another node opened the chat"
            }
            StricterCause::FactorRequired => "another node required it at the same time",
            StricterCause::SkippedFactor => "it was not asked for the second factor",
            StricterCause::EndDate => "the end date has come",
            StricterCause::BanAfterEndDate => "a new end date does not lift the ban",
            StricterCause::ErasedWhileBanned => "the ban outlasts the secret",
            StricterCause::AppOfOutsider => "its creator is not a member",
            StricterCause::VoidEntry(_) => "their invitation was not valid",
            StricterCause::VoidReset(_) => "the reset link was not valid",
        }
    }
}

impl Facts {
    /// Returns the outcomes that no fact states yet. `sign_on_keys` are those of this node's secrets.
    pub(crate) fn unstored_outcomes(
        &self,
        now: Ts,
        sign_on_keys: &[[u8; 32]],
    ) -> impl Iterator<Item = (StricterCause, Vec<Change>)> {
        let accounts = self.accounts();
        let of_chat = self
            .outcomes_of_chat(now, sign_on_keys)
            .map(|(cause, mut changes)| {
                changes.truncate(CHANGES_MAX);
                (cause, changes)
            });
        let of_apps = accounts
            .apps()
            .filter_map(|(uid, _)| Some((self.cause_to_end_app(uid)?, vec![app_ending(uid)])));
        let with_factor = accounts
            .second_factors
            .users()
            .map(|uid| self.ending_ways_around_factor(uid));
        let of_externals = accounts
            .externals()
            .filter_map(move |(uid, _)| self.outcome_of_external(uid, now));
        let lockings = self
            .lockings(now)
            .map(|(uid, changes)| (StricterCause::VoidReset(uid.clone()), changes));
        of_chat
            .chain(of_apps)
            .chain(with_factor.map(|changes| (StricterCause::SkippedFactor, changes)))
            .chain(of_externals)
            .chain(lockings)
            .filter(|(_, changes)| !changes.is_empty())
    }

    fn outcomes_of_chat(
        &self,
        now: Ts,
        sign_on_keys: &[[u8; 32]],
    ) -> impl Iterator<Item = (StricterCause, Vec<Change>)> {
        let accounts = self.accounts();
        let history = &self.state.history;
        let is_overruled = accounts.opening.is_some() && accounts.access() == Access::Closed;
        let closed = is_overruled.then(|| Change::Access {
            access: Access::Closed,
            kept: accounts.kept().cloned().collect(),
        });
        let revocations = history.standing_void_revocations().cloned();
        let closing = winner(history.counted(&Subject::Access).iter().collect());
        let closing = closing
            .filter(|_| accounts.opening.is_none())
            .map(|decision| &*decision.fact);
        let dead_tickets = accounts
            .tickets_to_revoke(closing, now)
            .into_iter()
            .map(|id| Change::TicketRevoked { id });
        let is_contested = accounts.second_factors.is_requirement_contested;
        let required = is_contested.then_some(Change::SecondFactorRequired { on: true });
        let barrings = accounts.late_barrings(sign_on_keys);
        [
            (StricterCause::OpenedBesideExternal, Vec::from_iter(closed)),
            (StricterCause::VoidRevocation, revocations.collect()),
            (StricterCause::DeadTicket, dead_tickets.collect()),
            (StricterCause::FactorRequired, Vec::from_iter(required)),
            (StricterCause::ErasedWhileBanned, barrings),
        ]
        .into_iter()
    }

    fn cause_to_end_app(&self, uid: &Uid) -> Option<StricterCause> {
        let accounts = self.accounts();
        let app = accounts.app_account(uid)?;
        let maker = app.maker.as_ref()?;
        let made = &app.made.fact;
        if app.read && accounts.second_factors.was_missed_by(maker, made, made.ts) {
            return Some(StricterCause::SkippedFactor);
        }
        // Only members create apps, so this creator's password has turned out void.
        let is_outsider = accounts.is_guest(maker)
            && !accounts.is_kept(maker)
            && !accounts.erased.contains(maker);
        (is_outsider && accounts.access() == Access::Closed).then_some(StricterCause::AppOfOutsider)
    }

    fn outcome_of_external(&self, uid: &Uid, now: Ts) -> Option<(StricterCause, Vec<Change>)> {
        let accounts = self.accounts();
        let external = accounts
            .external(uid)
            .filter(|_| !accounts.erased.contains(uid))?;
        if external.is_implied {
            return Some((
                StricterCause::VoidEntry(uid.clone()),
                accounts.making_external(uid, external.until, now),
            ));
        }
        if external.has_expired(now) && !external.is_removal_stored {
            // The repeated status marks the removal as one that a later end date lifts.
            let mut changes = vec![
                Change::Removed {
                    uid: uid.clone(),
                    removed: true,
                },
                external.restated(uid),
            ];
            changes.extend(accounts.endings(Occasion::Ban, uid, None, now));
            return Some((StricterCause::EndDate, changes));
        }
        (external.is_marked_as_ended && accounts.get(uid)?.has_ban)
            .then(|| (StricterCause::BanAfterEndDate, vec![external.restated(uid)]))
    }

    /// Revokes the SSH keys, notification targets and sign-on links that the password alone has added, at a node that did
    /// not know the member's second factor.
    fn ending_ways_around_factor(&self, uid: &Uid) -> Vec<Change> {
        let accounts = self.accounts();
        let history = &self.state.history;
        let mut devices = BTreeSet::new();
        let unlinks = accounts.has_link_around_factor(uid);
        let subjects = [Subject::SshKeys, Subject::Settings].map(|subject| subject(uid.clone()));
        for decision in subjects.iter().flat_map(|subject| history.counted(subject)) {
            let was_missed = |at| {
                accounts
                    .second_factors
                    .was_missed_by(uid, &decision.fact, at)
            };
            if !was_missed(decision.fact.ts) {
                continue;
            }
            let (at, password_at) = match decision.change() {
                Change::SshKey {
                    device,
                    password_at,
                    ..
                } => (*device, *password_at),
                Change::NotifyTarget { to: Some(to), .. } => (to.signed_in_at, to.password_at),
                _ => continue,
            };
            if was_missed(at)
                && accounts
                    .check_device(uid, DeviceSignIn { at, password_at })
                    .is_ok()
            {
                devices.insert(at);
            }
        }
        let sign_outs = devices
            .into_iter()
            .map(|signed_in_at| Change::DeviceSignedOut {
                uid: uid.clone(),
                signed_in_at,
            });
        sign_outs
            .chain(unlinks.then(|| link_ending(uid)).into_iter().flatten())
            .collect()
    }
}
