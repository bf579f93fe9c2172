//! Reads the logs of IRC clients, bouncers and bots. A file's path says which channel it holds.

mod clock;
mod dates;
mod file_name;
mod formatting;
mod former_room;
mod line;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use super::history::Pin;
use chat_protocol::outgoing_text::verbatim;
use chat_protocol::text::act;
use chat_protocol::{MessageId, RoomKey, RoomName, Uid};
use encoding_rs::{Encoding, WINDOWS_1252};
use jiff::civil::Date;
use jiff::tz::TimeZone;

use self::clock::LogClock;
use self::file_name::{LogKind, LogName};
use self::line::{IrcEntry, IrcLine, LineDay, LineTime};
use super::archive::{Archive, ImportedPost};
use super::files::{self, Bundle, BundledFile, ReadError};
use super::ids::{self, Occurrences};
use super::skipped::Skipped;
use crate::options::Import;

pub(super) struct IrcOptions {
    room: Option<RoomName>,
    /// For lines that are not UTF-8.
    encoding: &'static Encoding,
    zone: TimeZone,
}

/// The state while one file is read.
struct LogReader<'a> {
    archive: &'a mut Archive,
    encoding: &'static Encoding,
    path: PathBuf,
    channel_id: Uid,
    /// The channel's id in version 0.2.0; `None` if that could not import the file.
    former_channel_id: Option<Uid>,
    room: RoomKey,
    /// The name of a file that is not named after a channel. If it has the nick of a speaker, it is a private query.
    doubtful_name: Option<String>,
    clock: LogClock,
    /// The day of the lines that do not say it.
    day: Option<Date>,
    /// The day that the file's path says.
    named_day: Option<Date>,
    /// Whether HexChat has written the log in another language, so that its notices cannot be told from `/me`.
    is_translated: bool,
    occurrences: Occurrences,
}

impl IrcOptions {
    pub(super) fn new(args: &Import) -> IrcOptions {
        IrcOptions {
            room: args.room.clone(),
            encoding: args.encoding.unwrap_or(WINDOWS_1252),
            zone: args.zone.clone().unwrap_or_else(TimeZone::system),
        }
    }

    /// Returns the name of the file's room; `None` if the file may be private. `--room` applies to a file that is not
    /// named after a channel only if the command names this file alone, because anything more can include private queries.
    fn room_for(&self, kind: &LogKind, is_named_alone: bool) -> Option<String> {
        let chosen = self.room.as_ref().map(RoomName::to_string);
        match kind {
            LogKind::Channel(name) => chosen.or(Some(name.clone())),
            LogKind::Unknown(_) if is_named_alone => chosen,
            LogKind::Unknown(_) | LogKind::OtherBuffer => None,
        }
    }
}

pub(super) fn read(
    paths: &[PathBuf],
    options: &IrcOptions,
    archive: &mut Archive,
) -> Result<(), ReadError> {
    for path in paths {
        files::for_each_bundle(path, &mut |mut bundle| {
            archive.skip_links(&bundle);
            for file in bundle.files() {
                let is_named_alone = paths == [bundle.path_of(&file.name)];
                read_log(&mut bundle, &file, is_named_alone, options, archive)?;
            }
            Ok(())
        })?;
    }
    Ok(())
}

fn read_log(
    bundle: &mut Bundle,
    file: &BundledFile,
    is_named_alone: bool,
    options: &IrcOptions,
    archive: &mut Archive,
) -> Result<(), ReadError> {
    let path = bundle.path_of(&file.name);
    // In `.`, the channel is in the name of the working folder.
    let name = LogName::of(&std::path::absolute(&path).unwrap_or_else(|_| path.clone()));
    let Some(room) = options.room_for(&name.kind, is_named_alone) else {
        let place = || path.display().to_string();
        archive.skipped.add_at(Skipped::OtherLogs, 1, place);
        return Ok(());
    };
    let former_room = |path: &Path| match options.room {
        Some(_) => Some(room.clone()),
        None => former_room::former_room(path),
    };
    let former_room = bundle.path_on_disk(file).and_then(former_room);
    let mut reader = LogReader {
        room: archive.add_open_room(channel_id(&room), &room),
        archive,
        encoding: options.encoding,
        path,
        channel_id: channel_id(&room),
        former_channel_id: former_room.as_deref().map(channel_id),
        doubtful_name: match name.kind {
            LogKind::Unknown(name) => Some(name),
            LogKind::Channel(_) | LogKind::OtherBuffer => None,
        },
        clock: LogClock::new(options.zone.clone()),
        day: name.day,
        named_day: name.day,
        is_translated: false,
        occurrences: Occurrences::default(),
    };
    let lines = bundle.text(file)?;
    lines.for_each_line(|line, number| reader.add_line(line, number))
}

impl LogReader<'_> {
    fn add_line(&mut self, bytes: &[u8], number: usize) -> Result<(), String> {
        // Old logs mix encodings, because each line has that of its sender.
        let text = match str::from_utf8(bytes) {
            Ok(text) => Cow::Borrowed(text),
            Err(_) => self.encoding.decode_without_bom_handling(bytes).0,
        };
        let replaced = text.matches(char::REPLACEMENT_CHARACTER).count();
        let place = || files::line_of(&self.path, number);
        self.archive
            .skipped
            .add_at(Skipped::Characters, replaced, place);
        let plain = formatting::without_formatting(&text);
        match IrcLine::parse(&plain) {
            IrcLine::Day(day) => self.day = day.or(self.named_day),
            IrcLine::HexChatDay { day, is_translated } => {
                self.day = Some(day);
                self.is_translated = is_translated;
            }
            IrcLine::Closed => {}
            IrcLine::Unknown | IrcLine::Entry(_, IrcEntry::Unknown) => {
                self.skip_line(Skipped::UnknownLines, number);
            }
            IrcLine::Entry(_, IrcEntry::Action { .. }) if self.is_translated => {
                self.archive.skipped.add(Skipped::UnclearActions, 1);
            }
            IrcLine::Entry(time, entry) => {
                self.check_not_private(&entry, &plain)?;
                self.add_entry(&time, &entry, (bytes, &text), number)?;
            }
        }
        Ok(())
    }

    fn skip_line(&mut self, why: Skipped, number: usize) {
        let place = || files::line_of(&self.path, number);
        self.archive.skipped.add_at(why, 1, place);
    }

    fn check_not_private(&self, entry: &IrcEntry<'_>, line: &str) -> Result<(), String> {
        let is_query = |name: &String| match entry {
            IrcEntry::Message { nick, .. } | IrcEntry::Action { nick, .. } => {
                has_word(name, &nick.to_lowercase())
            }
            _ => line.contains("Irssi: Starting query "),
        };
        if self.doubtful_name.as_ref().is_some_and(is_query) {
            Err("belongs to a private query, and everybody could read the room: leave this file out".to_owned())
        } else {
            Ok(())
        }
    }

    fn day_of(&mut self, time: &LineTime<'_>) -> Option<Date> {
        match time.day {
            LineDay::Unsaid => self.day,
            LineDay::Full(day) => Some(day),
            LineDay::WithoutYear { month, day } => {
                self.day = Some(dates::date_after(self.day?, month, day)?);
                self.day
            }
        }
    }

    /// `line` is the whole line: as it is on disk, and decoded.
    fn add_entry(
        &mut self,
        time: &LineTime<'_>,
        entry: &IrcEntry<'_>,
        (bytes, line): (&[u8], &str),
        number: usize,
    ) -> Result<(), String> {
        let day = self.day_of(time);
        let ts = day.and_then(|day| self.clock.next_ts(day.to_datetime(time.time), time.offset));
        let (nick, markdown) = match *entry {
            IrcEntry::Message { nick, text } => (nick, verbatim(text)),
            IrcEntry::Action { nick, text } => (nick, action_markdown(nick, text)),
            IrcEntry::Topic(topic) if ts.is_some() => {
                self.archive.set_topic(&self.room, topic, ts);
                return Ok(());
            }
            IrcEntry::Topic(_) | IrcEntry::Notice | IrcEntry::Unknown => {
                self.archive.skipped.add(Skipped::Notices, 1);
                return Ok(());
            }
        };
        let (Some(day), Some(ts)) = (day, ts) else {
            self.skip_line(Skipped::UndatedMessages, number);
            return Ok(());
        };
        // The nonce depends on the line as it is on disk, so that another `--zone` or `--encoding` does not repeat it.
        let day = day.to_string();
        let hash = blake3::hash(bytes).to_hex();
        let occurrence = self.occurrences.count(&[&day, hash.as_str()])?;
        let nonce_in = |channel: &Uid| {
            ids::numbered_nonce(&[channel.as_str(), &day, hash.as_str()], occurrence)
        };
        let author = self.archive.add_person(nick_id(nick), nick);
        let former_author = former_author(line).unwrap_or_else(|| author.clone());
        let former_channel = self.former_channel_id.as_ref();
        let former_id = former_channel
            .filter(|former| **former != self.channel_id || former_author != author)
            .map(|former| MessageId::new(&former_author, &nonce_in(former)));
        let post = ImportedPost {
            room: self.room.clone(),
            author,
            nonce: nonce_in(&self.channel_id),
            former_id,
            pin: Pin::Unknown,
            is_broadcast: false,
            ts,
            markdown,
            reply_to: None,
            edited: None,
            reactions: Vec::new(),
        };
        self.archive.add_post(post).map(drop)
    }
}

/// Returns whether `word` is in `text` without a letter or digit beside it.
fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        let before = &text[..at];
        let after = &text[at + word.len()..];
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric)
    })
}

fn channel_id(room: &str) -> Uid {
    ids::uid(&["irc", "channel", room])
}

fn nick_id(nick: &str) -> Uid {
    ids::uid(&["irc", "nick", &nick.to_lowercase()])
}

/// Returns the author that version 0.2.0 found in a line with irssi's codes. It left a letter of them in the nick.
fn former_author(line: &str) -> Option<Uid> {
    if !line.contains(formatting::SPECIAL) {
        return None;
    }
    match IrcLine::parse(&formatting::without_codes(line, false)) {
        IrcLine::Entry(_, IrcEntry::Message { nick, .. } | IrcEntry::Action { nick, .. }) => {
            Some(nick_id(nick))
        }
        _ => None,
    }
}

/// Returns italics, as `/me` does. A text that Markdown would change is shown as IRC shows it instead.
fn action_markdown(nick: &str, text: &str) -> String {
    let text = text.trim();
    if !text.is_empty() && verbatim(text) == text {
        act(text)
    } else {
        verbatim(&format!("* {nick} {text}"))
    }
}
