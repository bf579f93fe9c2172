//! A notification's buttons. Their token stands in for a session, so the answer names no room and has no text.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::bridge::asks::ButtonAnswer;
use chat_protocol::fact::on_call::Deferral;
use chat_protocol::fact::{Author, Change};
use chat_protocol::paging::AckToken;
use chat_protocol::time::{DAY, HOUR, MINUTE};
use chat_protocol::version::WITH_SNOOZING;
use chat_protocol::{ErrorCode, Refusal, Uid, counted};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::acknowledging::{acknowledge_as, describe_deferral};
use crate::accounts::facts::Urgent;
use crate::features::notifications::BUTTON_SNOOZE_MINUTES;
use crate::features::paging::pages::UrgentState;
use crate::shared::Shared;

/// A disk may hang, and the bridge gives up after 12 s.
const READ_WAIT: Duration = Duration::from_secs(5);

/// The same for a whole snooze, each of whose pages takes a commit.
const SNOOZE_WAIT: Duration = Duration::from_secs(9);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Button {
    Acknowledge,
    Snooze,
}

/// The pages of a notification that still wait for an answer.
struct WaitingPages {
    pages: Vec<Urgent>,
    /// If the disk cannot be read, `pages` may also have some that are acknowledged.
    are_checked: bool,
    /// The number of those that this node cannot judge yet.
    unknown: usize,
    /// A snooze or a handover that keeps a page out of `pages`, because the person may not know of it.
    unseen: Option<Deferral>,
}

/// Pressing a button again succeeds too, and changes nothing.
pub(crate) async fn press_button(
    shared: &Arc<Shared>,
    button: Button,
    token: &str,
) -> Result<ButtonAnswer, Refusal> {
    let token = check_token(shared, token)?;
    if token.pages.is_empty() {
        confirm_device(Arc::clone(shared), token).await?;
        let text = "The test has arrived, so this device is confirmed.".to_owned();
        return Ok(ButtonAnswer { text });
    }
    let answered = match button {
        Button::Acknowledge => acknowledge_pages(shared, &token).await,
        Button::Snooze => snooze_in_time(shared, &token).await,
    };
    // A confirmation must not delay the answer, or make it fail.
    let confirming = confirm_device(Arc::clone(shared), token);
    shared
        .tasks
        .spawn_boxed(shared.stop.clone().run_until_cancelled_owned(confirming));
    let count = answered?;
    let pages = counted(count, "page");
    let text = match button {
        _ if count == 0 => "No page of this notification is open any more.".to_owned(),
        Button::Acknowledge => format!("You have acknowledged {pages}."),
        Button::Snooze => format!("You have snoozed {pages} for {BUTTON_SNOOZE_MINUTES} minutes."),
    };
    Ok(ButtonAnswer { text })
}

fn check_token(shared: &Shared, text: &str) -> Result<AckToken, Refusal> {
    let refusal = |why: &str| {
        let message = format!("{why}: sign in to the chat, and acknowledge there");
        Refusal::new(ErrorCode::Forbidden, message)
    };
    let secret = &shared.config.secret;
    let token = std::iter::once(secret)
        .chain(secret.former())
        .find_map(|secret| AckToken::verify(text, &secret.ack_key()))
        .ok_or_else(|| refusal("this link is incomplete, or belongs to another chat"))?;
    if token.has_expired(shared.now()) {
        return Err(refusal("this notification is more than a day old"));
    }
    // A device comes back when its owner's ban is lifted, but its earlier tokens do not.
    let is_live = shared.accounts.read(|accounts| {
        let last_ban = accounts
            .get(&token.uid)
            .and_then(|account| account.removals.iter().map(|removal| removal.at).max());
        accounts.target(&token.uid, token.device.as_str()).is_some()
            && last_ban.is_none_or(|at| at < token.sent_at || at > shared.now())
    });
    if is_live {
        Ok(token)
    } else {
        Err(refusal(
            "this notification's device was removed, or its access was revoked",
        ))
    }
}

/// Returns how many pages were still waiting. If the disk cannot be read, the repeats stop all the same.
async fn acknowledge_pages(shared: &Arc<Shared>, token: &AckToken) -> Result<usize, Refusal> {
    let waiting = waiting_pages(shared, token, is_unacknowledged).await;
    acknowledge_as(shared, &token.uid, &waiting.pages, None).await?;
    check_all_known(shared, token, waiting.unknown)?;
    check_all_seen(shared, &waiting)?;
    Ok(waiting.pages.len())
}

/// On a slow disk, the snoozes go on after the phone has got its answer.
async fn snooze_in_time(shared: &Arc<Shared>, token: &AckToken) -> Result<usize, Refusal> {
    let snoozing = snooze_pages(Arc::clone(shared), token.clone());
    let task = (shared.tasks).spawn_boxed(shared.stop.clone().run_until_cancelled_owned(snoozing));
    match timeout(SNOOZE_WAIT, task).await {
        Ok(Ok(Some(result))) => result,
        Ok(Ok(None) | Err(_)) | Err(_) => Err(Refusal::new(
            ErrorCode::Unavailable,
            "the snooze is not saved yet, so the pages may still ring: try again in a moment",
        )),
    }
}

/// Returns how many pages it has snoozed.
async fn snooze_pages(shared: Arc<Shared>, token: AckToken) -> Result<usize, Refusal> {
    let waiting = waiting_pages(&shared, &token, rings).await;
    // A snooze would take a page from the person who has acknowledged it.
    if !waiting.are_checked {
        let message = "this server cannot read its pages now: try again, or choose Acknowledge";
        return Err(Refusal::new(ErrorCode::Unavailable, message));
    }
    // Otherwise each page would ask all machines for their versions.
    shared.check_upgraded(WITH_SNOOZING, "snoozing").await?;
    let results = snooze_as(&shared, &token.uid, &waiting.pages).await;
    let count = results.iter().filter(|result| result.is_ok()).count();
    // It is no failure if a page has ended meanwhile.
    if let Some(refusal) = results.into_iter().find_map(Result::err)
        && !waiting_pages(&shared, &token, rings).await.pages.is_empty()
    {
        return Err(refusal);
    }
    check_all_known(&shared, &token, waiting.unknown)?;
    check_all_seen(&shared, &waiting)?;
    Ok(count)
}

/// The pages share their wait for the other nodes.
async fn snooze_as(shared: &Shared, uid: &Uid, pages: &[Urgent]) -> Vec<Result<Urgent, Refusal>> {
    let until = shared.now() + BUTTON_SNOOZE_MINUTES * MINUTE;
    let paging = shared.paging();
    join_all(pages.iter().map(|page| paging.snooze(&page.id, uid, until))).await
}

fn rings(page: &UrgentState) -> bool {
    page.state.waits()
}

/// The notification stays on the phone after a snooze, and its other button has to work then too.
fn is_unacknowledged(page: &UrgentState) -> bool {
    page.state.waits() || page.rings_at().is_some()
}

async fn waiting_pages(
    shared: &Shared,
    token: &AckToken,
    waits: fn(&UrgentState) -> bool,
) -> WaitingPages {
    let listed: HashSet<_> = token.pages.iter().copied().collect();
    let mut pages = shared.paging().listed_pages();
    pages.retain(|page| listed.contains(&token.mark_of(&page.id)));
    let mut unknown = listed.len().saturating_sub(pages.len());
    pages.retain(|page| !page.is_resolved() && shared.access().may_see(&page.room, &token.uid));
    let count = pages.len();
    let mut are_checked = false;
    let paging = shared.paging();
    let reading = paging.urgent_states(pages.clone());
    if let Ok(Ok(states)) = timeout(READ_WAIT, reading).await {
        unknown += count - states.len();
        are_checked = true;
        let waiting = states.into_iter().filter(waits);
        pages = waiting.map(|page| page.urgent).collect();
    }
    // The sending node has paged this person, but this one may lack the cover or the handover that says why.
    let may_acknowledge = |page: &Urgent| {
        shared
            .paging()
            .responders(page)
            .may_acknowledge
            .contains(&token.uid)
    };
    let (mut own, not_yet_own): (Vec<_>, Vec<_>) = pages.into_iter().partition(may_acknowledge);
    let outdated = own.extract_if(.., |page| is_outdated(shared, page, &token.uid));
    let unseen = Vec::from_iter(outdated)
        .pop()
        .and_then(|mut page| page.deferrals.pop());
    WaitingPages {
        pages: own,
        are_checked,
        unknown: unknown + not_yet_own.len(),
        unseen,
    }
}

/// Returns whether the person's notifications are all older than somebody else's snooze or handover. If the page rings
/// for them again, an old notification means the same as the newest one.
fn is_outdated(shared: &Shared, page: &Urgent, uid: &Uid) -> bool {
    let is_by_other = page.deferrals.last().is_some_and(|last| last.by != *uid);
    let paging = shared.paging();
    // The responders of a snoozed page are those whom it will page at the snooze's end.
    let is_silent = paging.wait_of(page).is_ahead(shared.now());
    is_by_other && (is_silent || !paging.responders(page).pages(uid))
}

/// A phone shows the answer only if it is an error.
fn check_all_seen(shared: &Shared, waiting: &WaitingPages) -> Result<(), Refusal> {
    let Some(unseen) = &waiting.unseen else {
        return Ok(());
    };
    let reason = describe_deferral(shared, unseen);
    let outcome = if waiting.pages.is_empty() {
        "nothing has changed"
    } else {
        "only the other pages have changed"
    };
    let message = format!(
        "{reason} since this notification, so {outcome}: to take it, acknowledge it in the chat"
    );
    Err(Refusal::new(ErrorCode::Forbidden, message))
}

fn check_all_known(shared: &Shared, token: &AckToken, unknown: usize) -> Result<(), Refusal> {
    // A page is listed for longer than its token lasts. Only one of 0.7.0, which rang for an hour, may go an hour earlier.
    if unknown > 0 && shared.now().since(token.sent_at) < DAY - HOUR {
        let message = format!(
            "this server has not heard of {} of this notification yet: try again in a moment",
            counted(unknown, "page")
        );
        return Err(Refusal::new(ErrorCode::Unavailable, message));
    }
    Ok(())
}

/// Facts stay for good, so a device gets at most one in a day.
async fn confirm_device(shared: Arc<Shared>, token: AckToken) -> Result<(), Refusal> {
    let _alone = shared.exclusive_change.lock().await;
    let last = shared.paging().confirmed_at(&token.uid, &token.device);
    let now = shared.now();
    if last.is_some_and(|last| now.since(last) < DAY) {
        return Ok(());
    }
    let change = Change::TargetConfirmed {
        uid: token.uid,
        id: token.device,
        at: now,
    };
    let stored = shared.decide(Author::Machine, "", vec![change]);
    stored.await.map(drop)
}
