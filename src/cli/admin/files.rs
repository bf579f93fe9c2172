//! `chat files`: lists the files in a node's data folder. It shows no names, because the rooms may be private.

use std::cmp::Reverse;

use chat_node::store::backup::{BackupError, LOG_FILE};
use chat_node::store::file_folder::FileFolder;
use chat_protocol::files::{ByteSize, FileKey, count};

use crate::cli::args::FilesArgs;
use crate::cli::discovery::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_output};

/// So many files of each list are shown without `--all`.
const LISTED_MAX: usize = 10;

pub(crate) fn run(args: &FilesArgs) -> Result<(), ExitError> {
    let data = local_nodes::node_data(args.data.as_ref())?;
    if !data.join(LOG_FILE).exists() {
        return Err(failure(BackupError::NoNode(data)));
    }
    let folder = FileFolder::in_data(&data);
    let unreadable = |error| failure(format!("{}: {error}", folder.root().display()));
    let (stored, wanted) = folder.list_all().map_err(unreadable)?;
    let free = ByteSize(folder.free_bytes().map_err(unreadable)?);
    let limit = if args.all { usize::MAX } else { LISTED_MAX };
    let (stored, wanted) = (list("stored", stored, limit), list("wanted", wanted, limit));
    print_output(&format!("{stored}{wanted}free on the disk: {free}\n")).map(drop)
}

fn list(title: &str, mut files: Vec<FileKey>, limit: usize) -> String {
    files.sort_by_key(|key| Reverse(key.file.size));
    let sizes = files.iter().map(|key| key.file.size);
    let mut text = format!(
        "{title}: {}\n",
        count(files.len(), sizes.fold(0, u64::saturating_add))
    );
    for key in files.iter().take(limit) {
        text += &format!("{:>12}  {key}\n", ByteSize(key.file.size));
    }
    if files.len() > limit {
        text += &format!("  and {} more; --all lists them\n", files.len() - limit);
    }
    text
}
