//! Tells commands from messages in what a person has typed. `web/src/machine/messages/composer.ts` has the same rule.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TypedLine<'a> {
    /// A command with its arguments, without the slash.
    Command(&'a str),
    Message(&'a str),
}

impl TypedLine<'_> {
    /// A slash begins a command, and two slashes begin a message that starts with one. A stray space before a command
    /// must not post it, but an indented path or comment stays a message.
    pub fn parse(line: &str) -> TypedLine<'_> {
        let begins_with_name = |rest: &str| {
            let name = rest.split(char::is_whitespace).next().unwrap_or_default();
            !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric())
        };
        match line.trim_start().strip_prefix('/') {
            Some(rest) if line.starts_with("//") => TypedLine::Message(rest),
            Some(rest) if line.starts_with('/') || begins_with_name(rest) => {
                TypedLine::Command(rest)
            }
            Some(_) | None => TypedLine::Message(line),
        }
    }
}

/// Splits a list of people or rooms at spaces and commas.
pub fn words_of(list: &str) -> Vec<&str> {
    let words = list.split(|c: char| c == ',' || c.is_whitespace());
    words.filter(|word| !word.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::TypedLine::{self, Command, Message};

    #[test]
    fn a_stray_space_does_not_turn_a_command_into_a_message() {
        for line in [
            "/mgs bo hi",
            " /mgs bo hi",
            "\n\t/mgs bo hi",
            "\u{a0}/mgs bo hi",
        ] {
            assert_eq!(TypedLine::parse(line), Command("mgs bo hi"));
        }
    }

    #[test]
    fn paths_and_comments_can_be_posted() {
        for line in [
            " /etc/hosts",
            "  // a comment",
            " /* a comment */",
            " / is full",
            "and/or",
        ] {
            assert_eq!(TypedLine::parse(line), Message(line));
        }
        assert_eq!(TypedLine::parse("//msg"), Message("/msg"));
    }
}
