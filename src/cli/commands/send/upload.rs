//! The files of `chat send`: opens them, uploads them, and puts their links at the end of the text.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use chat_client::connection::new_nonce;
use chat_client::file_transfer::{LocalFile, TransferError, UploadTarget, Uploaded};
use chat_protocol::files::{ByteSize, FileLink, FileName, MESSAGE_FILES_MAX};
use chat_protocol::{Nonce, Text};
use tokio::time::timeout;

use super::Send;
use crate::cli::connection::file_servers::find_servers;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::output::progress::Progress;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};

/// An upload needs its length, so a pipe is first copied to a temporary file. This keeps an endless one from filling
/// the disk.
const PIPE_BYTES_MAX: u64 = 2 << 30;

/// A message waits this long for the check of its links to files.
const CHECK_TIMEOUT: Duration = Duration::from_secs(5);

/// Opens all files before anything is sent.
pub(super) fn open_all(args: &Send) -> Result<Vec<LocalFile>, ExitError> {
    let is_input = |path: &Path| path == Path::new("-");
    let inputs = args.file.iter().filter(|path| is_input(path)).count();
    if args.file.len() + args.forward.len() > MESSAGE_FILES_MAX {
        let wrong = format!("a message can have {MESSAGE_FILES_MAX} files at most");
        return Err(usage_error(wrong));
    } else if inputs + usize::from(args.text.as_deref() == Some("-")) > 1 {
        return Err(usage_error("standard input can be one file or the text"));
    } else if inputs == 1 && args.file_name.is_none() {
        return Err(usage_error("--file - needs --file-name NAME"));
    } else if inputs == 0 && args.file.len() > 1 && args.file_name.is_some() {
        return Err(usage_error("--file-name names one file, not several"));
    }
    let mut files = Vec::new();
    for path in &args.file {
        let named = args.file_name.clone();
        let own = || {
            path.file_name()
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned()
        };
        let wanted = named
            .filter(|_| inputs == 0 || is_input(path))
            .unwrap_or_else(own);
        let opened = if is_input(path) {
            spool(io::stdin().lock())
        } else {
            open(path)
        };
        let (file, size) =
            opened.map_err(|error| failure(format!("{}: {error}", path.display())))?;
        let name = FileName::nearest(&wanted);
        let file = Arc::new(file);
        if name.as_str() != wanted {
            print_notice("chat send", &format!("{wanted} is sent as {name}"));
        }
        files.push(LocalFile { name, file, size });
    }
    Ok(files)
}

fn open(path: &Path) -> io::Result<(File, u64)> {
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    // The files in /proc claim to be empty.
    if metadata.is_file() && metadata.len() > 0 {
        Ok((file, metadata.len()))
    } else {
        spool(file)
    }
}

fn spool(pipe: impl Read) -> io::Result<(File, u64)> {
    let mut file = tempfile::tempfile()?;
    match io::copy(&mut pipe.take(PIPE_BYTES_MAX + 1), &mut file)? {
        size @ ..=PIPE_BYTES_MAX => Ok((file, size)),
        _ => Err(io::Error::other(format!(
            "a file from a pipe can be {} at most; save it to a file first",
            ByteSize(PIPE_BYTES_MAX)
        ))),
    }
}

/// Uploads the files, and adds their links to the last text, or as a further text if they do not fit. Returns the nonce
/// that the last message must have.
pub(super) async fn attach(
    script: &mut ScriptClient,
    args: &Send,
    files: &[LocalFile],
    texts: &mut Vec<Text>,
) -> Result<Nonce, ExitError> {
    let servers = find_servers(script, &args.person).await?;
    let target = UploadTarget {
        room: args.room.clone(),
        nonce: new_nonce(),
        is_original: args.original,
    };
    let mut links = Vec::new();
    for link in &args.forward {
        links.push(line_of(&link.name, servers.copy(link, &target).await)?);
    }
    for file in files {
        let progress = Progress::new(file.size, &script.stop);
        let uploaded = progress.watch(servers.upload(file, &target, &progress.done));
        links.push(line_of(&file.name, uploaded.await)?);
    }
    let links = Text::parse(&links.join("\n")).map_err(|_| {
        failure("not sent: the links do not fit into one message; send fewer files")
    })?;
    let with_links = |text: &Text| Text::parse(&format!("{}\n{}", text.as_str(), links.as_str()));
    let joined = texts.last().and_then(|text| with_links(text).ok());
    texts.pop_if(|_| joined.is_some());
    texts.push(joined.unwrap_or(links));
    Ok(target.nonce)
}

fn line_of(name: &FileName, result: Result<Uploaded, TransferError>) -> Result<String, ExitError> {
    let uploaded = result.map_err(|why| failure(format!("not sent: {name}: {why}")))?;
    if let Some(warning) = uploaded.warning {
        print_notice("chat send", &format!("{name} {warning}"));
    }
    Ok(uploaded.line)
}

/// Warns if the texts link to a file that not all readers of the room can open.
pub(super) async fn check_links(
    script: &mut ScriptClient,
    args: &Send,
    texts: &[Text],
) -> Result<(), ExitError> {
    let links = texts
        .iter()
        .flat_map(|text| FileLink::all_in(text.as_str()));
    let links: Vec<FileLink> = links.collect();
    if links.is_empty() {
        return Ok(());
    }
    let servers = find_servers(script, &args.person).await?;
    let closed = timeout(CHECK_TIMEOUT, servers.find_closed(links, &args.room));
    if let Ok(Some(FileLink { name, .. })) = closed.await {
        let room = &args.room;
        let notice =
            format!("not everybody in {room} can open {name}: --forward LINK sends a copy");
        print_notice("chat send", &notice);
    }
    Ok(())
}
