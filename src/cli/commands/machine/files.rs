//! `chat machine files`: lists the files in a node's data folder. It shows no names, because the rooms may be private.

use std::cmp::Reverse;
use std::path::PathBuf;

use chat_node::store::backup::{BackupError, LOG_FILE};
use chat_node::store::file_folder::FileFolder;
use chat_protocol::admin::Cell;
use chat_protocol::files::{ByteSize, FileKey, count};

use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure};

/// So many files of each list are shown without `--all`.
const LISTED_MAX: usize = 10;

pub(super) fn run(context: &Context, all: bool) -> Result<(), ExitError> {
    let limit = if all { usize::MAX } else { LISTED_MAX };
    let (stored, missing, free) = read(context.operator()?)?;
    let rows = [("stored", &stored), ("missing", &missing)]
        .into_iter()
        .flat_map(|(status, files)| {
            files.iter().take(limit).map(move |key| {
                [
                    Cell::Count(key.file.size),
                    Cell::text(status),
                    Cell::Text(key.to_string()),
                ]
            })
        });
    let mut table = output::local_table(
        [("bytes", "Bytes"), ("status", "Status"), ("file", "File")],
        rows,
    );
    table.notes.push(format!(
        "Stored: {}. Missing: {}. Free on the disk: {free}.",
        total(&stored),
        total(&missing)
    ));
    table.notes.extend(
        (stored.len().max(missing.len()) > limit)
            .then(|| "These are the largest files; --all lists all.".to_owned()),
    );
    output::table(&table, context.options.json)
}

/// Returns the stored and the missing files, the largest first, and the free space.
fn read(data: PathBuf) -> Result<(Vec<FileKey>, Vec<FileKey>, ByteSize), ExitError> {
    if !data.join(LOG_FILE).exists() {
        return Err(failure(BackupError::NoNode(data)));
    }
    let folder = FileFolder::in_data(&data);
    let unreadable = |error| failure(format!("{}: {error}", folder.root().display()));
    let (mut stored, mut wanted) = folder.list_all().map_err(unreadable)?;
    let free = ByteSize(folder.free_bytes().map_err(unreadable)?);
    for files in [&mut stored, &mut wanted] {
        files.sort_by_key(|key| Reverse(key.file.size));
    }
    Ok((stored, wanted, free))
}

fn total(files: &[FileKey]) -> String {
    count(
        files.len(),
        files
            .iter()
            .map(|key| key.file.size)
            .fold(0, u64::saturating_add),
    )
}
