//! During a network partition, somebody can join by an invitation that later turns out void. Any further password would
//! make them a full member, although nobody has validly let them in. So they count as an external member without rooms,
//! until an administrator decides otherwise.

use chat_protocol::Uid;
use chat_protocol::fact::{Change, Fact, Rank};

use crate::accounts::facts::decide::Decision;
use crate::accounts::facts::history::{History, Subject};
use crate::accounts::facts::room_access::external_members::end_date_in;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Returns the void fact by which a user has got their first password, if they now have another one and no valid grant.
pub(in crate::accounts::facts) fn void_entry<'a>(
    uid: &Uid,
    history: &'a History,
) -> Option<&'a Fact> {
    let entry = &*history.void_passwords(uid).first()?.fact;
    let own = history.counted(&Subject::User(uid.clone()));
    let passwords = || {
        own.iter()
            .filter(|decision| matches!(decision.change(), Change::Password { .. }))
    };
    let is_appointment = |decision: &Decision| matches!(decision.change(), Change::Rank { rank, .. } if *rank > Rank::Member);
    let follows_from_entry =
        passwords().next().is_some() && passwords().all(|password| password.fact.knew(entry));
    if !follows_from_entry
        || own.iter().any(is_appointment)
        || is_injected(InjectedFault::ForgetsVoidEntries)
    {
        return None;
    }
    let access = history.counted(&Subject::Access);
    let was_opened_after = |fact: &Fact| {
        access
            .iter()
            .any(|decision| kept_by(decision).is_none() && decision.fact.knew(fact))
    };
    // A reset link gives an account back as it was. So it lets in a full member, but promotes no external one.
    if entry
        .changes
        .iter()
        .any(|change| end_date_in(change).is_some())
    {
        return (!was_opened_after(entry)).then_some(entry);
    }
    let needed_invitation = access.iter().any(|decision| {
        kept_by(decision).is_some()
            && !decision.fact.knew(entry)
            && !was_opened_after(&decision.fact)
    });
    let was_let_in = passwords().any(|password| admits(&password.fact))
        || access
            .iter()
            .filter_map(kept_by)
            .any(|kept| kept.contains(uid));
    (needed_invitation && !was_let_in).then_some(entry)
}

/// Returns the guests who may stay, if the decision closes the chat.
fn kept_by(decision: &Decision) -> Option<&[Uid]> {
    match decision.change() {
        Change::Access { access, kept } if !access.is_open() => Some(kept),
        _ => None,
    }
}

fn admits(fact: &Fact) -> bool {
    fact.is_of_sign_on()
        || fact
            .changes
            .iter()
            .any(|change| matches!(change, Change::TicketUsed { .. }))
}
