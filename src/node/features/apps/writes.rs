//! Applies the rate limit to the writes of apps.

use chat_common::lock::lock;
use chat_protocol::MessageId;
use chat_protocol::{ErrorCode, Refusal, Uid};

use crate::online::presence::SessionId;
use crate::shared::Shared;

pub(crate) fn check_app_rate(shared: &Shared, app: &Uid) -> Result<(), Refusal> {
    let now = shared.steady();
    lock(&shared.apps().limits).check(app, now).map_err(|wait| {
        let ms = wait.as_millis() as u64 + 1;
        let message = format!("this app sends too many messages; try again in {ms} ms");
        Refusal {
            retry_after_ms: Some(ms),
            ..Refusal::new(ErrorCode::RateLimited, message)
        }
    })
}

/// Counts a write that the node has stored. A write that comes again counts once.
pub(crate) fn count_app_write(shared: &Shared, app: &Uid, write: (SessionId, MessageId)) {
    let now = shared.steady();
    lock(&shared.apps().limits).count(app, write, now);
}

pub(crate) fn is_app_write_counted(
    shared: &Shared,
    app: &Uid,
    write: &(SessionId, MessageId),
) -> bool {
    let now = shared.steady();
    lock(&shared.apps().limits).is_counted(app, write, now)
}

/// Takes the numbers of writes that another node has counted.
pub(crate) fn hear_app_writes(shared: &Shared, writes: impl IntoIterator<Item = (Uid, u32)>) {
    let now = shared.steady();
    for (app, count) in writes {
        lock(&shared.apps().limits).spend(app, count, now);
    }
}
