//! Parses one line in the default log format of irssi or WeeChat.

use jiff::civil::{Date, DateTime, Time};

/// The marks of operators and other ranks before a nick. irssi writes a space for people without a rank.
const MODE_PREFIXES: [char; 7] = ['~', '&', '@', '%', '+', '!', ' '];

/// irssi writes months in the language of its machine: here English, German, French, Spanish, Italian and Dutch.
const MONTHS: [&[&str]; 12] = [
    &["jan", "janv", "ene", "gen"],
    &["feb", "févr"],
    &["mar", "mär", "mars", "mrt"],
    &["apr", "avr", "avril", "abr"],
    &["may", "mai", "mag", "mei"],
    &["jun", "juin", "giu"],
    &["jul", "juil", "lug"],
    &["aug", "août", "ago"],
    &["sep", "sept", "set"],
    &["oct", "okt", "ott"],
    &["nov"],
    &["dec", "dez", "déc", "dic"],
];

const COLOUR: char = '\x03';
const HEX_COLOUR: char = '\x04';

/// Bold, reset, monospace, reverse, italics, strikethrough and underline.
const STYLES: [char; 7] = ['\x02', '\x0f', '\x11', '\x16', '\x1d', '\x1e', '\x1f'];

pub(super) enum IrcLine<'a> {
    /// irssi has opened the log, or the day has changed.
    Day(Date),
    Closed,
    /// Only WeeChat's lines have a `day`.
    Entry {
        day: Option<Date>,
        time: Time,
        entry: IrcEntry<'a>,
    },
    Unknown,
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
}

impl<'a> IrcLine<'a> {
    /// # Errors
    /// If a line announces a day that cannot be read, because all later lines would get a wrong date.
    pub(super) fn parse(line: &'a str) -> Result<IrcLine<'a>, String> {
        let announced = line
            .strip_prefix("--- Log opened ")
            .or(line.strip_prefix("--- Day changed "));
        if let Some(date) = announced {
            let problem = || "has an unknown date: write it like \"Tue Jan 05 2021\"".to_owned();
            return irssi_date(date).map(IrcLine::Day).ok_or_else(problem);
        }
        if line.starts_with("--- Log closed ") {
            return Ok(IrcLine::Closed);
        }
        Ok(weechat_line(line)
            .or_else(|| irssi_line(line))
            .unwrap_or(IrcLine::Unknown))
    }
}

/// Removes IRC's codes for colours and styles.
pub(super) fn without_formatting(line: &str) -> String {
    let mut plain = String::with_capacity(line.len());
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match c {
            COLOUR => chars = after_colours(chars.as_str(), 2, 10).chars(),
            HEX_COLOUR => chars = after_colours(chars.as_str(), 6, 16).chars(),
            c if STYLES.contains(&c) => {}
            c => plain.push(c),
        }
    }
    plain
}

/// Skips the number of a foreground colour, and that of a background colour after a comma.
fn after_colours(text: &str, digits_max: usize, radix: u32) -> &str {
    let digits = |text: &str| {
        text.chars()
            .take(digits_max)
            .take_while(|c| c.is_digit(radix))
            .count()
    };
    let (foreground, rest) = text.split_at(digits(text));
    match rest.strip_prefix(',') {
        Some(background) if !foreground.is_empty() && digits(background) > 0 => {
            &background[digits(background)..]
        }
        Some(_) | None => rest,
    }
}

/// Parses `Tue Jan 05 2021`, with or without a time before the year.
fn irssi_date(text: &str) -> Option<Date> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let [_, month, day, .., year] = words.as_slice() else {
        return None;
    };
    let name = month.trim_end_matches('.').to_lowercase();
    let (month, _) = (1..)
        .zip(MONTHS)
        .find(|(_, names)| names.contains(&name.as_str()))?;
    Date::new(year.parse().ok()?, month, day.parse().ok()?).ok()
}

/// Parses `10:02 <@kim> hello`, in which the time may have seconds.
fn irssi_line(line: &str) -> Option<IrcLine<'_>> {
    let (time, rest) = line
        .split_once(' ')
        .filter(|(time, _)| time.find(':') == Some(2))?;
    Some(IrcLine::Entry {
        day: None,
        time: time.parse().ok()?,
        entry: irssi_entry(rest.trim_start()).unwrap_or(IrcEntry::Notice),
    })
}

fn irssi_entry(entry: &str) -> Option<IrcEntry<'_>> {
    if let Some(message) = entry.strip_prefix('<') {
        let (sender, text) = message.split_once('>')?;
        let text = text.strip_prefix(' ').unwrap_or(text);
        return Some(IrcEntry::Message {
            nick: nick(sender)?,
            text,
        });
    }
    if let Some(text) = entry.strip_prefix("* ") {
        return action(text);
    }
    let (_nick, change) = entry.strip_prefix("-!- ")?.split_once(' ')?;
    let (_channel, topic) = change
        .strip_prefix("changed the topic of ")?
        .split_once(" to: ")?;
    Some(IrcEntry::Topic(topic))
}

/// Parses a date with a time, a prefix and a text, which tabs separate.
fn weechat_line(line: &str) -> Option<IrcLine<'_>> {
    let (time, rest) = line.split_once('\t')?;
    let time: DateTime = time.parse().ok()?;
    let (prefix, text) = rest.split_once('\t').unwrap_or(("", rest));
    let entry = match prefix.trim() {
        "*" => action(text),
        "--" => weechat_topic(text),
        sender => nick(sender).map(|nick| IrcEntry::Message { nick, text }),
    };
    Some(IrcLine::Entry {
        day: Some(time.date()),
        time: time.time(),
        entry: entry.unwrap_or(IrcEntry::Notice),
    })
}

/// Parses `kim has changed topic for #ops from "old" to "new"`, in which the old topic may be missing.
fn weechat_topic(text: &str) -> Option<IrcEntry<'_>> {
    let (_nick, change) = text.split_once(' ')?;
    let (_channel, topics) = change
        .strip_prefix("has changed topic for ")?
        .split_once(' ')?;
    let new = topics
        .strip_prefix("to \"")
        .or_else(|| Some(topics.split_once("\" to \"")?.1))?;
    Some(IrcEntry::Topic(new.strip_suffix('"')?))
}

fn action(text: &str) -> Option<IrcEntry<'_>> {
    let (sender, text) = text.split_once(' ').unwrap_or((text, ""));
    Some(IrcEntry::Action {
        nick: nick(sender)?,
        text,
    })
}

/// Returns the nick without its mode prefix. Returns `None` for arrows such as `-->`, and for `kim:@#ops`, which marks
/// a message to the operators only.
fn nick(sender: &str) -> Option<&str> {
    let nick = sender.trim_start_matches(MODE_PREFIXES);
    let is_nick = nick.starts_with(|c: char| c.is_alphanumeric() || "[]\\`_^{|}".contains(c));
    (is_nick && !nick.contains([':', ' '])).then_some(nick)
}
