//! Warnings for a `chat send` that succeeds, but probably does not do what its author has meant. They change neither
//! the message nor the exit code, because scripts rely on both.

use std::io::stdin;
use std::os::fd::AsFd;
use std::os::unix::fs::FileTypeExt;
use std::path::Path;
use std::time::Duration;

use chat_markup::signed_mentions;
use chat_protocol::Text;
use tokio::net::unix::pipe::Receiver;
use tokio::time::timeout;

use super::Send;

/// People put these into a text by mistake, and the message then lacks something.
const OPTIONS: [&str; 6] = [
    "--page",
    "--urgent",
    "--reply-to",
    "--file",
    "--plain",
    "--markdown",
];

pub(super) const UNREAD_INPUT: &str = "standard input is not sent. If it is not meant for the chat, add </dev/null; to attach it, --file - --file-name NAME";

/// The time that a program gets to close a pipe into which it writes nothing, as cron does.
const CLOSING_TIME: Duration = Duration::from_millis(50);

/// For a text from the command line that has an option in it.
pub(crate) fn option_in_text(text: &str) -> Option<String> {
    let looks_like_option = |word: &&str| {
        let name = word.strip_prefix("--");
        name.is_some_and(|name| name.starts_with(|first: char| first.is_ascii_lowercase()))
    };
    let mut words = text.split_whitespace();
    let option = words.next().filter(looks_like_option);
    let option = option.or_else(|| words.find(|word| OPTIONS.contains(word)))?;
    Some(format!(
        "{option} is sent as a part of the text, and has no effect as an option"
    ))
}

/// For an input that begins with a name, which notifies nobody because the input has become a code block.
pub(crate) fn name_in_code_block(input: &str, texts: &[Text]) -> Option<String> {
    let name = input.split_whitespace().next()?;
    let is_silent = signed_mentions(texts.first()?.as_str()).is_empty();
    (name.starts_with('@') && !signed_mentions(name).is_empty() && is_silent).then(|| {
        format!("{name} is not notified, because this text is sent as a code block; write the names in TEXT, and attach a log with --file")
    })
}

/// Returns whether there is standard input that is neither the text nor a file.
pub(super) async fn has_unread_input(args: &Send) -> bool {
    let has_files = !args.file.is_empty() || !args.forward.is_empty();
    let is_text = args.text.as_deref().map_or(!has_files, |text| text == "-");
    let is_file = args.file.iter().any(|path| path == Path::new("-"));
    !is_text && !is_file && may_have_input().await
}

/// Reads nothing, because the input may belong to a loop of the calling script.
async fn may_have_input() -> bool {
    let has_bytes = || rustix::io::ioctl_fionread(stdin()).is_ok_and(|bytes| bytes > 0);
    let Ok(metadata) = std::fs::metadata("/dev/stdin") else {
        return false;
    };
    if !metadata.file_type().is_fifo() {
        return metadata.is_file() && has_bytes();
    }
    let copy = stdin().as_fd().try_clone_to_owned();
    let Ok(pipe) = copy.and_then(Receiver::from_owned_fd_unchecked) else {
        return has_bytes();
    };
    // A pipe that stays open may have a slow job behind it.
    timeout(CLOSING_TIME, pipe.readable()).await.is_err() || has_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_in_the_text_gets_a_warning_and_a_quoted_command_none() {
        for text in [
            "--urgent @ann help",
            "@ann help --urgent",
            "@ann help --page",
            "--urgnt",
            "log --file a",
        ] {
            assert!(option_in_text(text).is_some(), "{text}");
        }
        for text in ["ran git push --force", "--- done", "-5 degrees", ""] {
            assert_eq!(option_in_text(text), None, "{text}");
        }
    }
}
