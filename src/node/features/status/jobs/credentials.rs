//! Finds the credentials that need the operator: webhooks that have stopped, links that were used twice, empty groups,
//! and members whose sign-on is at another issuer than the bridges'.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chat_common::ticks;
use chat_protocol::fact::TicketId;
use chat_protocol::health::{Alarm, AlarmKind};

use crate::accounts::facts::{Accounts, AppStop, Ticket, is_same_issuer};
use crate::features::paging::empty_groups;
use crate::handler::short_id;
use crate::shared::Shared;

/// Maximum alarms of each kind, because a member may have made many apps.
const ALARMS_MAX: usize = 10;

/// Never returns.
pub(super) async fn watch(shared: Arc<Shared>) {
    shared.accounts.current().await;
    let mut judged = None;
    loop {
        let reports = shared.metrics.bridges.reports().into_iter();
        let issuers = BTreeSet::from_iter(reports.filter_map(|report| report.issuer));
        let state = Some((shared.accounts.facts_revision(), issuers.clone()));
        if std::mem::replace(&mut judged, state.clone()) != state {
            let now = shared.now();
            let alarms = shared.accounts.read(|accounts| {
                let overused = accounts.overused_tickets().take(ALARMS_MAX);
                let mut alarms = stopped_apps(accounts);
                alarms.extend(overused.map(|(id, ticket)| used_twice(accounts, id, ticket)));
                alarms.extend(
                    issuers
                        .iter()
                        .flat_map(|issuer| other_issuers(accounts, issuer)),
                );
                alarms.extend(
                    empty_groups(accounts, now)
                        .take(ALARMS_MAX)
                        .map(|(name, _)| empty_group(name)),
                );
                alarms
            });
            shared.health.set_alarms("accounts", alarms);
        }
        ticks::pause(super::TICK).await;
    }
}

fn empty_group(name: &str) -> Alarm {
    let text = format!("@{name} notifies nobody, because all its members are banned");
    let fix = format!(
        "chat group set {name} PERSON…\nchat group delete {name}     # if it is no longer needed"
    );
    Alarm::new(AlarmKind::GroupEmpty, text)
        .about(name)
        .with_fix(fix)
}

fn stopped_apps(accounts: &Accounts) -> Vec<Alarm> {
    let alarms = accounts.apps().filter_map(|(uid, app)| {
        let stop = accounts.why_stopped(uid, app)?;
        let name = accounts.name_of(uid);
        let (why, fix) = match stop {
            AppStop::Maker => (
                "its creator is banned, has become external, or is no longer in its room",
                "let a member of that room create a webhook with another name, then revoke this one:",
            ),
            AppStop::FormerSecret => (
                "its token was created before the secret was rotated",
                "create it again under the same name, and give its sender the new URL; or revoke it:",
            ),
        };
        let alarm = Alarm::new(AlarmKind::WebhookStopped, format!("the webhook {name} has stopped: {why}"));
        Some(alarm.with_fix(format!("{fix}\nchat app revoke {name}")).about(name))
    });
    alarms.take(ALARMS_MAX).collect()
}

fn used_twice(accounts: &Accounts, id: &TicketId, ticket: &Ticket) -> Alarm {
    let uses = ticket.uses().iter().rev().take(ALARMS_MAX).rev();
    let uses = uses.map(|(uid, fact)| format!("{} at {}", accounts.name_of(uid), fact.origin));
    let (what, fix) = match ticket.user().map(|uid| accounts.name_of(uid)) {
        Some(name) => (
            format!("the reset link of {name}"),
            format!("chat user reset-password {name}     # if one of them was somebody else"),
        ),
        None => (
            if id.is_of_owner_link() {
                "the owner's link"
            } else {
                "an invitation"
            }
            .to_owned(),
            "chat user ban NAME     # whoever should not be here".to_owned(),
        ),
    };
    let uses = Vec::from_iter(uses).join(", and by ");
    let id = short_id(id);
    Alarm::new(
        AlarmKind::LinkUsedTwice,
        format!("{what} was used too often: by {uses}"),
    )
    .with_fix(format!(
        "{fix}\nchat invitation revoke {id}     # if all is well"
    ))
    .about(id)
}

fn other_issuers(accounts: &Accounts, issuer: &str) -> Vec<Alarm> {
    let mut stranded: BTreeMap<&str, usize> = BTreeMap::new();
    for (uid, link) in accounts.all_sign_on_links() {
        let can_sign_on = accounts
            .sign_on_links(uid)
            .any(|other| is_same_issuer(&other.issuer, issuer));
        if !can_sign_on && !accounts.is_removed(uid) {
            *stranded.entry(&link.issuer).or_default() += 1;
        }
    }
    let alarm = |(former, count)| {
        let text = format!(
            "the bridge uses {issuer}, and does not recognise members who signed on at {former}; members: {count}"
        );
        let fix = format!(
            "chat signon move {former} {issuer}     # if it is the same provider\n\
             chat signon unlink NAME     # otherwise, for each of them"
        );
        Alarm::new(AlarmKind::IssuerChanged, text)
            .about(former)
            .with_fix(fix)
    };
    stranded.into_iter().map(alarm).collect()
}
