//! The links between members and the people whom a provider of single sign-on knows. A person is an issuer and a
//! subject. [`lapses`](super::lapses) says how long a sign-on lasts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chat_protocol::fact::Fact;
use chat_protocol::fact::{Change, SignedOn};
use chat_protocol::{Ts, Uid};

use super::Facts;
use super::accounts::Accounts;
use super::decide::{Decision, Decisions};
use super::history::Subject;

#[derive(Debug, Default, PartialEq)]
pub(crate) struct SignOns {
    pub(super) links: BTreeMap<Uid, Vec<SignOnLink>>,
    /// The hashes of all people who were ever linked with each member.
    person_hashes: BTreeMap<Uid, Vec<String>>,
    /// For each member who was banned and erased, such hashes with their key.
    barred: BTreeMap<Uid, Vec<KeyedHashes>>,
    terms: BTreeMap<String, IssuerTerms>,
    /// Each issuer from which links were moved, with the one that got them.
    moves: BTreeSet<(String, String)>,
}

/// A key, and the hashes of people that were made with it.
type KeyedHashes = ([u8; 32], Vec<String>);

/// The sign-ons of one person as one member.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SignOnLink {
    pub issuer: String,
    /// Empty once the member is erased.
    pub subject: String,
    /// The stored sign-ons, the oldest first. There is at least one.
    pub(super) times: Vec<Ts>,
    /// Whether the member's password has proved the link. Otherwise the link has made the member.
    pub by_password: bool,
    /// Whether the link was ended or moved, or has lost against a concurrent one of the same member and issuer.
    pub is_ended: bool,
    /// Whether the member lapses without a further sign-on. Only the operator ends that.
    runs_out: bool,
    /// The fact that has linked the member, unless the operator has moved the link here.
    made: Option<Arc<Fact>>,
}

/// The terms that the bridge stated at the newest sign-on of an issuer. So a new `--signon-days` applies to everybody.
#[derive(Debug, PartialEq)]
pub(crate) struct IssuerTerms {
    pub days: u32,
    pub(super) lowered_at: Option<Ts>,
    pub url: Option<String>,
    said_at: (Ts, Uid),
}

impl SignOnLink {
    pub(crate) fn last(&self) -> Ts {
        self.times.last().copied().unwrap_or_default()
    }

    fn is_of(&self, issuer: &str, subject: &str) -> bool {
        self.issuer == issuer && self.subject == subject
    }
}

impl IssuerTerms {
    /// Returns when the limit was last lowered, if it is `days` from now on.
    pub(crate) fn lowered_at(&self, days: u32, now: Ts) -> Option<Ts> {
        let is_lowered = days > 0 && (self.days == 0 || days < self.days);
        is_lowered.then_some(now).or(self.lowered_at)
    }
}

impl SignOns {
    /// Calculates one user's links. An unlink ends every sign-on that did not know it.
    pub(super) fn update(&mut self, uid: &Uid, decisions: &Decisions) {
        let unlink = Change::SignOnUnlinked { uid: uid.clone() };
        let limit_kept = Change::SignOnLimitKept { uid: uid.clone() };
        let all = &decisions.additions;
        let unlinks: Vec<&Decision> = all
            .iter()
            .filter(|decision| *decision.change() == unlink)
            .collect();
        let mut links: Vec<SignOnLink> = Vec::new();
        let mut person_hashes = Vec::new();
        for Decision { fact, index } in all {
            let Change::SignOn(signed_on) = &fact.changes[*index] else {
                continue;
            };
            self.update_terms(fact.ts, signed_on);
            person_hashes.extend(signed_on.person_hash.clone());
            let SignedOn {
                issuer,
                subject,
                moved_from,
                ..
            } = signed_on.clone();
            let sets_password = |change: &Change| matches!(change, Change::Password { .. });
            let mut by_password = !fact.changes.iter().any(sets_password);
            let made = moved_from.is_none().then(|| Arc::clone(fact));
            if let Some(from) = moved_from {
                for moved in links
                    .iter_mut()
                    .filter(|link| link.issuer == from && !link.is_ended)
                {
                    by_password = moved.by_password;
                    moved.is_ended = true;
                    moved.runs_out = false;
                }
                self.moves.insert((from, issuer.clone()));
            }
            let is_rival = |link: &SignOnLink| {
                !link.is_ended && link.issuer == issuer && link.subject != subject
            };
            let has_lost = links.iter().any(is_rival);
            let mut endings = unlinks.iter().filter(|unlink| !fact.knew(&unlink.fact));
            let is_ended = has_lost || endings.clone().next().is_some();
            let runs_out =
                !has_lost && endings.all(|ending| ending.fact.changes.contains(&limit_kept));
            let is_same = |link: &&mut SignOnLink| {
                link.is_of(&issuer, &subject)
                    && (link.is_ended, link.runs_out) == (is_ended, runs_out)
            };
            match links.iter_mut().find(is_same) {
                Some(link) => link.times.push(fact.ts),
                None => links.push(SignOnLink {
                    issuer,
                    subject,
                    times: vec![fact.ts],
                    by_password,
                    is_ended,
                    runs_out,
                    made,
                }),
            }
        }
        let barred = all.iter().filter_map(|decision| match decision.change() {
            Change::SignOnBarred { key, hashes, .. } => Some((*key, hashes.clone())),
            _ => None,
        });
        self.barred.insert(uid.clone(), barred.collect());
        self.links.insert(uid.clone(), links);
        self.person_hashes.insert(uid.clone(), person_hashes);
    }

    fn update_terms(&mut self, at: Ts, signed_on: &SignedOn) {
        let said_at = (at, signed_on.uid.clone());
        let known = self.terms.get(&signed_on.issuer);
        if known.is_none_or(|known| known.said_at <= said_at) {
            let terms = IssuerTerms {
                days: signed_on.days,
                lowered_at: signed_on.lowered_at,
                url: signed_on.url.clone(),
                said_at,
            };
            self.terms.insert(signed_on.issuer.clone(), terms);
        }
    }

    pub(crate) fn terms(&self, issuer: &str) -> Option<&IssuerTerms> {
        self.terms.get(issuer)
    }

    /// Returns the issuers that differ from this one by a last slash at most. They have one discovery document.
    pub(crate) fn spellings<'a>(&'a self, issuer: &'a str) -> impl Iterator<Item = &'a String> {
        self.terms
            .keys()
            .filter(move |known| is_same_issuer(known, issuer))
    }

    /// Returns all names that this issuer has had.
    pub(crate) fn names_of(&self, issuer: &str) -> Vec<String> {
        let mut names = vec![issuer.to_owned()];
        let mut at = 0;
        while let Some(name) = names.get(at).cloned() {
            let moves = self.moves.iter().filter(|(_, to)| *to == name);
            for other in self.spellings(&name).chain(moves.map(|(from, _)| from)) {
                if !names.contains(other) {
                    names.push(other.clone());
                }
            }
            at += 1;
        }
        names
    }
}

/// Returns a hash that recognises the person.
pub(crate) fn person_hash(key: &[u8; 32], issuer: &str, subject: &str) -> String {
    blake3::keyed_hash(key, format!("{issuer}\n{subject}").as_bytes())
        .to_hex()
        .to_string()
}

pub(crate) fn is_same_issuer(one: &str, other: &str) -> bool {
    one.trim_end_matches('/') == other.trim_end_matches('/')
}

impl Accounts {
    /// Returns the link whose last sign-on runs out. It may have ended.
    pub(crate) fn lasting_link(&self, uid: &Uid) -> Option<&SignOnLink> {
        let links = self.sign_ons.links.get(uid);
        let links = links.filter(|_| !self.erased.contains(uid));
        links?
            .iter()
            .filter(|link| link.runs_out)
            .max_by_key(|link| link.last())
    }

    /// Returns the spelling of the issuer under which this person is known, or else under which others are.
    pub(crate) fn known_issuer(&self, issuer: &str, subject: &str) -> String {
        let spellings = self.sign_ons.spellings(issuer);
        let best = spellings.max_by_key(|spelling| {
            (
                self.signs_on_as(spelling, subject).is_some(),
                *spelling == issuer,
            )
        });
        best.map_or(issuer, String::as_str).to_owned()
    }

    /// Returns the user's links that have not ended: one for each issuer at most.
    pub(crate) fn sign_on_links<'a>(
        &'a self,
        uid: &Uid,
    ) -> impl Iterator<Item = &'a SignOnLink> + use<'a> {
        let links = self.sign_ons.links.get(uid);
        let links = links.filter(|_| !self.erased.contains(uid));
        links.into_iter().flatten().filter(|link| !link.is_ended)
    }

    /// Returns whether the password alone has linked the member, at a node that did not know their second factor.
    pub(crate) fn has_link_around_factor(&self, uid: &Uid) -> bool {
        let mut made = self
            .sign_on_links(uid)
            .filter(|link| link.by_password)
            .flat_map(|link| &link.made);
        made.any(|fact| self.second_factors.was_missed_by(uid, fact, fact.ts))
    }

    pub(crate) fn sign_on_link(&self, uid: &Uid, issuer: &str) -> Option<&SignOnLink> {
        self.sign_on_links(uid).find(|link| link.issuer == issuer)
    }

    pub(crate) fn all_sign_on_links(&self) -> impl Iterator<Item = (&Uid, &SignOnLink)> {
        let users = self.sign_ons.links.keys();
        users.flat_map(|uid| self.sign_on_links(uid).map(move |link| (uid, link)))
    }

    /// Returns the member as whom the person signs on. Of concurrent links to different members the earlier counts. The
    /// other member keeps the link only so that it runs out.
    pub(crate) fn signs_on_as(&self, issuer: &str, subject: &str) -> Option<&Uid> {
        let links = self.all_sign_on_links();
        let links = links.filter(|(_, link)| link.is_of(issuer, subject));
        let earliest = links.min_by_key(|&(uid, link)| (link.times.first(), uid));
        earliest.map(|(uid, _)| uid)
    }

    /// Returns whether the person was once linked with a member who is banned. Neither an unlink nor an erasure opens a
    /// way around the ban.
    pub(crate) fn was_linked_with_banned(&self, person_hash: &str) -> bool {
        self.sign_ons.person_hashes.iter().any(|(uid, hashes)| {
            hashes.iter().any(|hash| hash == person_hash) && self.bars_linked_people(uid)
        })
    }

    /// Like [`Accounts::was_linked_with_banned`], by what does not depend on the cluster's secret.
    pub(crate) fn is_barred(&self, issuer: &str, subject: &str) -> bool {
        let mut links = self.sign_ons.links.iter();
        let mut barred = self.sign_ons.barred.iter();
        let names =
            |(key, hashes): &KeyedHashes| hashes.contains(&person_hash(key, issuer, subject));
        links.any(|(uid, all)| {
            all.iter().any(|link| link.is_of(issuer, subject)) && self.bars_linked_people(uid)
        }) || barred.any(|(uid, all)| all.iter().any(names) && self.bars_linked_people(uid))
    }

    /// Returns the change that keeps a banned member's people out once their subjects are erased.
    pub(crate) fn barring(&self, uid: &Uid) -> Option<Change> {
        let links = self
            .sign_ons
            .links
            .get(uid)
            .filter(|_| self.is_banned(uid) && !self.erased.contains(uid))?;
        let key = blake3::derive_key("chat 2026 barred person v1", uid.as_str().as_bytes());
        let hashes = BTreeSet::from_iter(
            links
                .iter()
                .map(|link| person_hash(&key, &link.issuer, &link.subject)),
        );
        Some(Change::SignOnBarred {
            uid: uid.clone(),
            key,
            hashes: Vec::from_iter(hashes),
        })
    }

    /// Like [`Accounts::barring`], for those whom 0.4.0 has erased. Only hashes by one of the secrets' `keys`
    /// are left of them.
    pub(super) fn late_barrings(&self, keys: &[[u8; 32]]) -> Vec<Change> {
        let due = self.erased.iter().filter_map(|(uid, _)| {
            let hashes = self
                .sign_ons
                .person_hashes
                .get(uid)
                .filter(|hashes| !hashes.is_empty())?;
            (self.bars_linked_people(uid) && self.sign_ons.barred.get(uid)?.is_empty())
                .then_some((uid, hashes))
        });
        let changes = due.flat_map(|(uid, hashes)| {
            keys.iter().map(|key| Change::SignOnBarred {
                uid: uid.clone(),
                key: *key,
                hashes: hashes.clone(),
            })
        });
        changes.collect()
    }

    /// Erasing removes every user, but only an earlier ban keeps the person from getting a new account.
    fn bars_linked_people(&self, uid: &Uid) -> bool {
        if self.erased.contains(uid) {
            self.get(uid)
                .is_some_and(|account| account.was_banned_when_erased)
        } else {
            self.is_banned(uid)
        }
    }

    /// Returns whether the member's password is the random one that a first sign-on has set.
    pub(crate) fn has_random_password(&self, uid: &Uid) -> bool {
        self.get(uid)
            .is_some_and(|account| account.has_random_password)
    }
}

impl Facts {
    /// Returns the sign-ons of an erased person, each with its change without the subject. Only a ban keeps the
    /// person's hash.
    pub(super) fn spent_subjects(&self, uid: &Uid) -> Vec<(&Decision, Change)> {
        if !self.accounts().erased.contains(uid) {
            return Vec::new();
        }
        let decisions = self.state.history.counted(&Subject::SignOns(uid.clone()));
        let blanks = decisions.iter().filter_map(|decision| {
            let stored = decision.change();
            let mut blank = stored.blank()?;
            if let (Change::SignOn(stored), Change::SignOn(blank)) = (stored, &mut blank)
                && self.accounts().bars_linked_people(uid)
            {
                blank.person_hash.clone_from(&stored.person_hash);
            }
            (!decision.is_exactly(&blank)).then_some((decision, blank))
        });
        blanks.collect()
    }
}
