//! Reads the timelines of the pages among the exported messages.

use std::collections::HashSet;

use chat_protocol::requests::PageEvent;
use chat_protocol::server::Message;
use chat_protocol::time::DAY;
use chat_protocol::{ErrorCode, MessageId, RoomRef, Ts, request};

use super::{PROGRAM, Patient};
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::now;
use crate::cli::connection::page_list::{id_of, pages_since};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, print_notice};

/// Returns the pages since this time, and maybe earlier ones. Their messages do not show that they were pages.
pub(super) async fn page_ids(
    script: &mut ScriptClient,
    since: Option<Ts>,
) -> Result<HashSet<MessageId>, ExitError> {
    let length = now().since(since.unwrap_or(Ts(0))) + DAY;
    let days = format!("{}d", length.as_secs().div_ceil(DAY.as_secs()));
    match pages_since(&mut Patient(script), &days).await? {
        Ok(table) => Ok(table.rows.iter().filter_map(id_of).collect()),
        Err(refusal) => {
            let notice = format!("timelines of pages are left out: {}", refusal.message);
            print_notice(PROGRAM, &notice);
            Ok(HashSet::new())
        }
    }
}

pub(super) async fn load(
    script: &mut ScriptClient,
    room: &RoomRef,
    page: &Message,
) -> Result<Vec<PageEvent>, ExitError> {
    // The page may be a late reply in a long thread.
    let request = request::Thread {
        room: room.clone(),
        id: page.id.clone(),
        after: page.reply_to.as_ref().map(|_| page.ts.just_before()),
    };
    let mut events = match Patient(script).ask(request).await? {
        // Retention has removed it meanwhile.
        Err(refusal) if refusal.code == ErrorCode::NoSuchMessage => Vec::new(),
        answer => answer.map_err(refused)?.timeline.unwrap_or_default(),
    };
    events.retain(|event| event.page == page.id);
    Ok(events)
}
