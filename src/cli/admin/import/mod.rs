//! `chat import`: brings the history of another chat into this one.
//!
//! A reader for each format fills an [`Archive`], which becomes a [`history::ImportedHistory`]. Only when all files
//! have been read does [`upload`] send it to a node, so a damaged file stores nothing.

mod archive;
mod emoji;
mod files;
mod history;
mod ids;
mod irc;
mod json;
mod mattermost;
mod names;
mod slack;
mod summary;
#[cfg(test)]
mod test_support;
mod upload;

use self::archive::Archive;
use self::files::ReadError;
use crate::cli::args::{Import, ImportFormat};
use crate::cli::process::exit_error::{ExitError, failure, print_output, usage_error};

pub(crate) async fn run(args: &Import) -> Result<(), ExitError> {
    check_options(args)?;
    let mut history = read(args).map_err(failure)?.into_history();
    if history.events.is_empty() {
        return Err(failure(summary::nothing_found(&history)));
    }
    let mut known = 0;
    if args.source == ImportFormat::Json {
        // This format lacks the ids of edits, reactions, topics and private rooms, so the node cannot recognize them.
        // They come only with messages that are new.
        let ids = upload::known_messages(&history, args.data.as_ref()).await?;
        history.remove_messages(&ids);
        known = ids.len();
    }
    let mut counts = upload::send(&history, args.data.as_ref(), args.dry_run).await?;
    counts.messages.known += known;
    let summary = summary::format(&history, &counts, args.dry_run);
    print_output(&summary).map(drop)
}

fn check_options(args: &Import) -> Result<(), ExitError> {
    let irc_options = [
        ("--room", args.room.is_some()),
        ("--encoding", args.encoding.is_some()),
        ("--zone", args.zone.is_some()),
    ];
    match irc_options.iter().find(|(_, is_given)| *is_given) {
        Some((option, _)) if args.source != ImportFormat::Irc => Err(usage_error(format!(
            "{option} works only with chat import irc: leave it out"
        ))),
        Some(_) | None => Ok(()),
    }
}

fn read(args: &Import) -> Result<Archive, ReadError> {
    let mut archive = Archive::default();
    for path in &args.files {
        match args.source {
            ImportFormat::Slack => slack::read(path, &mut archive)?,
            ImportFormat::Mattermost => mattermost::read(path, &mut archive)?,
            ImportFormat::Irc => irc::read(path, &irc::IrcOptions::new(args), &mut archive)?,
            ImportFormat::Json => json::read(path, &mut archive)?,
        }
    }
    Ok(archive)
}
