//! Downloads the text files of pinned messages for the offline copy, one at a time.

use std::time::Duration;

use chat_protocol::Ts;

use crate::model::files::FileJob;
use crate::model::files::text_view::NOT_TEXT;
use crate::model::state::State;

/// The pause after a failed download. It doubles each time, because the file may be lost for good.
const RETRY_AFTER: Duration = Duration::from_secs(5);
const RETRY_MAX: Duration = Duration::from_mins(15);

/// The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    // This cancels the download. The next answer to `offline_copy` starts it again.
    if !state.has_node() || !state.offline.sync.is_current {
        state.files.copying = None;
        return;
    }
    // Over SSH, each session would keep all the files in the server's memory.
    if state.ssh.is_in_use {
        return;
    }
    let copy = &mut state.offline.copy;
    let failed = &mut state.offline.sync.failed_files;
    let is_due = |(at, _): &(Ts, Duration)| *at <= state.now;
    if state.files.copying.is_some() || (copy.has_checked_files && !failed.values().any(is_due)) {
        return;
    }
    let missing = copy.plan_files();
    failed.retain(|key, _| missing.iter().any(|link| link.key == *key));
    let next = missing
        .into_iter()
        .find(|link| failed.get(&link.key).is_none_or(is_due));
    copy.has_checked_files = next.is_none();
    if let Some(link) = next {
        let id = state.files.next_id();
        state.files.copying = Some((id, link.key.clone()));
        state.files.jobs.push_back(FileJob::Read(id, link));
    }
}

pub(crate) fn arrived(state: &mut State, result: Result<String, String>) {
    let Some((_, key)) = state.files.copying.take() else {
        return;
    };
    match result {
        Ok(text) => state.offline.copy.store_file(&key, Some(&text)),
        Err(why) if why == NOT_TEXT => state.offline.copy.store_file(&key, None),
        Err(_) => {
            let failed = &mut state.offline.sync.failed_files;
            let pause = failed
                .get(&key)
                .map_or(RETRY_AFTER, |(_, pause)| RETRY_MAX.min(*pause * 2));
            failed.insert(key, (state.now + pause, pause));
        }
    }
}
