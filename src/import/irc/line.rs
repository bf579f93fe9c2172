//! Parses one line of a log. The programs differ in little more than the time at its start:
//!
//! ```text
//! 10:02 <@kim> hello                          irssi
//! 2021-01-05 10:02:03⇥@kim⇥hello              WeeChat
//! [10:02:03] <kim> hello                      ZNC, soju
//! [2021-01-05T10:02:03.120Z] <@kim> hello     The Lounge
//! 2021-01-05T10:02:03  <kim> hello            Limnoria
//! Jan 05 10:02:03 <kim>⇥hello                 HexChat
//! ```

use jiff::civil::{Date, Time};
use jiff::tz::Offset;

use super::dates;

/// The marks of operators and other ranks before a nick. irssi writes a space for people without a rank.
const MODE_PREFIXES: [char; 7] = ['~', '&', '@', '%', '+', '!', ' '];

/// The prefixes that the programs write before joins, topics and the like.
const NOTICE_MARKS: [&str; 8] = ["-!-", "***", "===", "-->", "<--", "---", "--", "=!="];

/// HexChat writes notices like `/me`. These are the first words of those that do not begin with a nick.
const HEXCHAT_OPENINGS: &str = "Already Authenticating Cannot Capabilities Channel Connected. Connecting Connection \
    DCC Disconnected Found Looking Nickname No Now Offering Ping Received Stopped The Topic Unknown Users You";

/// The words after the nick in HexChat's other notices, between `|`.
const HEXCHAT_NOTICES: &str = "has quit (|has kicked |has offered '|has been invited to |has requested to resume |\
    is now known as |is already in use|gives channel |gives voice to |removes channel |removes voice from |\
    removes ban on |removes quiet on |removes exempt on |removes invite exempt on |removes user limit|sets mode|\
    sets channel |sets ban on |sets quiet on |sets exempt on |sets invite exempt on |added to notify list|\
    deleted from notify list|:";

pub(super) enum IrcLine<'a> {
    /// irssi has opened the log, or the day has changed. `None` if the date cannot be read.
    Day(Option<Date>),
    /// HexChat has opened or closed the log.
    HexChatDay {
        day: Date,
        is_translated: bool,
    },
    Closed,
    Entry(LineTime<'a>, IrcEntry<'a>),
    Unknown,
}

pub(super) struct LineTime<'a> {
    pub day: LineDay<'a>,
    pub time: Time,
    /// The distance from UTC, if the line says it.
    pub offset: Option<Offset>,
}

pub(super) enum LineDay<'a> {
    Unsaid,
    WithoutYear { month: &'a str, day: i8 },
    Full(Date),
}

pub(super) enum IrcEntry<'a> {
    Message {
        nick: &'a str,
        text: &'a str,
    },
    Action {
        nick: &'a str,
        text: &'a str,
    },
    Topic(&'a str),
    /// A join, a part or the like, or a `NOTICE`, which may be private.
    Notice,
    Unknown,
}

impl<'a> IrcLine<'a> {
    pub(super) fn parse(line: &'a str) -> IrcLine<'a> {
        let announced = line
            .strip_prefix("--- Log opened ")
            .or(line.strip_prefix("--- Day changed "));
        if let Some(date) = announced {
            return IrcLine::Day(dates::full_date(date));
        }
        if line.starts_with("--- Log closed ") {
            return IrcLine::Closed;
        }
        if line.starts_with("***") {
            return hexchat_day(line).unwrap_or(IrcLine::Unknown);
        }
        let Some((time, rest)) = split_time(line) else {
            return IrcLine::Unknown;
        };
        let entry = match rest.strip_prefix('\t') {
            Some(columns) if !columns.starts_with('<') || columns.contains('\t') => {
                weechat_entry(columns)
            }
            Some(_) | None => entry(rest.trim_start()),
        };
        IrcLine::Entry(time, entry)
    }
}

/// Parses `**** BEGIN LOGGING AT Tue Jan  5 10:00:00 2021`. HexChat translates the words, but not the date.
fn hexchat_day(line: &str) -> Option<IrcLine<'_>> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let has_time = |date: &&[&str]| date[3].contains(':');
    let mut dates = words.windows(5).filter(has_time);
    Some(IrcLine::HexChatDay {
        day: dates.find_map(|date| dates::full_date(&date.join(" ")))?,
        is_translated: !line.contains(" LOGGING AT "),
    })
}

/// Splits the time from the start of a line. The rest begins with white space, or is empty.
fn split_time(line: &str) -> Option<(LineTime<'_>, &str)> {
    let inner = line.strip_prefix('[').unwrap_or(line);
    let (date, rest) = inner.split_at_checked(inner.find(':')?.checked_sub(2)?)?;
    let end = rest.find(|c: char| !c.is_ascii_digit() && c != ':' && c != '.');
    let (time, rest) = rest.split_at(end.unwrap_or(rest.len()));
    let end = rest.find([']', ' ', '\t']);
    let (zone, rest) = rest.split_at(end.unwrap_or(rest.len()));
    let time = LineTime {
        day: line_day(date.trim_end_matches([' ', 'T']))?,
        time: time.parse().ok()?,
        offset: match zone {
            "" => None,
            zone => Some(offset(zone)?),
        },
    };
    Some((time, rest.strip_prefix(']').unwrap_or(rest)))
}

fn line_day(date: &str) -> Option<LineDay<'_>> {
    if date.is_empty() {
        return Some(LineDay::Unsaid);
    }
    let Some((month, day)) = date.rsplit_once(' ') else {
        return date.parse().ok().map(LineDay::Full);
    };
    let day = day.parse().ok()?;
    dates::is_month(month).then_some(LineDay::WithoutYear { month, day })
}

/// Parses `Z`, `+01:00` or `-0530`.
fn offset(zone: &str) -> Option<Offset> {
    if zone == "Z" {
        return Some(Offset::UTC);
    }
    let digits = zone.replace(':', "");
    let number: i32 = digits.parse().ok().filter(|_| digits.len() == 5)?;
    Offset::from_seconds(number / 100 * 3600 + number % 100 * 60).ok()
}

fn entry(entry: &str) -> IrcEntry<'_> {
    let (first, rest) = entry.split_once([' ', '\t']).unwrap_or((entry, ""));
    if NOTICE_MARKS.contains(&first) {
        return topic(rest).map_or(IrcEntry::Notice, IrcEntry::Topic);
    }
    if let Some((sender, text)) = entry
        .strip_prefix('<')
        .and_then(|rest| rest.split_once('>'))
    {
        return message(sender, text.strip_prefix([' ', '\t']).unwrap_or(text));
    }
    if entry.starts_with("*\t") {
        return hexchat_entry(rest);
    }
    // `-kim-`, `>kim<`, `*kim*` and `[kim(host)]` begin notices and private messages, and `!server` those of a server.
    match (first.chars().next(), first.chars().next_back()) {
        _ if first == "*" => action(rest),
        (Some('-'), Some('-')) | (Some('*'), Some('*')) | (Some('>' | '!'), _) => IrcEntry::Notice,
        (Some('['), Some(']')) if first.contains('(') => IrcEntry::Notice,
        _ => IrcEntry::Unknown,
    }
}

fn hexchat_entry(text: &str) -> IrcEntry<'_> {
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    let has_host = rest.starts_with('(') && rest.contains('@');
    let is_notice = has_host
        || first.starts_with('[') && first.ends_with(']')
        || HEXCHAT_OPENINGS.split(' ').any(|word| word == first)
        || HEXCHAT_NOTICES
            .split('|')
            .any(|words| rest.starts_with(words));
    match topic(text) {
        Some(topic) => IrcEntry::Topic(topic),
        None if is_notice => IrcEntry::Notice,
        None => action(text),
    }
}

/// Parses a prefix and a text, which a tab separates. People can choose other arrows, and brackets around nicks.
fn weechat_entry(columns: &str) -> IrcEntry<'_> {
    let (prefix, text) = columns.split_once('\t').unwrap_or(("", columns));
    match prefix.trim() {
        "*" => action(text),
        "--" => topic(text).map_or(IrcEntry::Notice, IrcEntry::Topic),
        arrow if !arrow.contains(is_nick_start) => IrcEntry::Notice,
        sender => message(sender.trim_matches(['<', '>', '(', ')']), text),
    }
}

/// Returns the new topic, if the notice says that somebody has changed it.
fn topic(notice: &str) -> Option<&str> {
    let (_nick, change) = notice.split_once(' ')?;
    if let Some(irssi) = change.strip_prefix("changed the topic of ") {
        return Some(irssi.split_once(" to: ")?.1);
    }
    if let Some(weechat) = change.strip_prefix("has changed topic for ") {
        // The old topic may be missing in `#ops from "old" to "new"`.
        let (_channel, topics) = weechat.split_once(' ')?;
        let new = topics
            .strip_prefix("to \"")
            .or_else(|| Some(topics.split_once("\" to \"")?.1))?;
        return new.strip_suffix('"');
    }
    let quoted = change
        .strip_prefix("changes topic to ")
        .or(change.strip_prefix("changed topic to "));
    match quoted {
        Some(quoted) => quoted.strip_prefix(['\'', '"'])?.strip_suffix(['\'', '"']),
        None => change.strip_prefix("has changed the topic to: "),
    }
}

fn message<'a>(sender: &'a str, text: &'a str) -> IrcEntry<'a> {
    match nick(sender) {
        Some(nick) => IrcEntry::Message { nick, text },
        None if sender.contains(':') => IrcEntry::Notice,
        None => IrcEntry::Unknown,
    }
}

fn action(text: &str) -> IrcEntry<'_> {
    let (sender, text) = text.split_once(' ').unwrap_or((text, ""));
    nick(sender).map_or(IrcEntry::Notice, |nick| IrcEntry::Action { nick, text })
}

/// Returns the nick without its mode prefix. Returns `None` for `kim:@#ops`, which marks a message to the operators only.
fn nick(sender: &str) -> Option<&str> {
    let nick = sender.trim_start_matches(MODE_PREFIXES);
    (nick.starts_with(is_nick_start) && !nick.contains([':', ' '])).then_some(nick)
}

fn is_nick_start(c: char) -> bool {
    c.is_alphanumeric() || "[]\\`_^{|}".contains(c)
}
