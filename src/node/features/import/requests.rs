//! The handlers for `chat import` and `chat import undo`.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};
use chat_protocol::files::DEFAULT_WEB_URL;
use chat_protocol::requests::Either;

use super::history::{self, undo};
use super::people::{listings, split_channels};
use crate::handler::OperatorSession;

pub(super) async fn add_people(
    session: &mut OperatorSession,
    request::ImportPeople { people, dry_run }: request::ImportPeople,
) -> Result<answer::Imported, Refusal> {
    let log = session.import.log()?;
    let lists = &mut session.import.lists;
    lists
        .add_people(&session.shared, people, &log, dry_run)
        .await
}

pub(super) async fn find_rooms(
    session: &mut OperatorSession,
    request::FindRooms { channels }: request::FindRooms,
) -> Result<answer::FoundRooms, Refusal> {
    let rooms = listings::find_rooms(&session.shared, &channels);
    Ok(answer::FoundRooms { rooms })
}

pub(super) async fn used_rooms(
    session: &mut OperatorSession,
    request::UsedRooms { rooms }: request::UsedRooms,
) -> Result<answer::UsedRooms, Refusal> {
    let rooms = split_channels::used_rooms(&session.shared, rooms).await?;
    Ok(answer::UsedRooms { rooms })
}

pub(super) async fn closable_rooms(
    session: &mut OperatorSession,
    request::ClosableRooms { channels }: request::ClosableRooms,
) -> Result<answer::ClosableRooms, Refusal> {
    let rooms = listings::closable_rooms(&session.shared, &channels);
    Ok(answer::ClosableRooms { rooms })
}

pub(super) async fn add_rooms(
    session: &mut OperatorSession,
    request::ImportRooms { rooms, dry_run }: request::ImportRooms,
) -> Result<answer::Done, Refusal> {
    let log = session.import.log()?;
    let lists = &mut session.import.lists;
    lists
        .add_rooms(&session.shared, rooms, &log, dry_run)
        .await?;
    Ok(answer::Done {})
}

pub(super) async fn add_profiles(
    session: &mut OperatorSession,
    request::ImportProfiles { profiles, dry_run }: request::ImportProfiles,
) -> Result<answer::Done, Refusal> {
    let log = session.import.log()?;
    let lists = &mut session.import.lists;
    lists
        .add_profiles(&session.shared, profiles, &log, dry_run)
        .await?;
    Ok(answer::Done {})
}

pub(super) async fn settle(
    session: &mut OperatorSession,
    request::SettleImport {
        has_messages,
        dry_run,
    }: request::SettleImport,
) -> Result<Either<answer::Unfinished, answer::Settled>, Refusal> {
    let report = session
        .import
        .settle(&session.shared, has_messages, dry_run)
        .await?;
    Ok(report.map_or(Either::First(answer::Unfinished {}), Either::Second))
}

pub(super) async fn add_events(
    session: &mut OperatorSession,
    request::ImportEvents { events, dry_run }: request::ImportEvents,
) -> Result<answer::Imported, Refusal> {
    session.import.store(&session.shared, events, dry_run).await
}

pub(super) async fn find_messages(
    session: &mut OperatorSession,
    request::FindImported { ids }: request::FindImported,
) -> Result<answer::Found, Refusal> {
    let rooms = history::find(&session.shared, ids).await?;
    Ok(answer::Found { rooms })
}

pub(super) async fn current_run(
    session: &mut OperatorSession,
    _: request::CurrentRun,
) -> Result<answer::CurrentRun, Refusal> {
    let run = session.import.run();
    Ok(answer::CurrentRun { run })
}

pub(super) async fn runs(
    session: &mut OperatorSession,
    _: request::ImportRuns,
) -> Result<answer::ImportRuns, Refusal> {
    let runs = undo::runs(&session.shared).await?;
    Ok(answer::ImportRuns { runs })
}

pub(super) async fn begin_undo(
    session: &mut OperatorSession,
    request::UndoImport { run, dry_run }: request::UndoImport,
) -> Result<answer::Undone, Refusal> {
    undo::begin(&session.shared, &run, dry_run).await
}

pub(super) async fn continue_undo(
    session: &mut OperatorSession,
    _: request::ContinueUndo,
) -> Result<Either<answer::Undoing, answer::Done>, Refusal> {
    if undo::proceed(&session.shared).await? {
        Ok(Either::First(answer::Undoing {}))
    } else {
        Ok(Either::Second(answer::Done {}))
    }
}

pub(super) async fn file_rules(
    session: &mut OperatorSession,
    _: request::FileRules,
) -> Result<answer::FileRules, Refusal> {
    let url = session.shared.public_url();
    Ok(answer::FileRules {
        max: session.shared.files().settings().max,
        page: url.map_or(DEFAULT_WEB_URL.to_owned(), |url| url.to_string()),
    })
}

pub(super) async fn add_file(
    session: &mut OperatorSession,
    request::ImportFile {
        file,
        offset,
        bytes,
    }: request::ImportFile,
) -> Result<Either<answer::Done, answer::FileNotWanted>, Refusal> {
    let file = history::stored_key(&session.shared, file).await?;
    let files = session.shared.files();
    if session.file.take(files, file, offset, bytes).await? {
        Ok(Either::First(answer::Done {}))
    } else {
        Ok(Either::Second(answer::FileNotWanted {}))
    }
}
