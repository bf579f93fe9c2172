//! Reminds members by a direct message, which reaches their phones too: of a sign-on that runs out, of a second
//! factor that they have to set up, and of an external member's end date. Reminds owners of webhooks whose URLs a banned
//! person knows.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::fact::Rank;
use chat_protocol::time::{DAY, micros};
use chat_protocol::zones::find_zone;
use chat_protocol::{Ts, Uid};
use jiff::tz::TimeZone;
use tokio::time::sleep;

use crate::accounts::facts::Accounts;
use crate::shared::catching_up::Need;
use crate::shared::{Shared, own_messages};

/// A second factor is asked for again after this many days.
const FACTOR_DAYS: u32 = 3;

/// An external member is told their end date again so many days before it.
const END_DAYS: u32 = 3;

/// Owners are asked again after this many days to replace a banned person's webhooks.
const WEBHOOK_DAYS: u32 = 7;

/// Maximum webhooks that one reminder names, so that it fits into a message.
const WEBHOOKS_NAMED_MAX: usize = 50;

#[derive(Clone)]
struct Reminder {
    /// A member gets one message for each topic.
    topic: String,
    text: String,
}

/// Never returns.
pub(super) async fn send(shared: Arc<Shared>) {
    let mut sent: HashMap<Uid, String> = HashMap::new();
    // Since when each member's reminder has been due. A second node's message has the same id, and changes nothing.
    let mut waiting: HashMap<Uid, Ts> = HashMap::new();
    let turn = shared.health.minute() / 4;
    loop {
        sleep(turn).await;
        shared.up_to_date(Need::CaughtUp).await;
        let job_order = shared.job_order();
        let now = shared.now();
        let waited = std::mem::take(&mut waiting);
        let due: Vec<(Uid, Reminder)> = shared.accounts.read(|accounts| {
            let for_owners = of_banned_creators(accounts, now);
            let users = accounts.users().filter(|(_, account)| !account.removed);
            let due = users.filter_map(|(uid, account)| {
                let reminder = of_sign_on(accounts, uid, now)
                    .or_else(|| of_second_factor(accounts, uid, now))
                    .or_else(|| of_end_date(accounts, uid, now))
                    .or_else(|| {
                        for_owners
                            .as_ref()
                            .filter(|_| account.rank == Rank::Owner)
                            .cloned()
                    })?;
                (sent.get(uid) != Some(&reminder.topic)).then(|| (uid.clone(), reminder))
            });
            due.collect()
        });
        for (uid, Reminder { topic, text }) in due {
            let since = waited.get(&uid).map_or(now, |since| now.min(*since));
            if !job_order.has_turn(since, turn, now) {
                waiting.insert(uid, since);
                continue;
            }
            match own_messages::tell_member(&shared, &uid, &topic, &text).await {
                Ok(()) => drop(sent.insert(uid, topic)),
                Err(error) => tracing::debug!(%uid, %error, "cannot send a reminder yet"),
            }
        }
    }
}

/// One comes when the limit is near, and one on its last day.
fn of_sign_on(accounts: &Accounts, uid: &Uid, now: Ts) -> Option<Reminder> {
    let limit = accounts
        .sign_on_limit(uid)
        .filter(|limit| limit.is_near(now))?;
    let when = if limit.until.since(now) > DAY {
        "three days"
    } else {
        "a day"
    };
    let place = limit
        .url
        .map_or("in the web app".to_owned(), |url| format!("at {url}"));
    Some(Reminder {
        topic: format!("sign-on {} {when}", limit.until.0),
        text: format!(
            "Your sign-on expires within {when}. To stay in the chat and keep your notifications, sign on again {place}"
        ),
    })
}

fn of_second_factor(accounts: &Accounts, uid: &Uid, now: Ts) -> Option<Reminder> {
    let why = match accounts.second_factor(uid) {
        _ if !accounts.is_second_factor_due(uid) => return None,
        Some(_) => {
            "The codes of your authenticator app stopped working when the chat's secret was rotated"
        }
        None => "This chat requires two-factor authentication",
    };
    Some(Reminder {
        topic: format!("second factor {}", now.0 / micros(FACTOR_DAYS * DAY)),
        text: format!("{why}. To set it up, type `/2fa on`."),
    })
}

/// One comes when the date is set, and one when it is near.
fn of_end_date(accounts: &Accounts, uid: &Uid, now: Ts) -> Option<Reminder> {
    let until = accounts.external(uid)?.until.filter(|until| *until > now)?;
    let is_near = until.since(now) < END_DAYS * DAY;
    let zone = accounts.settings(uid).zone.as_deref().and_then(find_zone);
    let date = until.format(&zone.unwrap_or(TimeZone::UTC), "%Y-%m-%d at %H:%M %Z");
    Some(Reminder {
        topic: format!("end date {} {is_near}", until.0),
        text: format!(
            "You are an external member of this chat, and your access ends on {date}. An administrator can extend it."
        ),
    })
}

/// One comes after each such ban, and then one each week until the last of the tokens is replaced or revoked.
fn of_banned_creators(accounts: &Accounts, now: Ts) -> Option<Reminder> {
    let mut creators = BTreeSet::new();
    let mut webhooks = BTreeSet::new();
    for (uid, app) in accounts.apps() {
        if let Some(creator) = &app.maker
            && accounts.is_banned(creator)
            && accounts.has_working_token(uid, app)
        {
            creators.insert(creator.as_str());
            webhooks.insert(format!("`{}`", accounts.name_of(uid)));
        }
    }
    if webhooks.is_empty() {
        return None;
    }
    let unnamed = webhooks.len().saturating_sub(WEBHOOKS_NAMED_MAX);
    let mut names = Vec::from_iter(webhooks.into_iter().take(WEBHOOKS_NAMED_MAX)).join(", ");
    if unnamed > 0 {
        names += &format!(" and {unnamed} more");
    }
    let creators = Vec::from_iter(creators).join(" ");
    let week = now.0 / micros(WEBHOOK_DAYS * DAY);
    Some(Reminder {
        topic: format!("webhooks of {creators} {week}"),
        text: format!(
            "A banned person still knows the URLs of these webhooks, and could post and page through them: {names}. \
             Replace each under Administration → Apps, or with `chat app replace NAME`, and give its sender the new URL. \
             This reminder comes each week until then."
        ),
    })
}
