//! A member who has not signed on for too long *lapses*: a node removes them, and their next sign-on lifts that. Only
//! somebody else's sign-on causes a lapse, so nobody is removed while the provider is down.

use std::time::Duration;

use chat_protocol::fact::{Change, Rank};
use chat_protocol::time::{DAY, HOUR, days, micros};
use chat_protocol::{Ts, Uid};

use super::accounts::Accounts;
use super::decide::Decision;
use super::sign_ons::is_same_issuer;
use super::sign_outs::SignedOut;

/// A longer limit counts as this one, so that it still has a date.
const DAYS_MAX: u32 = 36_500;

/// For how long before their limit people are asked to sign on again.
const WARNING: Duration = days(3);

/// So long a time without any sign-on may have been an outage of the provider.
const OUTAGE: Duration = days(7);

/// After such a time, people have this long to sign on again before anybody lapses.
const RECOVERY: Duration = days(3);

/// The time after which a member can lapse, and where they sign on again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SignOnLimit {
    pub until: Ts,
    pub url: Option<String>,
}

/// A ban or a lapse.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Removal {
    pub at: Ts,
    pub lifted_at: Option<Ts>,
    /// False for a lapse, and for the removal at an end date.
    pub is_ban: bool,
}

impl SignOnLimit {
    pub(crate) fn is_near(&self, now: Ts) -> bool {
        self.until.since(now) <= WARNING
    }

    /// Returns whether a caller that asks once an hour should remind the member now, which is the case once a day.
    pub(crate) fn is_reminder_due(&self, now: Ts) -> bool {
        self.is_near(now) && now.offset_us(self.until).rem_euclid(micros(DAY)) < micros(HOUR)
    }
}

impl Accounts {
    /// Returns whether the user is removed only because their sign-on has run out.
    pub(crate) fn has_lapsed(&self, uid: &Uid) -> bool {
        self.get(uid).is_some_and(|account| account.has_lapsed)
    }

    /// Returns whether somebody has removed the user, which no sign-on lifts.
    pub(crate) fn is_banned(&self, uid: &Uid) -> bool {
        self.is_removed(uid) && !self.has_lapsed(uid)
    }

    /// Returns `None` for a user who cannot lapse. The time counts from the last sign-on, or from when somebody has let
    /// the user in again. A lowered limit leaves time for the whole warning.
    pub(crate) fn sign_on_limit(&self, uid: &Uid) -> Option<SignOnLimit> {
        let link = self.lasting_link(uid)?;
        let account = self
            .get(uid)
            .filter(|account| account.rank != Rank::Owner)?;
        let terms = self.sign_ons.terms(&link.issuer);
        let terms = terms.filter(|terms| terms.days > 0)?;
        let since = link.last().max(account.let_in_at);
        let until = since + terms.days.min(DAYS_MAX) * DAY;
        let warned_until = terms.lowered_at.map(|at| at + WARNING);
        Some(SignOnLimit {
            until: until.max(warned_until.unwrap_or_default()),
            url: terms.url.clone(),
        })
    }

    /// Returns whether a repeated sign-on is worth a fact: once a day or, if the limit is near, once an hour.
    pub(crate) fn is_sign_on_stale(&self, uid: &Uid, issuer: &str, now: Ts) -> bool {
        let is_near = self
            .sign_on_limit(uid)
            .is_some_and(|limit| limit.is_near(now));
        let interval = if is_near { HOUR } else { DAY };
        let link = self.sign_on_link(uid, issuer);
        link.is_none_or(|link| now.since(link.last()) >= interval)
    }

    /// Returns the members who lapse because somebody has signed on at this issuer now.
    pub(crate) fn lapsing(&self, issuer: &str, now: Ts) -> Vec<Uid> {
        let is_over = |uid| {
            self.sign_on_limit(uid)
                .is_some_and(|limit| limit.until < now)
        };
        // A link that a new password has ended stays at the issuer's former name.
        let names = self.sign_ons.names_of(issuer);
        let is_of_issuer = |uid| {
            self.lasting_link(uid)
                .is_some_and(|link| names.contains(&link.issuer))
        };
        let users = self.sign_ons.links.keys();
        let over = users.filter(|&uid| is_of_issuer(uid) && !self.is_removed(uid) && is_over(uid));
        let over: Vec<Uid> = over.cloned().collect();
        if over.is_empty() || self.is_recovering(issuer, now) {
            Vec::new()
        } else {
            over
        }
    }

    /// Returns whether the issuer may have had an outage that has ended only a short time ago.
    fn is_recovering(&self, issuer: &str, now: Ts) -> bool {
        let links = self.sign_ons.links.values().flatten();
        let links = links.filter(|link| is_same_issuer(&link.issuer, issuer));
        let mut times: Vec<Ts> = links.flat_map(|link| link.times.iter().copied()).collect();
        times.push(now);
        times.sort_unstable();
        let mut gaps = times.windows(2);
        gaps.any(|gap| gap[1].since(gap[0]) >= OUTAGE && now.since(gap[1]) < RECOVERY)
    }

    /// Returns what a signed-out device is told, if sign-on is the way back and the usual text would mislead.
    pub(super) fn sign_on_advice(&self, uid: &Uid, why: SignedOut) -> Option<String> {
        let place = || match self.sign_on_limit(uid).and_then(|limit| limit.url) {
            Some(url) => format!("at {url}"),
            None => "in the web app".to_owned(),
        };
        match why {
            // The web app recognises this sentence by its first five words.
            SignedOut::Removed if self.has_lapsed(uid) => Some(format!(
                "your sign-on has run out: sign on again {} and this device works again",
                place()
            )),
            SignedOut::NewPassword if self.has_random_password(uid) => Some(format!(
                "you were signed out on this device, because you use single sign-on now: sign on {} and get a code there",
                place()
            )),
            _ => None,
        }
    }
}

/// Returns whether the user is removed by lapses alone. `all` has the decisions about the user. A ban beside a concurrent
/// lapse stays a ban, whichever of them is the earlier.
pub(super) fn is_only_lapsed(uid: &Uid, all: &[Decision]) -> bool {
    removals_in_force(all).all(|removal| is_lapse(uid, removal))
}

/// Returns whether somebody has banned or erased the user.
pub(super) fn has_ban(uid: &Uid, all: &[Decision]) -> bool {
    removals_in_force(all).any(|removal| is_ban(uid, removal))
}

/// The removal at an end date repeats that date in its fact.
fn is_ban(uid: &Uid, removal: &Decision) -> bool {
    let is_status = |change: &Change| matches!(change, Change::External { .. });
    !is_lapse(uid, removal) && !removal.fact.changes.iter().any(is_status)
}

fn is_lapse(uid: &Uid, removal: &Decision) -> bool {
    let mark = Change::Lapsed { uid: uid.clone() };
    removal.fact.changes.contains(&mark)
}

pub(super) fn removals_in_force(all: &[Decision]) -> impl Iterator<Item = &Decision> {
    setting_removed(all, true).filter(move |removal| lifted_at(all, removal).is_none())
}

pub(super) fn removals(uid: &Uid, all: &[Decision]) -> Vec<Removal> {
    let removals = setting_removed(all, true).map(|removal| Removal {
        at: removal.fact.ts,
        lifted_at: lifted_at(all, removal),
        is_ban: is_ban(uid, removal),
    });
    removals.collect()
}

fn lifted_at(all: &[Decision], removal: &Decision) -> Option<Ts> {
    let liftings = setting_removed(all, false).filter(|lifting| lifting.fact.knew(&removal.fact));
    liftings.map(|lifting| lifting.fact.ts).min()
}

fn setting_removed(all: &[Decision], wanted: bool) -> impl Iterator<Item = &Decision> {
    all.iter().filter(
        move |decision| matches!(decision.change(), Change::Removed { removed, .. } if *removed == wanted),
    )
}

/// Returns whether a ban was in force when the user was erased. `all` has the decisions about the user.
pub(super) fn was_banned_when_erased(uid: &Uid, all: &[Decision]) -> bool {
    let erase = Change::Erased { uid: uid.clone() };
    let Some(erasure) = all
        .iter()
        .find(|decision| decision.fact.changes.contains(&erase))
    else {
        return false;
    };
    let before = all
        .iter()
        .filter(|decision| erasure.fact.knew(&decision.fact));
    !is_only_lapsed(uid, &before.cloned().collect::<Vec<_>>())
}
