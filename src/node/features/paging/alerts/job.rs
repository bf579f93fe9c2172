//! Makes up the difference for the groups on the agenda, at this node's turn.

use std::sync::Arc;
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::ticks;
use chat_protocol::register::alerts::{AlertGroup, Record};
use chat_protocol::time::{DAY, SteadyTime};
use chat_protocol::{MessageId, Refusal, Uid};
use tokio::time::timeout_at;

use super::GroupOfApp;
use crate::job_order::Order;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::{Reader, StoreError};

const LOOK_INTERVAL: Duration = Duration::from_millis(250);

/// Nothing tells the job that a message was deleted, so it looks at the groups of the last day this often.
const PASS_INTERVAL: Duration = Duration::from_secs(300);

/// Never returns.
pub(in crate::features::paging) async fn run(shared: Arc<Shared>) {
    let state = &shared.paging().state.alerts;
    let mut last_pass = None;
    loop {
        shared.up_to_date(Need::CaughtUp).await;
        let now = shared.steady();
        lock(&state.parts).drop_abandoned(now);
        if last_pass.is_none_or(|last| last + PASS_INTERVAL <= now) {
            match note_groups(&shared, last_pass.is_none()).await {
                Err(error) if !shared.store.is_damaged() => {
                    tracing::debug!(%error, "cannot list the alerts yet")
                }
                _ => last_pass = Some(now),
            }
        }
        let turns = shared
            .job_order()
            .turns(Order::ByName, shared.notifications().waits().turn);
        let due = turns.map(|turns| lock(&state.agenda).take_due(turns.delay, now));
        for (since, group) in due.unwrap_or_default() {
            if let Err(error) = look_at(&shared, &group, since).await {
                tracing::debug!(%error, "cannot bring a group of alerts up to date yet");
                shared.paging().look_again(&group, since);
            }
        }
        if last_pass.is_some() && lock(&state.agenda).is_empty() {
            let _ = timeout_at(ticks::after(PASS_INTERVAL), state.agenda_changed.notified()).await;
        }
        ticks::pause(LOOK_INTERVAL).await;
    }
}

/// After a start, that is all groups, because the node may have failed in the middle of a change.
async fn note_groups(shared: &Shared, is_start: bool) -> Result<(), StoreError> {
    let since = (!is_start).then(|| shared.now() - DAY);
    let mut groups = shared
        .store
        .read(move |reader| reader.firing_groups(since))
        .await?;
    if is_start {
        shared.accounts.read(|accounts| {
            groups.extend(accounts.urgent.unresolved_alert_groups());
        });
    }
    shared.paging().look_at_alerts(groups);
    Ok(())
}

async fn look_at(
    shared: &Arc<Shared>,
    group: &AlertGroup,
    since: SteadyTime,
) -> Result<(), Refusal> {
    let (node, sought) = (Arc::clone(shared), group.clone());
    match shared
        .store
        .read(move |reader| find_app(&node, reader, &sought))
        .await?
    {
        Found::App(app) => {
            return GroupOfApp {
                shared,
                app: &app,
                group,
            }
            .reconcile(since)
            .await;
        }
        Found::MessagesOnTheirWay => shared.paging().look_again(group, since),
        Found::Nothing => {}
    }
    lock(&shared.paging().state.unpaged).set_waiting(group, Vec::new());
    Ok(())
}

enum Found {
    App(Uid),
    MessagesOnTheirWay,
    /// No alert of the group is open, or their messages have expired.
    Nothing,
}

/// The registers have only a hash of the app, so its pages or its messages have to tell.
fn find_app(shared: &Shared, reader: &Reader, group: &AlertGroup) -> Result<Found, StoreError> {
    let author = shared.accounts.read(|accounts| {
        let mut pages = accounts.urgent.about_alerts(group);
        pages
            .find(|page| !page.is_resolved())
            .map(|page| page.id.uid())
    });
    if let Some(app) = author {
        return Ok(Found::App(app));
    }
    let mut found = Found::Nothing;
    for dummy in reader.or_empty(reader.firing_records(group))? {
        let Some((nonce, record)) = Record::read(&dummy, &reader.read_marker(&dummy, &group.room)?)
        else {
            continue;
        };
        let apps = shared.accounts.read(|accounts| {
            let apps = accounts
                .users()
                .filter(|(_, account)| account.app.is_some());
            Vec::from_iter(apps.map(|(uid, _)| uid.clone()))
        });
        for app in apps {
            if reader.message_log(&MessageId::new(&app, &nonce))?.is_some() {
                return Ok(Found::App(app));
            }
        }
        if record
            .reported
            .is_some_and(|time| time > shared.now() - DAY)
        {
            found = Found::MessagesOnTheirWay;
        }
    }
    Ok(found)
}
