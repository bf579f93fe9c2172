//! Reads the logs of irssi and WeeChat. A file's name says which channel it holds.

mod clock;
mod file_name;
mod line;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::io::Read;
use std::path::Path;

use encoding_rs::{Encoding, WINDOWS_1252};
use flate2::read::MultiGzDecoder;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

use self::clock::LogClock;
use self::file_name::LogKind;
use self::line::{IrcEntry, IrcLine};
use super::archive::{Archive, ImportedPost};
use super::files::{self, ReadError};
use super::history::Skipped;
use super::ids::{self, Occurrences};
use crate::cli::args::Import;
use crate::protocol::outgoing_text::verbatim;
use crate::protocol::text::act;
use crate::protocol::{RoomKey, RoomName, Uid};

pub(super) struct IrcOptions {
    room: Option<RoomName>,
    /// For lines that are not UTF-8.
    encoding: &'static Encoding,
    zone: TimeZone,
    /// Whether the command names one file and nothing else. Only then does `--room` apply to a file that is not named
    /// after a channel, because a folder or a wildcard can include private queries.
    is_single_file: bool,
}

/// The state while one file is read.
struct LogReader<'a> {
    archive: &'a mut Archive,
    encoding: &'static Encoding,
    channel_id: Uid,
    room: RoomKey,
    clock: LogClock,
    /// The day of irssi's lines, which have only a time.
    day: Option<Date>,
    occurrences: Occurrences,
    known_lines: usize,
    unknown_lines: usize,
}

impl IrcOptions {
    pub(super) fn new(args: &Import) -> IrcOptions {
        IrcOptions {
            room: args.room.clone(),
            encoding: args.encoding.unwrap_or(WINDOWS_1252),
            zone: args.zone.clone().unwrap_or_else(TimeZone::system),
            is_single_file: matches!(args.files.as_slice(), [path] if !path.is_dir()),
        }
    }

    /// Returns the name of the file's room; `None` if the file may be private.
    fn room_for(&self, file: &Path) -> Option<String> {
        let chosen = self.room.as_ref().map(RoomName::to_string);
        match LogKind::of(file) {
            LogKind::Channel(name) => chosen.or(Some(name)),
            LogKind::Unknown if self.is_single_file => chosen,
            LogKind::Unknown | LogKind::OtherBuffer => None,
        }
    }
}

pub(super) fn read(
    path: &Path,
    options: &IrcOptions,
    archive: &mut Archive,
) -> Result<(), ReadError> {
    let metadata = path
        .metadata()
        .map_err(|error| ReadError::new(path, error))?;
    let logs = match metadata.is_dir() {
        true => files::files_below(path)?,
        false => vec![path.to_owned()],
    };
    for log in &logs {
        match options.room_for(log) {
            Some(room) => read_log(log, &room, options, archive)?,
            None => archive.skip(Skipped::OtherLogs, 1),
        }
    }
    Ok(())
}

fn read_log(
    path: &Path,
    room: &str,
    options: &IrcOptions,
    archive: &mut Archive,
) -> Result<(), ReadError> {
    let channel_id = ids::uid(&["irc", "channel", room]);
    let mut reader = LogReader {
        room: archive.add_open_room(channel_id.clone(), room),
        archive,
        encoding: options.encoding,
        channel_id,
        clock: LogClock::new(options.zone.clone()),
        day: None,
        occurrences: Occurrences::default(),
        known_lines: 0,
        unknown_lines: 0,
    };
    files::for_each_line(open_log(path)?, path, |line| reader.add_line(line))?;
    if reader.known_lines == 0 && reader.unknown_lines > 0 {
        let problem = "has no line in the default format of irssi or WeeChat: leave this file out";
        return Err(ReadError::new(path, problem));
    }
    reader
        .archive
        .skip(Skipped::UnknownLines, reader.unknown_lines);
    Ok(())
}

fn open_log(path: &Path) -> Result<Box<dyn Read>, ReadError> {
    let file = files::open(path)?;
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("gz") => Ok(Box::new(MultiGzDecoder::new(file))),
        Some("bz2" | "xz" | "zst") => Err(ReadError::new(
            path,
            "is not compressed with gzip: unpack it first",
        )),
        Some(_) | None => Ok(Box::new(file)),
    }
}

impl LogReader<'_> {
    fn add_line(&mut self, bytes: &[u8]) -> Result<(), String> {
        // Old logs mix encodings, because each line has that of its sender.
        let text = match str::from_utf8(bytes) {
            Ok(text) => Cow::Borrowed(text),
            Err(_) => self.encoding.decode_without_bom_handling(bytes).0,
        };
        match IrcLine::parse(&line::without_formatting(&text))? {
            IrcLine::Unknown => {
                self.unknown_lines += 1;
                return Ok(());
            }
            IrcLine::Day(day) => self.day = Some(day),
            IrcLine::Closed => {}
            IrcLine::Entry { day, time, entry } => match (day.or(self.day), &entry) {
                (Some(day), _) => self.add_entry(day.to_datetime(time), entry, bytes),
                (None, IrcEntry::Topic(_) | IrcEntry::Notice) => {
                    self.archive.skip(Skipped::Notices, 1)
                }
                (None, _) => self.archive.skip(Skipped::UndatedMessages, 1),
            },
        }
        self.known_lines += 1;
        Ok(())
    }

    fn add_entry(&mut self, time: DateTime, entry: IrcEntry<'_>, bytes: &[u8]) {
        let Some(ts) = self.clock.next_ts(time) else {
            return self.archive.skip(Skipped::UndatedMessages, 1);
        };
        let (nick, markdown) = match entry {
            IrcEntry::Message { nick, text } => (nick, verbatim(text)),
            IrcEntry::Action { nick, text } => (nick, action_markdown(nick, text)),
            IrcEntry::Topic(topic) => return self.archive.set_topic(&self.room, topic, Some(ts)),
            IrcEntry::Notice => return self.archive.skip(Skipped::Notices, 1),
        };
        // The nonce depends on the line as it is on disk, so that another `--zone` or `--encoding` does not repeat it.
        let (day, line) = (time.date().to_string(), blake3::hash(bytes).to_hex());
        let person = ids::uid(&["irc", "nick", &nick.to_lowercase()]);
        let author = self.archive.add_person(person, nick);
        self.archive.add_post(ImportedPost {
            room: self.room.clone(),
            author,
            nonce: self
                .occurrences
                .next_nonce(&[self.channel_id.as_str(), &day, line.as_str()]),
            ts,
            markdown,
            reply_to: None,
            edited: None,
            reactions: Vec::new(),
        });
    }
}

/// Returns italics, as `/me` does. A text that Markdown would change is shown as IRC shows it instead.
fn action_markdown(nick: &str, text: &str) -> String {
    let text = text.trim();
    match !text.is_empty() && verbatim(text) == text {
        true => act(text),
        false => verbatim(&format!("* {nick} {text}")),
    }
}
