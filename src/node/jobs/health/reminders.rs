//! Reminds members by a direct message, which reaches their phones too: of a sign-on that runs out, of a second
//! factor that they have to set up, and of an external member's end date.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::time_units::DAY_US;
use chat_protocol::{Ts, TsExt, Uid};
use jiff::tz::TimeZone;
use tokio::time::sleep;

use crate::accounts::facts::Accounts;
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// A second factor is asked for again after this many days.
const FACTOR_DAYS: i64 = 3;

/// An external member is told their end date again so many days before it.
const END_DAYS: i64 = 3;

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
        let due: Vec<(Uid, Reminder)> = shared.accounts.look(|accounts| {
            let users = accounts.users().filter(|(_, account)| !account.removed);
            let due = users.filter_map(|(uid, _)| {
                let reminder = of_sign_on(accounts, uid, now)
                    .or_else(|| of_second_factor(accounts, uid, now))
                    .or_else(|| of_end_date(accounts, uid, now))?;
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
            match shared.tell_member(&uid, &topic, &text).await {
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
    let when = if limit.until.0 - now.0 > DAY_US {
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
        topic: format!("second factor {}", now.0 / (FACTOR_DAYS * DAY_US)),
        text: format!("{why}. To set it up, type `/2fa on`."),
    })
}

/// One comes when the date is set, and one when it is near.
fn of_end_date(accounts: &Accounts, uid: &Uid, now: Ts) -> Option<Reminder> {
    let until = accounts.external(uid)?.until.filter(|until| *until > now)?;
    let is_near = until.0 - now.0 < END_DAYS * DAY_US;
    let date = until.format(&TimeZone::UTC, "%Y-%m-%d at %H:%M UTC");
    Some(Reminder {
        topic: format!("end date {} {is_near}", until.0),
        text: format!(
            "You are an external member of this chat, and your access ends on {date}. An administrator can extend it."
        ),
    })
}
