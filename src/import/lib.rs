//! `chat import`: brings the history of another chat into this one. [`export`] goes the other way.
//!
//! A reader for each format fills an [`Archive`], which becomes a [`history::ImportedHistory`]. Its texts wait in a
//! temporary file. Only when all files have been read does [`upload`] send it to a node, so a damaged file stores nothing.

mod archive;
mod attachments;
mod compare;
pub mod export;
mod file_upload;
mod files;
mod history;
mod host;
mod ids;
mod irc;
mod json;
mod limits;
mod mattermost;
mod names;
mod options;
mod placing;
mod skipped;
mod slack;
mod summary;
#[cfg(test)]
mod test_support;
pub mod undo;
mod upload;

use self::archive::Archive;
use self::attachments::Attachments;
use self::files::ReadError;
use self::host::failure;
pub use self::host::{Host, ImportError, Node};
pub use self::options::{Import, ImportFormat};
use self::skipped::Skipped;
use self::slack::Downloader;

pub async fn run(args: &Import, host: &impl Host) -> Result<(), ImportError> {
    let exported_files = file_upload::find(args)?;
    let downloader = Downloader::new(args)?;
    let mut attachments = match args.source {
        ImportFormat::Slack | ImportFormat::Mattermost => Attachments::for_node(host).await?,
        ImportFormat::Irc | ImportFormat::Json => Attachments::default(),
    };
    let mut archive = read(args, &mut attachments, downloader.as_ref(), host).await?;
    archive.notes.extend(attachments.location_note());
    if args.files_folder.is_some() {
        archive.skipped.counts.remove(&Skipped::UnnamedFolder);
    }
    let mut history = archive.into_history().map_err(failure)?;
    if history.posts.entries.is_empty() {
        return Err(failure(summary::nothing_found(&history)));
    }
    let mut node = host.connect().await?;
    let known = compare::compare(&mut history, args.source, &mut node).await?;
    let mut counts = upload::send(&history, &mut node, args.dry_run).await?;
    counts.messages.known += known;
    host.print(&summary::format(&history, &counts, args.dry_run))?;
    attachments.send(args, host).await?;
    summary::check_understood(&history, counts.messages.future).map_err(failure)?;
    summary::check_downloaded(&history).map_err(failure)?;
    file_upload::send(args, &exported_files, host).await
}

async fn read(
    args: &Import,
    attachments: &mut Attachments,
    downloader: Option<&Downloader>,
    host: &impl Host,
) -> Result<Archive, ImportError> {
    let mut archive = Archive::default();
    let paths = &args.files;
    let read: Result<(), ReadError> = match args.source {
        ImportFormat::Slack => {
            compare::keep_claimed_names(&mut archive, &mut host.connect().await?).await?;
            let mut exports =
                slack::Exports::open(paths, &mut archive, attachments).map_err(failure)?;
            if let Some(downloader) = downloader {
                exports
                    .download(downloader, attachments, args.dry_run, host)
                    .await?;
            }
            exports.read(&mut archive, attachments)
        }
        ImportFormat::Mattermost => mattermost::read(paths, &mut archive, attachments),
        ImportFormat::Irc => irc::read(paths, &irc::IrcOptions::new(args), &mut archive),
        ImportFormat::Json => json::read(paths, &mut archive),
    };
    read.map(|()| archive).map_err(failure)
}
