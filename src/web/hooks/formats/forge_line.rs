//! Builds the lines for the events of GitHub, GitLab, Gitea and Forgejo, so that all read alike.
//!
//! Strangers write comments, titles and commits, and their `@ann` means a user of the forge. So no line mentions anybody.

use chat_markup::compose::{Document, Styled, address_length};
use chat_markup::prose;
use serde_json::Value;

use super::{first_text, shortened, text};

/// Maximum number of commits that a message lists.
const COMMITS_MAX: usize = 10;

/// The number of characters that a message shows of a commit's id.
const SHORT_ID_CHARS: usize = 8;

/// Maximum length of a name, a title or a quoted comment, in characters.
const TITLE_CHARS_MAX: usize = 200;

/// A longer address is not linked, so that the line fits into a message.
const ADDRESS_BYTES_MAX: usize = 1_000;

/// A repository's name and a sentence about it. Parts that the event lacks are left out.
pub(super) struct ForgeLine {
    repository: Styled,
    words: Vec<Styled>,
    quote: Styled,
}

pub(super) struct Push<'a> {
    pub(super) by: &'a str,
    /// The branch or tag, such as `refs/heads/main`.
    pub(super) reference: &'a str,
    pub(super) compare: &'a str,
    pub(super) is_deleted: bool,
    pub(super) is_forced: bool,
    pub(super) commits: &'a [Value],
    pub(super) total: usize,
}

impl ForgeLine {
    pub(super) fn new(repository: &str, address: &str) -> ForgeLine {
        ForgeLine {
            repository: link(repository, address),
            words: Vec::new(),
            quote: Styled::default(),
        }
    }

    /// Adds a name or other words as they are.
    pub(super) fn text(mut self, text: &str) -> ForgeLine {
        self.words.push(words(text));
        self
    }

    /// Adds an identifier such as `review_requested` as words.
    pub(super) fn term(self, term: &str) -> ForgeLine {
        self.text(&term.replace('_', " "))
    }

    /// Adds `text` after `word`, unless it is empty.
    pub(super) fn detail(self, word: &str, text: &str) -> ForgeLine {
        if text.is_empty() {
            self
        } else {
            self.text(word).text(text)
        }
    }

    pub(super) fn link(mut self, label: &str, address: &str) -> ForgeLine {
        self.words.push(link(label, address));
        self
    }

    /// Adds a link such as `#12 Mend the cart`.
    pub(super) fn numbered(
        self,
        sign: char,
        number: &Value,
        title: &str,
        address: &str,
    ) -> ForgeLine {
        match number.as_u64() {
            Some(number) => self.link(&format!("{sign}{number} {title}"), address),
            None => self.link(title, address),
        }
    }

    /// Ends the line with the beginning of a comment.
    pub(super) fn quote(self, comment: &str) -> ForgeLine {
        ForgeLine {
            quote: words(comment),
            ..self
        }
    }

    /// Adds the state of a run or a deployment, such as "🔴 job lint failed".
    pub(super) fn outcome(self, kind: &str, name: &str, address: &str, state: &str) -> ForgeLine {
        let (mark, state) = match state {
            "failure" | "failed" | "error" | "startup_failure" => ("🔴", "failed"),
            "timed_out" => ("🔴", state),
            "success" | "recover" => ("🟢", "succeeded"),
            "action_required" | "manual" => ("🟡", "needs action"),
            _ => ("", state),
        };
        self.text(mark).term(kind).link(name, address).term(state)
    }

    pub(super) fn push(self, push: &Push<'_>) -> String {
        let tag = push.reference.strip_prefix("refs/tags/");
        let name = tag
            .or(push.reference.strip_prefix("refs/heads/"))
            .unwrap_or(push.reference);
        let verb = match push {
            Push {
                is_deleted: true, ..
            } => "deleted",
            Push {
                is_forced: true, ..
            } => "force-pushed",
            _ => "pushed",
        };
        let mut line = self.text(push.by).text(verb);
        let count = push.total.max(push.commits.len());
        line = match count {
            0 => line,
            1 => line.link("1 commit", push.compare).text("to"),
            _ => line
                .link(&format!("{count} commits"), push.compare)
                .text("to"),
        };
        line = line.text(tag.map_or("", |_| "tag"));
        line.words.push(
            link(
                name,
                if count == 0 && !push.is_deleted {
                    push.compare
                } else {
                    ""
                },
            )
            .bold(),
        );
        let mut document = Document::from(line.into_styled());
        for commit in push.commits.iter().take(COMMITS_MAX) {
            document.item("- ", commit_line(commit).into());
        }
        let more = count - push.commits.len().min(COMMITS_MAX);
        if more > 0 {
            document.item("- ", Styled::plain(&format!("… and {more} more")).into());
        }
        without_mentions(document.into_markdown())
    }

    pub(super) fn into_markdown(self) -> String {
        without_mentions(self.into_styled().into_markdown())
    }

    fn into_styled(self) -> Styled {
        Styled::joined(
            [self.repository, Styled::joined(self.words, " "), self.quote],
            ": ",
        )
    }
}

pub(super) fn short_id(commit: &str) -> &str {
    &commit[..commit.floor_char_boundary(SHORT_ID_CHARS)]
}

fn commit_line(commit: &Value) -> Styled {
    let subject = text(commit, "/message").lines().next().unwrap_or_default();
    let line = ForgeLine::new("", "")
        .link(short_id(text(commit, "/id")), text(commit, "/url"))
        .text(subject);
    match first_text(commit, &["/author/name", "/author/username"]) {
        "" => line.into_styled(),
        author => line.text(&format!("({author})")).into_styled(),
    }
}

fn link(label: &str, address: &str) -> Styled {
    let is_web = address.starts_with("https://") || address.starts_with("http://");
    let label = words(label);
    if is_web && address.len() <= ADDRESS_BYTES_MAX {
        label.linked(address)
    } else {
        label
    }
}

/// Returns a shortened text on one line. Each word with an `@`, except an address, is code, which mentions nobody.
fn words(text: &str) -> Styled {
    let text = shortened(text, TITLE_CHARS_MAX);
    let words = text.split_whitespace().map(|word| {
        let bare = word.trim_end_matches(['.', ',', ':', ';', '!', '?']);
        let chars: Vec<char> = bare.chars().collect();
        if !bare.contains('@') || address_length(&chars, false) == Some(chars.len()) {
            return Styled::plain(word);
        }
        let mut code = Styled::code(bare);
        code.push_str(&word[bare.len()..]);
        code
    });
    Styled::joined(words, " ")
}

/// A text can be made so that Markdown cannot express its code. Then this replaces each `@` by a lookalike.
fn without_mentions(markdown: String) -> String {
    if prose(&markdown).iter().any(|piece| piece.contains('@')) {
        markdown.replace('@', "＠")
    } else {
        markdown
    }
}
