//! Parses the words after `ssh HOST`. No shell and no parser of the programs' options sees them, so quotes and `$` are
//! ordinary characters.

use chat_protocol::RoomRef;
use chat_protocol::bridge::ssh_session::Task;
use chat_protocol::text::clean;

pub(super) const HELP: &str = "\
ssh HOST                 open the chat; needs a terminal
ssh HOST send [--markdown] [--plain] ROOM [TEXT]
                         send TEXT, or else standard input
ssh HOST tail [-n COUNT] [-f] [--json] ROOM
                         print the newest messages; -f keeps printing new ones
ssh HOST help            print this

ROOM is a name such as ops, '&leads' for a private room, or @name for a person.
--markdown: standard input is Markdown. --plain: TEXT is not Markdown.
Options can come before or after ROOM and TEXT. Everything after -- is TEXT.
send and tail need a key that the chat knows: run `ssh HOST` once, and sign in.
";

/// Maximum length of a command. The child gets it in one environment variable.
const COMMAND_BYTES_MAX: usize = 16 * 1024;

/// How many messages `tail` prints without `-n`, as `chat tail` does.
const TAIL_LINES: usize = 50;

/// An error repeats this many characters of a wrong word.
const QUOTED_CHARS_MAX: usize = 40;

#[derive(Debug, PartialEq)]
pub(super) enum Command {
    Help,
    Run(Task),
}

/// The part of the command that has not been read yet.
struct Words<'a>(&'a str);

/// # Errors
/// One line that says what is wrong.
pub(super) fn parse(command: &[u8], has_terminal: bool) -> Result<Command, String> {
    if command.len() > COMMAND_BYTES_MAX {
        return Err(format!(
            "a command can have {COMMAND_BYTES_MAX} bytes at most; give a long text on standard input"
        ));
    }
    let mut words = Words(str::from_utf8(command).map_err(|_| "the command is not UTF-8")?);
    let task = match words.next() {
        None if has_terminal => Task::Terminal,
        None => return Err("the chat needs a terminal: try ssh -t".to_owned()),
        Some("help" | "--help" | "-h") => return Ok(Command::Help),
        Some("send" | "tail") if words.asks_for_help() => return Ok(Command::Help),
        Some("send") => send(words)?,
        Some("tail") => tail(words)?,
        Some(other) => return Err(format!("there is no command {}", quoted(other))),
    };
    // A terminal would cut long lines, and does not pass on the end of the input.
    if has_terminal && matches!(task, Task::Send { text: None, .. }) {
        return Err("send reads standard input only without a terminal: try ssh -T".to_owned());
    }
    Ok(Command::Run(task))
}

/// Between words of the text, an option is text. So is an unknown option beside other words.
fn send(mut words: Words<'_>) -> Result<Task, String> {
    let mut markdown = false;
    let mut plain = false;
    let mut take_option = |word: &str| {
        markdown |= word == "--markdown";
        plain |= word == "--plain";
        matches!(word, "--markdown" | "--plain")
    };
    let mut named = None;
    let mut has_options = true;
    let mut text = loop {
        let rest = words.0.trim_start();
        match words.next() {
            Some("--") if has_options => has_options = false,
            Some(word) if has_options && take_option(word) => {}
            Some(word) if named.is_none() => named = Some((room(word)?, !word.contains('#'))),
            Some(_) | None => break rest,
        }
    };
    while has_options
        && let Some((start, last)) = text.trim_end().rsplit_once(char::is_whitespace)
        && take_option(last)
    {
        text = start.trim_end();
    }
    let is_name = |name: &str| {
        name.starts_with(|first: char| first.is_ascii_alphabetic())
            && !name.contains(char::is_whitespace)
    };
    if has_options && text.trim_end().strip_prefix("--").is_some_and(is_name) {
        return Err(format!("there is no option {}", quoted(text.trim_end())));
    }
    let (room, is_bare_name) = named.ok_or("send needs a room")?;
    Ok(Task::Send {
        room,
        is_bare_name,
        text: (!matches!(text.trim_end(), "" | "-")).then(|| text.to_owned()),
        markdown,
        plain,
    })
}

fn tail(mut words: Words<'_>) -> Result<Task, String> {
    let mut named = None;
    let mut lines = TAIL_LINES;
    let mut follow = false;
    let mut json = false;
    let count = |word: Option<&str>| {
        word.and_then(|word| word.parse().ok())
            .ok_or("-n needs a number")
    };
    while let Some(word) = words.next() {
        match word {
            "-f" | "--follow" => follow = true,
            "--json" => json = true,
            "-n" | "--lines" => lines = count(words.next())?,
            "-fn" => {
                follow = true;
                lines = count(words.next())?;
            }
            "--" => {}
            _ if word.starts_with("--lines=") => lines = count(word.strip_prefix("--lines="))?,
            _ if word.starts_with("-n") => lines = count(word.strip_prefix("-n"))?,
            _ => {
                if named.replace(room(word)?).is_some() {
                    return Err("tail reads one room".to_owned());
                }
            }
        }
    }
    Ok(Task::Tail {
        room: named.ok_or("tail needs a room")?,
        lines,
        follow,
        json,
    })
}

/// People who expect a shell on the server quote a room twice, so quotes around it do not count.
fn room(word: &str) -> Result<RoomRef, String> {
    if word.starts_with('-') {
        return Err(format!("there is no option {}", quoted(word)));
    }
    let name = word.trim_matches(['\'', '"']);
    RoomRef::parse(name.strip_prefix('#').unwrap_or(name))
        .map_err(|refusal| clean(&refusal.message, false))
}

fn quoted(word: &str) -> String {
    let start: String = word.chars().take(QUOTED_CHARS_MAX).collect();
    format!("{start:?}")
}

impl Words<'_> {
    /// Returns whether the words are `--help` or `-h`, and at most a room beside options.
    fn asks_for_help(&self) -> bool {
        let words = || Words(self.0);
        words().any(|word| matches!(word, "--help" | "-h"))
            && words().all(|word| word != "--")
            && words().filter(|word| !word.starts_with('-')).count() <= 1
    }
}

impl<'a> Iterator for Words<'a> {
    type Item = &'a str;

    fn next(&mut self) -> Option<&'a str> {
        let text = self.0.trim_start();
        let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        self.0 = rest;
        Some(word).filter(|word| !word.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn task(command: &str) -> Task {
        match parse(command.as_bytes(), false) {
            Ok(Command::Run(task)) => task,
            other => panic!("{command}: {other:?}"),
        }
    }

    #[test]
    fn the_text_of_send_is_the_rest_of_the_line_as_it_is() {
        let send = |text: Option<&str>, plain| Task::Send {
            is_bare_name: true,
            room: RoomRef::parse("ops").unwrap(),
            text: text.map(str::to_owned),
            markdown: false,
            plain,
        };
        let text = "--force  'a' --plain $(id)\nb";
        assert_eq!(task(&format!("send ops {text}")), send(Some(text), false));
        assert_eq!(task("send --plain ops -"), send(None, true));
        assert!(matches!(
            task("send #ops -"),
            Task::Send {
                is_bare_name: false,
                ..
            }
        ));
        assert_eq!(task(" send 'ops' "), send(None, false));
        for text in ["-5", "---", "try -h", "a --"] {
            assert_eq!(task(&format!("send ops {text}")), send(Some(text), false));
        }
        for text in ["--plain", "--help", "use --plain"] {
            let expected = send(Some(text), false);
            assert_eq!(task(&format!("send ops -- {text}")), expected);
        }
    }

    #[test]
    fn send_takes_its_options_in_any_order() {
        for command in ["send ops --markdown", "send ops - --markdown"] {
            assert_eq!(task(command), task("send --markdown ops"));
        }
        for command in ["send ops --plain a  b", "send ops a  b --plain "] {
            assert_eq!(task(command), task("send --plain ops a  b"));
        }
        for command in ["send ops --help", "tail -h ops", "tail ops -f --help"] {
            assert_eq!(parse(command.as_bytes(), false), Ok(Command::Help));
        }
    }

    #[test]
    fn tail_takes_its_options_in_any_order() {
        let expected = Task::Tail {
            room: RoomRef::parse("&leads").unwrap(),
            lines: 7,
            follow: true,
            json: false,
        };
        assert_eq!(task("tail -n 7 -f &leads"), expected);
        assert_eq!(task("tail &leads --follow -n7"), expected);
        assert_eq!(task("tail --lines=7 &leads -f"), expected);
        assert_eq!(task("tail &leads -fn 7"), expected);
    }

    #[test]
    fn a_wrong_command_gets_a_reason() {
        let longest = format!("send ops {}", "x".repeat(COMMAND_BYTES_MAX - 9));
        assert!(parse(longest.as_bytes(), false).is_ok());
        for (command, has_terminal, reason) in [
            (&b""[..], false, "needs a terminal"),
            (b"sh\x1b[2J -c id", true, r#"no command "sh\u{1b}[2J""#),
            (b"send", false, "needs a room"),
            (b"send ops", true, "ssh -T"),
            (
                b"send --token-file x ops",
                false,
                "no option \"--token-file\"",
            ),
            (b"send ops --markdwon", false, "no option \"--markdwon\""),
            (b"send ops \xff", false, "not UTF-8"),
            (b"tail -n many ops", false, "needs a number"),
            (b"tail ops dev", false, "one room"),
            (format!("{longest}x").as_bytes(), false, "standard input"),
        ] {
            let error = parse(command, has_terminal).unwrap_err();
            assert!(error.contains(reason), "{error}");
        }
    }
}
