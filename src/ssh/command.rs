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
            "a command has {COMMAND_BYTES_MAX} bytes at most; give a long text on standard input"
        ));
    }
    let mut words = Words(str::from_utf8(command).map_err(|_| "the command is not UTF-8")?);
    let task = match words.next() {
        None if has_terminal => Task::Terminal,
        None => return Err("the chat needs a terminal: try ssh -t".to_owned()),
        Some("help" | "--help" | "-h") => return Ok(Command::Help),
        Some("send" | "tail") if matches!(words.0.trim(), "--help" | "-h") => {
            return Ok(Command::Help);
        }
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

fn send(mut words: Words<'_>) -> Result<Task, String> {
    let (mut markdown, mut plain) = (false, false);
    let room = loop {
        match words.next().ok_or("send needs a room")? {
            "--markdown" => markdown = true,
            "--plain" => plain = true,
            word => break room(word)?,
        }
    };
    let text = Some(words.0.trim_start()).filter(|text| !matches!(*text, "" | "-"));
    Ok(Task::Send {
        room,
        text: text.map(str::to_owned),
        markdown,
        plain,
    })
}

fn tail(mut words: Words<'_>) -> Result<Task, String> {
    let (mut named, mut lines, mut follow, mut json) = (None, TAIL_LINES, false, false);
    let count = |word: Option<&str>| {
        word.and_then(|word| word.parse().ok())
            .ok_or("-n needs a number")
    };
    while let Some(word) = words.next() {
        match word {
            "-f" | "--follow" => follow = true,
            "--json" => json = true,
            "-n" | "--lines" => lines = count(words.next())?,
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
            room: RoomRef::parse("ops").unwrap(),
            text: text.map(str::to_owned),
            markdown: false,
            plain,
        };
        let text = "--plain  'a' $(id)\nb";
        assert_eq!(task(&format!("send ops {text}")), send(Some(text), false));
        assert_eq!(task("send --plain #ops -"), send(None, true));
        assert_eq!(task(" send 'ops' "), send(None, false));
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
