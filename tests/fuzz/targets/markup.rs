//! The chat's Markdown, and its conversion from and to the markup of Slack and Mattermost.

use chat_markup::slack_markup::{self, Ids, NoNames};
use chat_markup::{Mentions, excerpt, link_addresses, mentions_in, plain_text, signed_mentions};

pub fn markdown(input: &[u8]) {
    let text = &String::from_utf8_lossy(input);
    plain_text(text);
    excerpt(text);
    signed_mentions(text);
    Mentions::of(text, &["ann".to_owned()], &["größe".to_owned()]);
    for mention in mentions_in(text, "ann") {
        assert!(text.get(mention).is_some(), "a mention splits a character");
    }
    for address in link_addresses(text) {
        let scheme = address.split(':').next().unwrap().to_lowercase();
        assert!(
            ["http", "https", "mailto"].contains(&&*scheme),
            "{address:?}"
        );
    }
    slack_markup::from_markdown(text, &NamesAsIds);
    slack_markup::as_typed(text, &NamesAsIds);
}

/// Takes the JSON of a message, or a text.
pub fn slack(input: &[u8]) {
    if let Ok(message) = serde_json::from_slice(input) {
        plain_text(&slack_markup::slack_message(&message, &NoNames));
        plain_text(&slack_markup::mattermost_message(&message));
        return;
    }
    let text = &String::from_utf8_lossy(input);
    plain_text(&slack_markup::mrkdwn(text, &NoNames));
    let converted = slack_markup::with_emoji(text);
    assert!(
        text.contains(':') || converted == *text,
        "a text without emoji has become {converted:?}"
    );
}

struct NamesAsIds;

impl Ids for NamesAsIds {
    fn user(&self, name: &str) -> Option<String> {
        name.starts_with('a').then(|| name.to_uppercase())
    }

    fn channel(&self, name: &str) -> Option<String> {
        name.starts_with('o').then(|| name.to_uppercase())
    }
}
