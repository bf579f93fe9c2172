//! The lines at the end of a message that link to its files.

use std::borrow::Cow;

use chat_protocol::MessageId;
use chat_protocol::files::{FileLink, FileMessage, MESSAGE_FILES_MAX};
use chat_protocol::server::Message;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileLine {
    pub line: String,
    pub link: FileLink,
}

/// Splits the text of a message into its words and its files. A link among the words stays a link.
pub(crate) fn split<'a>(id: &MessageId, text: &'a str) -> (&'a str, Vec<FileLine>) {
    let mut words = text;
    let mut files = Vec::new();
    while words.ends_with(')') && files.len() < MESSAGE_FILES_MAX {
        let (before, line) = words.rsplit_once('\n').unwrap_or(("", words));
        let Some(link) = parse(line).filter(|link| link.key.message.id() == id) else {
            break;
        };
        let line = line.to_owned();
        files.insert(0, FileLine { line, link });
        words = before;
    }
    (words, files)
}

/// The opposite of [`split`].
pub(crate) fn join<'a>(words: &'a str, lines: impl IntoIterator<Item = &'a str>) -> String {
    let words = Some(words).filter(|words| !words.is_empty());
    let all: Vec<&str> = words.into_iter().chain(lines).collect();
    all.join("\n")
}

/// Returns the text of a message with the names of its files in place of their links.
pub(crate) fn with_names(message: &Message) -> Option<Cow<'_, str>> {
    let (words, files) = split(&message.id, message.text.as_deref()?);
    let names = files.iter().map(|file| file.link.name.as_str());
    Some(if files.is_empty() {
        Cow::Borrowed(words)
    } else {
        Cow::Owned(join(words, names))
    })
}

pub(crate) fn files_of(message: &Message) -> Vec<FileLink> {
    match (FileMessage::parse(message.id.as_str()), &message.text) {
        (Some(id), Some(text)) => id.attachments(text),
        _ => Vec::new(),
    }
}

pub(crate) fn parse(line: &str) -> Option<FileLink> {
    FileLink::of_line(line).map(|(link, _)| link)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::message;

    #[test]
    fn only_the_last_lines_with_links_of_the_message_itself_are_files() {
        let id = message(1, "bob", "").id;
        let file = "9f2c4e0a7d3b92c68e15f0a4b7d6c392-5";
        let line = |id: &str| format!("[a b](https://x/files/files/{id}/{file}/a%20b)");
        let own = line(id.as_str());
        let copied = line("uidann.other");
        for (text, words, count) in [
            (own.clone(), "", 1),
            (format!("look\n\n{own}\n{own}"), "look\n", 2),
            (format!("{copied}\n{own}"), copied.as_str(), 1),
        ] {
            let (found, files) = split(&id, &text);
            assert_eq!((found, files.len()), (words, count));
            assert_eq!(join(found, files.iter().map(|file| &*file.line)), text);
        }
        for text in [
            format!("see {own}"),
            format!("{own}\n(later)"),
            own.replace("[a b]", "[other words]"),
            own.replace("https://x", "x) words (y"),
        ] {
            assert_eq!(split(&id, &text), (text.as_str(), Vec::new()));
        }
    }
}
