//! Finds the messages of earlier runs that an export lacks. People may have deleted them in the other chat since, or the
//! export covers a shorter time. An import cannot tell, so it names them and deletes nothing.

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::{MessageId, Origin, RoomKey, RoomName, Ts, Uid};
use jiff::tz::TimeZone;

use crate::features::import::people::run::ImportedLists;
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

/// The control socket gives up on a request that takes a minute.
const STEP: Duration = Duration::from_secs(5);

/// The summary names this many of a room's messages.
const NAMED_MAX: usize = 3;

#[derive(Default)]
pub(super) struct VanishedMessages {
    found: Arc<FoundMessages>,
    /// `None` until the search begins.
    waiting: Option<Vec<RoomKey>>,
}

/// The stored messages that the export has too, as hashes because there can be millions.
#[derive(Clone, Default)]
struct FoundMessages(RandomState, HashSet<u64>);

impl VanishedMessages {
    pub(super) fn note_found(&mut self, ids: &[MessageId]) {
        let FoundMessages(hasher, hashes) = Arc::make_mut(&mut self.found);
        hashes.extend(ids.iter().map(|id| hasher.hash_one(id)));
    }

    /// Searches some rooms, and returns whether all are done. `own_log` is that of this run.
    pub(super) async fn report(
        &mut self,
        shared: &Shared,
        run: &mut ImportedLists,
        own_log: Option<&Origin>,
    ) -> Result<bool, StoreError> {
        let held = shared.store.held();
        let began = Instant::now();
        let logs = held
            .iter()
            .map(|(log, _)| log)
            .filter(|log| log.is_of_import() && Some(*log) != own_log);
        let logs = Arc::new(Vec::from_iter(logs.cloned()));
        // Only the formats with lists of channels claim to be complete.
        if logs.is_empty() || run.rooms.is_empty() {
            return Ok(true);
        }
        let waiting = match &mut self.waiting {
            Some(waiting) => waiting,
            none => none.insert(
                shared
                    .store
                    .read(|reader| reader.rooms_with_messages())
                    .await?,
            ),
        };
        let channels = channels_of_workspace(shared, run);
        while began.elapsed() < STEP
            && let Some(room) = waiting.pop()
        {
            let found = Arc::clone(&self.found);
            let logs = Arc::clone(&logs);
            let asked = room.clone();
            let read = move |reader: &Reader| {
                reader
                    .imported_messages(&asked, &logs, |id| !found.1.contains(&found.0.hash_one(id)))
            };
            let mut messages = shared.store.read(read).await?;
            let is_channel = matches!(&room, RoomKey::Room(name) if channels.contains(name));
            messages.retain(|(_, author)| is_channel || run.people.contains(author));
            let line = describe(shared, run, &room, &messages);
            run.report.vanished.extend(line);
        }
        Ok(waiting.is_empty())
    }
}

/// The other rooms may have come from another workspace.
fn channels_of_workspace(shared: &Shared, run: &ImportedLists) -> HashSet<RoomName> {
    let people = Vec::from_iter(run.people.iter().cloned());
    shared.accounts.read(|accounts| {
        accounts
            .imported
            .rooms_of(&people)
            .map(|listed| &listed.state.room)
            .chain(&run.rooms)
            .cloned()
            .collect()
    })
}

fn describe(
    shared: &Shared,
    run: &ImportedLists,
    room: &RoomKey,
    messages: &[(Ts, Uid)],
) -> Option<String> {
    let count = Some(messages.len()).filter(|count| *count > 0)?;
    let place = match room {
        RoomKey::Direct(one, other) => format!(
            "between {} and {}",
            shared.named_user(one).name,
            shared.named_user(other).name
        ),
        RoomKey::Room(name) => match shared
            .accounts
            .read(|accounts| Some(accounts.imported.room(name.as_str())?.state.name.clone()))
        {
            Some(label) => format!("&{label}"),
            None => format!("#{}", shared.access().open_name(name)),
        },
    };
    if matches!(room, RoomKey::Room(name) if !run.rooms.contains(name)) {
        return Some(format!("{place}: the whole channel (messages: {count})"));
    }
    let newest = messages.iter().rev().take(NAMED_MAX);
    let newest = newest.map(|(ts, author)| {
        format!(
            "{} on {}",
            shared.named_user(author).name,
            ts.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC")
        )
    });
    let more = if count > NAMED_MAX {
        "; and older ones"
    } else {
        ""
    };
    Some(format!(
        "{place}: messages: {count} ({}{more})",
        Vec::from_iter(newest).join("; ")
    ))
}
