//! Apps: scripts, bots and webhooks, which sign in with a token of their own.
//!
//! | file | job |
//! |---|---|
//! | `managing`, `admin` | creating and revoking apps, by a request or a form |
//! | `lookups`, `events` | the requests of a running app: its rooms and people, and its events |
//! | `feeds` | which connection gets an app's events, and which of them it has handled |
//! | `writes`, `rate_limit` | how much an app may still write, in the whole chat |
//! | `outgoing_webhooks` | posting a room's messages to a URL |
//! | `jobs` | sharing the rates with other nodes, and saving the feeds for a restart |
//!
//! The bridge turns incoming webhooks and Slack's API into these requests, so no code here knows Slack's forms.
//! `paging` has the alerts of monitors.

pub(crate) mod admin;
mod events;
mod feeds;
mod jobs;
mod lookups;
mod managing;
mod outgoing_webhooks;
mod rate_limit;
mod writes;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use chat_protocol::MessageId;

use self::feeds::AppFeeds;
pub(crate) use self::feeds::sharing::hear_app_news;
pub(crate) use self::jobs::{keep_progress_saved, restore_progress};
pub(crate) use self::managing::{app_of_token, find_app};
pub(crate) use self::outgoing_webhooks::post_outgoing_webhooks;
use self::outgoing_webhooks::problems::Problems;
pub(crate) use self::rate_limit::RateLimits;
pub(crate) use self::writes::{
    check_app_rate, count_app_write, hear_app_writes, is_app_write_counted,
};
use crate::handler::{operator_routes, routes};
use crate::shared::Shared;
use crate::shared::supervision::start_job;

pub(crate) struct AppState {
    feeds: Mutex<AppFeeds>,
    limits: Mutex<RateLimits>,
    /// Messages of which this node has only changes, with the time since which a bot waits for them.
    awaited_messages: Mutex<HashMap<MessageId, Instant>>,
    webhook_problems: Problems,
}

impl AppState {
    /// `rate` is that of an app's writes.
    pub(crate) fn new(rate: u32) -> AppState {
        AppState {
            feeds: Mutex::default(),
            limits: Mutex::new(RateLimits::new(rate)),
            awaited_messages: Mutex::default(),
            webhook_problems: Problems::default(),
        }
    }
}

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "app rates", jobs::watch_rates);
}

routes! {
    App => actor managing::make_or_revoke,
    AppRooms => member lookups::rooms,
    AppEvents => member events::events,
    AppTurn => member events::turn,
    AppConversations => member lookups::conversations,
    FindRoles => member lookups::roles,
    Bots => member lookups::names,
}

operator_routes! {
    Forward => outgoing_webhooks::requests::create,
    EndForward => outgoing_webhooks::requests::end,
    Forwards => outgoing_webhooks::requests::list,
}
