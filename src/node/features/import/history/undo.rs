//! Lists the runs of `chat import`, and decides to take one out again. Each node then removes its own copies of the
//! run's events, as it does with expired ones.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use chat_protocol::control::{ImportRun, UndoCounts};
use chat_protocol::fact::imports::{BY_IMPORT, UndoneImport};
use chat_protocol::fact::{Author, Change};
use chat_protocol::register::Register;
use chat_protocol::{ErrorCode, Origin, Refusal, RoomKey, RoomName, Ts, Uid};

use crate::features::import::people::listings::archived_by_imports;
use crate::features::import::people::overview::{imported_people, people_with_code};
use crate::features::retention;
use crate::handler::random_uid;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::{LogUse, Reader};

/// Maximum people or rooms in one fact, so that the fact fits into a frame between nodes.
const NAMES_PER_FACT: usize = 2000;

/// How long one request removes events. The control socket gives up on a request that takes a minute.
const STEP: Duration = Duration::from_secs(1);

/// The id of a log of moved messages is this word before a random id.
const MOVES_PREFIX: &str = "movedmessages";

/// Such a log is no run. A node that got it only as tombstones would keep the messages in their former rooms.
pub(super) fn new_log_of_moves() -> Result<Origin, Refusal> {
    Ok(Origin::of_import(&Uid::parse(&format!(
        "{MOVES_PREFIX}{}",
        random_uid()?
    ))?))
}

fn is_of_moves(id: &str) -> bool {
    id.starts_with(MOVES_PREFIX)
}

/// Returns the runs that have messages, in the order in which this node got them.
pub(crate) async fn runs(shared: &Shared) -> Result<Vec<ImportRun>, Refusal> {
    let undone = retention::undone_imports(shared);
    let read = move |reader: &Reader| reader.import_runs(&undone);
    let mut runs = shared.store.read(read).await?;
    runs.retain(|run| !is_of_moves(&run.id));
    for run in &mut runs {
        run.open_rooms.retain(|room| is_open(shared, room));
    }
    Ok(runs)
}

/// Decides to take the run out, with the rooms and the unclaimed people that nothing else needs. With `dry_run`, only
/// counts. A second call completes one that was interrupted.
pub(crate) async fn begin(
    shared: &Shared,
    run: &str,
    dry_run: bool,
) -> Result<UndoCounts, Refusal> {
    let log = Uid::parse(run).ok().map(|run| Origin::of_import(&run));
    let log = log
        .filter(|log| shared.store.last_seq(log) > 0 && !is_of_moves(run))
        .ok_or_else(|| {
            let message = format!("there is no run {run}; chat import list lists them");
            Refusal::new(ErrorCode::NoSuchMessage, message)
        })?;
    check_possible(shared)?;
    check_none_moved(shared, &log).await?;
    let undone = retention::undone_imports(shared);
    let asked = log.clone();
    let others = undone.clone();
    let read = move |reader: &Reader| reader.log_use(&asked, &others);
    let used = shared.store.read(read).await?;
    let people = people_to_remove(
        shared,
        &used,
        &[undone.as_slice(), std::slice::from_ref(&log)].concat(),
    );
    let emptied: Vec<&RoomKey> = used.rooms.difference(&used.other_rooms).collect();
    let counts = UndoCounts {
        messages: used.messages,
        rooms: emptied.len(),
        people: people.len(),
    };
    if dry_run {
        return Ok(counts);
    }
    let named = emptied.into_iter().filter_map(|room| match room {
        RoomKey::Room(name) => Some(name.clone()),
        RoomKey::Direct(..) => None,
    });
    let mut named = Vec::from_iter(named);
    let part = |people: &[Uid], rooms: &[RoomName]| UndoneImport {
        log: log.clone(),
        people: people.to_vec(),
        rooms: rooms.to_vec(),
    };
    let mut parts = Vec::from_iter((!undone.contains(&log)).then(|| part(&[], &[])));
    parts.extend(
        people
            .chunks(NAMES_PER_FACT)
            .map(|people| part(people, &[])),
    );
    parts.extend(named.chunks(NAMES_PER_FACT).map(|rooms| part(&[], rooms)));
    for part in parts {
        let change = Change::ImportUndone(part);
        shared.decide(Author::Machine, "", vec![change]).await?;
    }
    named.retain(|room| is_open(shared, room));
    for changes in archived_by_imports(shared, &named).chunks(NAMES_PER_FACT) {
        shared
            .decide(Author::Machine, BY_IMPORT, changes.to_vec())
            .await?;
    }
    remove_rooms(shared, named).await?;
    Ok(counts)
}

/// Removes events of the undone runs for a moment. Returns whether some are left.
pub(crate) async fn proceed(shared: &Shared) -> Result<bool, Refusal> {
    let began = Instant::now();
    for log in retention::undone_imports(shared) {
        while shared.store.undo_import(log.clone()).await?.more {
            if began.elapsed() > STEP {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

fn is_open(shared: &Shared, room: &RoomName) -> bool {
    !room.is_of_private_room() && !shared.access().is_private(room)
}

fn check_possible(shared: &Shared) -> Result<(), Refusal> {
    if shared.is_up_to_date(Need::ReachableFacts) {
        return Ok(());
    }
    let message = "this node may be behind the others, so it undoes nothing; chat status says why";
    Err(Refusal::new(ErrorCode::Unavailable, message))
}

async fn check_none_moved(shared: &Shared, log: &Origin) -> Result<(), Refusal> {
    let held = shared.store.held();
    let log = log.clone();
    let read = move |reader: &Reader| {
        let logs = held.iter().map(|(origin, _)| origin);
        let moves = logs.filter(|origin| origin.import_id().is_some_and(is_of_moves));
        moves.map(|moves| reader.moved_from(&log, moves)).sum()
    };
    match shared.store.read(read).await? {
        0_usize => Ok(()),
        count => Err(Refusal::new(
            ErrorCode::Forbidden,
            format!(
                "this run cannot be undone, because a later one has moved its messages ({count}) to another room; \
                 chat room retention erases old messages"
            ),
        )),
    }
}

/// Returns the people whom only the `undone` runs have brought, unless they have a part in what stays, are claimed, or
/// have a valid code for a claim.
fn people_to_remove(shared: &Shared, used: &LogUse, undone: &[Origin]) -> Vec<Uid> {
    let brought = brought_only_by(shared, undone, &used.authors);
    let with_code = people_with_code(shared);
    let mut needed: HashSet<&Uid> = used.other_authors.union(&with_code).collect();
    for room in &used.other_rooms {
        if let RoomKey::Direct(one, other) = room {
            needed.extend([one, other]);
        }
    }
    let has_room = |uid: &Uid| {
        let stays =
            |(room, _): &(RoomName, _)| used.other_rooms.contains(&RoomKey::Room(room.clone()));
        shared.accounts.read(|accounts| {
            let person = accounts.imported.get(uid);
            person.is_some_and(|person| person.rooms.iter().any(stays))
        })
    };
    let imported = imported_people(shared).into_iter();
    let unclaimed = imported.filter(|person| person.claimed_by.is_none());
    unclaimed
        .map(|person| person.uid)
        .filter(|uid| brought.contains(uid) && !needed.contains(uid) && !has_room(uid))
        .collect()
}

/// Returns the people whom the `undone` runs have recorded, and no run that stays. Version 0.2.0 did not record the run
/// of a person, so the `writers` count too.
fn brought_only_by(shared: &Shared, undone: &[Origin], writers: &HashSet<Uid>) -> HashSet<Uid> {
    let mut brought = writers.clone();
    let mut kept = HashSet::new();
    for fact in shared.accounts.facts_before(Ts(i64::MAX)) {
        let log = Origin::parse(&fact.why).ok();
        let Some(log) = log.filter(|log| log.is_of_import()) else {
            continue;
        };
        let people = fact.changes.iter().filter_map(|change| match change {
            Change::Imported { person } => Some(person.uid.clone()),
            _ => None,
        });
        if undone.contains(&log) {
            brought.extend(people);
        } else if shared.store.last_seq(&log) > 0 {
            // A run without events cannot be undone, so it would keep its people for ever.
            kept.extend(people);
        }
    }
    &brought - &kept
}

/// A removed room stays in the list while somebody is in it, and comes back with its next message.
async fn remove_rooms(shared: &Shared, rooms: Vec<RoomName>) -> Result<(), Refusal> {
    let read = move |reader: &Reader| {
        let row = |room| {
            let register = Register::room_removed(RoomKey::Room(room));
            Ok(register.row(reader.register(&register)?.turned(true)))
        };
        rooms.into_iter().map(row).collect()
    };
    let rows = shared.store.read(read).await?;
    shared.store_rows(rows).await?;
    Ok(())
}
