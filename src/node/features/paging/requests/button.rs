//! A notification's Acknowledge button. Its token stands in for a session, so the answer names no room and has no text.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::bridge::asks::Acknowledged;
use chat_protocol::fact::{Author, Change};
use chat_protocol::paging::AckToken;
use chat_protocol::time::{DAY, HOUR};
use chat_protocol::{ErrorCode, Refusal, counted};
use tokio::time::timeout;

use super::acknowledging::acknowledge_as;
use crate::accounts::facts::Urgent;
use crate::shared::Shared;

/// A disk may hang, and the bridge gives up after 12 s.
const READ_WAIT: Duration = Duration::from_secs(5);

/// Pressing the button again succeeds too, and changes nothing.
pub(crate) async fn press_button(
    shared: &Arc<Shared>,
    token: &str,
) -> Result<Acknowledged, Refusal> {
    let token = check_token(shared, token)?;
    if token.pages.is_empty() {
        confirm_device(Arc::clone(shared), token).await?;
        let text = "The test has arrived, so this device is confirmed.".to_owned();
        return Ok(Acknowledged { text });
    }
    let acknowledged = acknowledge_pages(shared, &token).await;
    // A confirmation must not delay the answer, or make it fail.
    let confirming = confirm_device(Arc::clone(shared), token);
    shared
        .tasks
        .spawn_boxed(shared.stop.clone().run_until_cancelled_owned(confirming));
    let text = match acknowledged? {
        0 => "No page of this notification is open any more.".to_owned(),
        count => format!("You have acknowledged {}.", counted(count, "page")),
    };
    Ok(Acknowledged { text })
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

/// Returns how many pages were still waiting.
async fn acknowledge_pages(shared: &Arc<Shared>, token: &AckToken) -> Result<usize, Refusal> {
    let listed: HashSet<_> = token.pages.iter().copied().collect();
    let mut pages = shared.paging().listed_pages();
    pages.retain(|page| listed.contains(&token.mark_of(&page.id)));
    let mut unknown = listed.len().saturating_sub(pages.len());
    pages.retain(|page| !page.is_resolved() && shared.access().may_see(&page.room, &token.uid));
    let count = pages.len();
    // If the disk cannot be read, the repeats stop all the same.
    let paging = shared.paging();
    let reading = paging.urgent_states(pages.clone());
    if let Ok(Ok(states)) = timeout(READ_WAIT, reading).await {
        unknown += count - states.len();
        let waiting = states.into_iter().filter(|page| page.state.waits());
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
    let (own, not_yet_own): (Vec<_>, Vec<_>) = pages.into_iter().partition(may_acknowledge);
    unknown += not_yet_own.len();
    acknowledge_as(shared, &token.uid, &own).await?;
    // A page is listed for longer than its token lasts. Only one of 0.7.0, which rang for an hour, may go an hour earlier.
    if unknown > 0 && shared.now().since(token.sent_at) < DAY - HOUR {
        let message = format!(
            "this server has not heard of {} of this notification yet: try again in a moment",
            counted(unknown, "page")
        );
        return Err(Refusal::new(ErrorCode::Unavailable, message));
    }
    Ok(own.len())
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
