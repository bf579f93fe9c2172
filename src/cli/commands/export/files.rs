//! `chat export --files DIR`: saves each file as `DIR/MESSAGE/FILE/NAME`, and lets the export link there.

use std::fs::File;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use chat_client::file_transfer::FileServers;
use chat_markup::{Block, Inline};
use chat_node::store::file_folder::{FileFolder, is_intact};
use chat_protocol::files::{FileLink, FileMessage};
use chat_protocol::server::Message;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_encode};
use tempfile::NamedTempFile;
use tokio_util::sync::CancellationToken;

use crate::cli::commands::get::fetch;
use crate::cli::connection::file_servers::find_servers;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::output::progress::Progress;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::settings::shared_options::Person;

const ENCODED_IN_PATH: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b'.')
    .remove(b'-')
    .remove(b'_');

pub(super) struct FileExport {
    source: FileSource,
    folder: PathBuf,
    /// The number of files that could not be fetched.
    lacking: usize,
}

pub(super) enum FileSource {
    /// The token tells of a signal.
    Servers(FileServers, CancellationToken),
    /// The operator reads a node's disk.
    Disk(FileFolder),
}

impl FileSource {
    pub(super) async fn of_session(
        script: &mut ScriptClient,
        person: &Person,
    ) -> Result<FileSource, ExitError> {
        let servers = find_servers(script, person).await?;
        Ok(FileSource::Servers(servers, script.stop.clone()))
    }

    async fn fetch(&self, link: &FileLink, target: &mut File) -> Result<(), ExitError> {
        let folder = match self {
            FileSource::Servers(servers, stop) => {
                let progress = Progress::new(link.key.file.size, stop);
                return fetch(servers, link, &progress, target).await;
            }
            FileSource::Disk(folder) => folder,
        };
        let mut copy = || match folder.open(&link.key)? {
            Some(mut file) if is_intact(&file, &link.key.file)? => io::copy(&mut file, target),
            _ => Err(io::Error::other("this node has no intact copy")),
        };
        let failed = |why| failure(format!("{}: {why}", link.name));
        copy().map(drop).map_err(failed)
    }

    fn is_interrupted(&self) -> bool {
        matches!(self, FileSource::Servers(_, stop) if stop.is_cancelled())
    }
}

impl FileExport {
    pub(super) fn begin(source: FileSource, folder: &Path) -> Result<FileExport, ExitError> {
        std::fs::create_dir_all(folder).map_err(|error| about(folder, error))?;
        Ok(FileExport {
            source,
            folder: folder.to_owned(),
            lacking: 0,
        })
    }

    /// Saves the files of a message that the folder lacks. One that cannot be fetched is named, and the export goes on.
    pub(super) async fn save(&mut self, message: &Message) -> Result<(), ExitError> {
        let (Some(id), Some(text)) = (FileMessage::parse(message.id.as_str()), &message.text)
        else {
            return Ok(());
        };
        for link in id.attachments(text) {
            let folder = self.folder.join(link.key.to_string());
            let path = folder.join(link.name.as_str());
            if path.exists() {
                continue;
            }
            let failed = |error| about(&path, error);
            let mut draft = NamedTempFile::new_in(&self.folder).map_err(failed)?;
            match self.source.fetch(&link, draft.as_file_mut()).await {
                Ok(()) => {
                    std::fs::create_dir_all(&folder).map_err(failed)?;
                    draft.persist(&path).map_err(|lost| failed(lost.error))?;
                }
                Err(ExitError::Failed(why)) if !self.source.is_interrupted() => {
                    print_notice("chat export", &format!("{}/{why}", link.key));
                    self.lacking += 1;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    pub(super) fn finish(self) -> Result<(), ExitError> {
        match self.lacking {
            0 => Ok(()),
            lacking => Err(failure(format!("files that the export lacks: {lacking}"))),
        }
    }
}

/// Returns the text with plain labels for long names, because Markdown here has no escape for `]`.
pub(super) fn with_plain_labels(text: &str) -> String {
    let plain = |line: &str| match FileLink::of_line(line).filter(|_| line.contains('\\')) {
        Some((link, base)) => format!("[{}]({base}{})", link.name.plain_label(), link.path()),
        None => line.to_owned(),
    };
    Vec::from_iter(text.split('\n').map(plain)).join("\n")
}

/// Lets the links to the message's own files lead into `folder`. They stand on lines of their own, outside of other markup.
pub(super) fn link_into(folder: &Path, message: &Message, blocks: &mut [Block]) {
    let folder = percent_encode(folder.as_os_str().as_bytes(), ENCODED_IN_PATH).to_string();
    let id = FileMessage::parse(message.id.as_str());
    let files = id.zip(message.text.as_ref());
    let files = files.map_or(Vec::new(), |(id, text)| id.attachments(text));
    // The address alone may lack the middle of the name.
    let own = |found: FileLink| files.iter().find(|file| file.key == found.key);
    for block in blocks {
        let Block::Paragraph(parts) = block else {
            continue;
        };
        for part in parts {
            let Inline::Link(link) = part else { continue };
            let own = FileLink::all_in(&link.address).find_map(own);
            if let Some(FileLink { key, name }) = own {
                let folder = folder.trim_end_matches('/');
                link.address = format!("{folder}/{key}/{}", name.encoded());
                link.host = None;
            }
        }
    }
}

fn about(path: &Path, error: std::io::Error) -> ExitError {
    failure(format!("{}: {error}", path.display()))
}
