use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::{Ids, as_typed, from_markdown};
use crate::slack_markup::property_tests::config;
use crate::slack_markup::references::decoded;
use crate::slack_markup::{Names, emoji, emoji_name, mrkdwn};
use crate::{Mentions, fold_name, link_addresses};

/// Any mix of real mentions and links, of their look-alikes in Slack's markup, and of the signs around them.
#[rustfmt::skip]
const NOISE: &[&str] = &[
    "@ann", "@here", "@all", "#ops", "<@UANN>", "<!channel>", "<#COPS>", "&lt;", "&gt;", "https://a.example/",
    "](https://b.example/)", "a", "é", "日", "@", "#", "<", ">", "&", "|", "!", "*", "**", "_", "~~", "`", "```", ".", "(", ")",
    "-", "[", "[", "]", "\\", " ", " ", " ", "\n", "\n> ", "\n- ",
];

/// Words that mention somebody, and words that only look so.
#[rustfmt::skip]
const WORDS: &[&str] = &[
    "a", "@ann", "@here", "@all", "`@ann`", "`@all`", "<@UANN>", "<!channel>", "&lt;!here&gt;", "a@ann", "**@ann**",
    "[@all](https://a.example/)", "https://a.example/@ann", "\n```\n@here\n```\n",
];

struct Team;

impl Ids for Team {
    fn user(&self, name: &str) -> Option<String> {
        (fold_name(name) == "ann").then(|| "UANN".to_owned())
    }

    fn channel(&self, name: &str) -> Option<String> {
        (name == "ops").then(|| "COPS".to_owned())
    }
}

impl Names for Team {
    fn user(&self, id: &str) -> Option<String> {
        (id == "UANN").then(|| "ann".to_owned())
    }

    fn channel(&self, id: &str) -> Option<String> {
        (id == "COPS").then(|| "ops".to_owned())
    }
}

fn mentions(text: &str) -> Mentions {
    Mentions::of(text, &["ann".to_owned()], &[])
}

#[test]
fn a_bot_gets_what_slack_would_send() {
    for (markdown, expected) in [
        ("!deploy my_app *.log a<b", "!deploy my_app *.log a&lt;b"),
        (
            "**bold** *it* ~~gone~~ `a&b`",
            "*bold* _it_ ~gone~ `a&amp;b`",
        ),
        (
            "@Ann, @annさん @bo @anna `@ann`",
            "<@UANN>, <@UANN>さん @bo @anna `@ann`",
        ),
        (
            "@here @room #ops #finance",
            "<!here> <!channel> <#COPS|ops> #finance",
        ),
        ("<@UANN> <!channel>", "&lt;@UANN&gt; &lt;!channel&gt;"),
        (
            "https://a.example/?a&b [x > @ann](https://b.example/a|b)",
            "<https://a.example/?a&amp;b> <https://b.example/a%7Cb|x &gt; @ann>",
        ),
        (
            "## Plan\n- one\n- [x] two\n> a\n> b",
            "*Plan*\n• one\n• [x] two\n&gt; a\n&gt; b",
        ),
        (
            "one\n\ntwo\n```sh\nls <dir>\n```",
            "one\n\ntwo\n```ls &lt;dir&gt;```",
        ),
    ] {
        assert_eq!(from_markdown(markdown, &Team), expected);
    }
}

#[test]
fn a_command_arrives_as_it_was_typed() {
    for text in [
        r#"!silence job=~".*api.*""#,
        "!install @ann/package feature/#ops",
        "!sql select count(*), max(*) from t",
        r"!find *prod* **/x ~~y~~ _z_ \*a\* C:\[b]",
        "!apply\n- name: a\n\t* b\n\n\n# Title\n1.  one\n```yaml\n@ann: #ops\n```\n",
        "a | b\n--|--\nc \\| d |  e",
    ] {
        assert_eq!(as_typed(text, &Team), text);
    }
    assert_eq!(
        as_typed(
            "`@ann` **@ann** a<b&c\n1. [X] #ops [*a* [b]](https://a.example/) https://b.example/*x",
            &Team
        ),
        "`@ann` **<@UANN>** a&lt;b&amp;c\n1. [X] <#COPS|ops> <https://a.example/|*a* [b]> <https://b.example/*x>"
    );
}

#[test]
fn reactions_have_slacks_names_which_lead_back_to_them() {
    for (reaction, name) in [
        ("👍", "+1"),
        ("👍🏽", "+1::skin-tone-4"),
        ("✅", "white_check_mark"),
        ("🤔", "thinking_face"),
        ("🇩🇪", "de"),
        ("🇨🇭", "flag-ch"),
        (":party_parrot:", "party_parrot"),
    ] {
        assert_eq!(emoji_name(reaction), name);
    }
    for known in emojis::iter() {
        let name = emoji_name(known.as_str());
        assert_eq!(emoji(&name).unwrap_or(name), known.as_str());
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn no_text_becomes_a_mention_or_a_link_that_it_was_not(pieces in vec(select(NOISE), 1..20)) {
        let text = pieces.concat();
        let converted = from_markdown(&text, &Team);
        let mut links = Vec::new();
        prop_assert_eq!(converted.matches('<').count(), converted.matches('>').count(), "{:?}", converted);
        for reference in converted.split('<').skip(1) {
            let was_there = match reference.split(['|', '>']).next().unwrap() {
                "@UANN" => mentions(&text).signed_name,
                "!here" => mentions(&text).here,
                "!channel" => mentions(&text).room,
                "#COPS" => text.contains("#ops"),
                address => {
                    links.push(decoded(address).replace("%7C", "|"));
                    link_addresses(&text).contains(links.last().unwrap())
                }
            };
            prop_assert!(was_there, "{:?}", converted);
        }
        prop_assert!(link_addresses(&text).iter().all(|it| links.contains(it)), "{:?}", converted);
    }

    #[test]
    fn typed_text_has_the_same_references_and_no_other_change(pieces in vec(select(NOISE), 1..20)) {
        let targets = |text: &str| Vec::from_iter(text.split('<').skip(1).map(|it| it.split(['|', '>']).next().map(str::to_owned)));
        let text = pieces.concat();
        let typed = as_typed(&text, &Team);
        prop_assume!(!text.contains("/#"));
        prop_assert_eq!(targets(&typed), targets(&from_markdown(&text, &Team)), "{:?}", typed);
        prop_assert!(typed.contains('<') || decoded(&typed) == text, "{:?}", typed);
    }

    #[test]
    fn a_bot_that_repeats_a_text_mentions_the_same_people(pieces in vec(select(WORDS), 1..6)) {
        let text = pieces.join(" ");
        let repeated = mrkdwn(&from_markdown(&text, &Team), &Team);
        prop_assert_eq!(mentions(&repeated), mentions(&text), "{:?}", repeated);
        prop_assert_eq!(link_addresses(&repeated), link_addresses(&text), "{:?}", repeated);
    }
}
