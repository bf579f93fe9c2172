//! `chat export --all`: writes the whole chat as a ZIP file in the layout of Slack's exports, which other chats read.
//!
//! `directory` has the people and rooms, and `message` gives a message Slack's form. Fields that begin with `chat_` keep
//! what that form would lose, and `slack::own_fields` reads them back. Memory holds one page of messages at a time.

mod directory;
mod message;

use std::fs::File;
use std::io::{self, BufWriter, IsTerminal, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use chat_node::store::file_folder::{FileFolder, is_intact};
use chat_protocol::Ts;
use chat_protocol::control::{ExportedRoom, request};
use chat_protocol::files::FileLink;
use jiff::tz::TimeZone;
use serde_json::Value;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use self::directory::Directory;
use crate::host::{Host, ImportError, Node, failure};
use crate::upload::ProgressLine;

/// Without a terminal, the progress is printed this often.
const NOTICE_EVERY: Duration = Duration::from_secs(10);

struct Export<'a> {
    zip: ZipWriter<BufWriter<&'a File>>,
    directory: Directory,
    folder: FileFolder,
    /// The name of the open entry of messages, and their files. A ZIP file is written one entry at a time.
    day: Option<(String, Vec<FileLink>)>,
    /// The members were read at this time, and so may not be those of later messages.
    began: Ts,
    later_messages: usize,
    messages: usize,
    files: usize,
    missing_files: Vec<String>,
    noticed_at: Instant,
}

/// `data` is the node's data folder. The file appears under its name only when it is complete.
pub async fn run(path: &Path, data: &Path, host: &impl Host) -> Result<(), ImportError> {
    if path.symlink_metadata().is_ok() {
        return Err(failure(format!(
            "{} exists already: choose another name, or delete it",
            path.display()
        )));
    }
    // A temporary file has the mode 0600.
    let file = tempfile::Builder::new()
        .prefix("chat-export-")
        .suffix(".part")
        .tempfile_in(path.parent().unwrap_or(Path::new(".")))
        .map_err(unwritable)?;
    let mut team = host
        .connect()
        .await?
        .control(request::BeginExport {})
        .await?;
    team.rooms.sort_by_key(|room| room.kind);
    let mut export = Export {
        zip: ZipWriter::new(BufWriter::new(file.as_file())),
        directory: Directory::new(team.people, &team.rooms),
        folder: FileFolder::in_data(data),
        day: None,
        began: team.time,
        later_messages: 0,
        messages: 0,
        files: 0,
        missing_files: Vec::new(),
        noticed_at: Instant::now(),
    };
    for (number, room) in (1..).zip(&team.rooms) {
        export
            .add_room(
                room,
                &format!("room {number} of {}", team.rooms.len()),
                host,
            )
            .await?;
    }
    let summary = format!(
        "Wrote {} (people: {}, rooms and conversations: {}, messages: {}, files: {}).\n\
         It has everybody's private messages, so keep it safe. The audit log shows this export.\n",
        path.display(),
        export.directory.people_count(),
        team.rooms.len(),
        export.messages,
        export.files
    );
    if export.later_messages > 0 {
        host.notice(&format!(
            "messages that are dated after the start of the export were left out: {}",
            export.later_messages
        ));
    }
    let missing = std::mem::take(&mut export.missing_files);
    export.finish(&team.rooms).map_err(unwritable)?;
    file.persist_noclobber(path)
        .map_err(|failure| unwritable(failure.error))?;
    host.print(&summary)?;
    for name in &missing {
        host.notice(&format!("this node has no intact copy of {name}"));
    }
    match missing.len() {
        0 => Ok(()),
        count => Err(failure(format!(
            "the export lacks files ({count}): repeat it on a node that keeps all files"
        ))),
    }
}

impl Export<'_> {
    async fn add_room(
        &mut self,
        room: &ExportedRoom,
        place: &str,
        host: &impl Host,
    ) -> Result<(), ImportError> {
        let mut next = Some(Ts(0));
        let progress = ProgressLine;
        while let Some(after) = next {
            let line = format!("exporting {place}; messages so far: {}", self.messages);
            progress.show(&line);
            if self.noticed_at.elapsed() > NOTICE_EVERY && !io::stderr().is_terminal() {
                self.noticed_at = Instant::now();
                host.notice(&line);
            }
            // The node would close a connection while a day's files are copied.
            let request = request::ExportMessages {
                rooms: room.stored.clone(),
                after,
            };
            let page = host.connect().await?.control(request).await?;
            self.directory.add_people(page.people);
            for mut message in page.messages {
                message.replies.retain(|reply| reply.ts <= self.began);
                if message.own.ts > self.began {
                    self.later_messages += 1;
                    continue;
                }
                let name = format!(
                    "{}/{}.json",
                    self.directory.folder(room),
                    message.own.ts.format(&TimeZone::UTC, "%Y-%m-%d")
                );
                let (json, files) = message::convert(&message, room, &self.directory);
                self.add_message(name, &json, files).map_err(unwritable)?;
            }
            next = page.next;
        }
        self.end_day().map_err(unwritable)
    }

    fn add_message(&mut self, name: String, json: &Value, files: Vec<FileLink>) -> io::Result<()> {
        let separator = match &mut self.day {
            Some((open, waiting)) if *open == name => {
                waiting.extend(files);
                ','
            }
            _ => {
                self.end_day()?;
                self.zip.start_file(&name, options())?;
                self.day = Some((name, files));
                '['
            }
        };
        self.messages += 1;
        self.zip
            .write_all(format!("{separator}\n{json}").as_bytes())
    }

    fn end_day(&mut self) -> io::Result<()> {
        let Some((_, files)) = self.day.take() else {
            return Ok(());
        };
        self.zip.write_all(b"\n]\n")?;
        for link in files {
            let path = message::file_path(&link);
            match self.folder.open(&link.key) {
                Ok(Some(mut file)) if is_intact(&file, &link.key.file).unwrap_or(false) => {
                    let is_large = link.key.file.size >= u64::from(u32::MAX);
                    self.zip.start_file(
                        path,
                        options()
                            .compression_method(CompressionMethod::Stored)
                            .large_file(is_large),
                    )?;
                    io::copy(&mut file, &mut self.zip)?;
                    self.files += 1;
                }
                _ => self.missing_files.push(path),
            }
        }
        Ok(())
    }

    fn finish(mut self, rooms: &[ExportedRoom]) -> io::Result<()> {
        write_list(
            &mut self.zip,
            "users.json",
            self.directory.users(self.began),
        )?;
        write_list(
            &mut self.zip,
            directory::INTEGRATION_LOGS,
            std::iter::empty(),
        )?;
        for (name, kind) in directory::LISTINGS {
            let listed = rooms.iter().filter(|room| room.kind == kind);
            write_list(
                &mut self.zip,
                name,
                listed.map(|room| self.directory.listing(room)),
            )?;
        }
        self.zip
            .finish()?
            .into_inner()
            .map_err(io::IntoInnerError::into_error)?
            .sync_all()
    }
}

fn write_list(
    zip: &mut ZipWriter<BufWriter<&File>>,
    name: &str,
    entries: impl Iterator<Item = Value>,
) -> io::Result<()> {
    zip.start_file(name, options())?;
    zip.write_all(b"[")?;
    for (at, entry) in entries.enumerate() {
        zip.write_all(format!("{}\n{entry}", if at == 0 { "" } else { "," }).as_bytes())?;
    }
    zip.write_all(b"\n]\n")
}

fn options() -> SimpleFileOptions {
    SimpleFileOptions::default().unix_permissions(0o600)
}

fn unwritable(error: io::Error) -> ImportError {
    failure(format!("the export cannot be written: {error}"))
}
