use serde_json::json;

use super::*;
use crate::cli::admin::import::history::ImportedHistory;
use crate::cli::admin::import::test_support::{folder_with, transcript};

/// Reads an export with three users, the open channel `ops`, and these files.
fn import(files: &[(&str, Value)]) -> Result<ImportedHistory, ReadError> {
    let users = json!([
        {"id": "U1", "name": "ann"}, {"id": "U2", "name": "bob"}, {"id": "U3", "name": "cy"},
    ]);
    let usual = [
        ("users.json", users),
        ("channels.json", json!([{"id": "C1", "name": "ops"}])),
    ];
    let all = usual.iter().chain(files);
    let files: Vec<_> = all.map(|(name, json)| (*name, json.to_string())).collect();
    let mut archive = Archive::default();
    read(folder_with(&files).path(), &mut archive)?;
    Ok(archive.into_history())
}

fn day_with(text: &str, ts: &str) -> Value {
    json!([{"user": "U1", "ts": ts, "text": text}])
}

#[test]
fn threads_reactions_edits_and_topics_come_and_notices_do_not() {
    let topic = json!({"value": "night &amp; day", "last_set": 50});
    let history = import(&[
        ("channels.json", json!([{"id": "C1", "name": "ops", "topic": topic}])),
        ("ops/2024-03-01.json", json!([
            {"user": "U2", "ts": "90.000000", "subtype": "channel_join", "text": "joined"},
            {"user": "U1", "ts": "100.000200", "thread_ts": "100.000200", "text": "disk full",
             "edited": {"ts": "150.000000"}, "reactions": [{"name": "eyes", "users": ["U2"], "count": 3}]},
        ])),
        ("ops/2024-03-02.json", json!([
            {"user": "U2", "ts": "200.000000", "thread_ts": "100.000200", "text": "freed"},
            {"user": "U2", "ts": "300.000000", "thread_ts": "1.000000", "text": "", "files": [{"name": "df.txt"}]},
        ])),
    ])
    .unwrap();
    assert_eq!(
        transcript(&history),
        [
            "ops ann sets the topic: night & day",
            "ops ann: disk full",
            "ops bob reacts: 👀",
            "ops ann edits: disk full",
            "ops bob replies: freed",
            "ops bob: file: `df.txt`",
        ]
    );
    assert_eq!(history.events[1].ts, Ts(100_000_200));
    let skipped = [
        (Skipped::Notices, 1),
        (Skipped::Threads, 1),
        (Skipped::Reactions, 2),
        (Skipped::Attachments, 1),
    ];
    assert_eq!(history.skipped, skipped.into());
}

#[test]
fn markup_mentions_and_bots_are_converted() {
    let text = "*ask* <@U2> in <#C1|old> :wave::skin-tone-4: <https://a.example|here> `curl <https://b.example>`";
    let preview = json!({"original_url": "https://a.example", "title": "A page"});
    let day = json!([
        {"user": "U1", "ts": "1.0", "text": text, "attachments": [preview], "blocks": [{"type": "rich_text"}]},
        {"subtype": "bot_message", "bot_id": "B1", "username": "Build Bot", "ts": "2.0", "text": "",
         "attachments": [{"title": "Build 7", "text": "broken by <@U3>"}]},
    ]);
    assert_eq!(
        transcript(&import(&[("ops/2024-03-01.json", day)]).unwrap()),
        [
            "ops ann: **ask** @bob in #ops 👋🏽 [here](https://a.example) `curl https://b.example`",
            "ops Build-Bot: **Build 7**\nbroken by @cy",
        ]
    );
}

#[test]
fn private_channels_and_conversations_keep_their_members() {
    let history = import(&[
        (
            "groups.json",
            json!([{"id": "G1", "name": "leads", "members": ["U2", "U3"]}]),
        ),
        (
            "mpims.json",
            json!([{"id": "G2", "name": "mpdm-x", "members": ["U1", "U2", "U3"]}]),
        ),
        ("dms.json", json!([{"id": "D1", "members": ["U1", "U3"]}])),
        ("leads/2024-03-01.json", day_with("before I left", "1.0")),
        ("mpdm-x/2024-03-01.json", day_with("lunch?", "2.0")),
        ("D1/2024-03-01.json", day_with("psst", "3.0")),
    ]);
    assert_eq!(
        transcript(&history.unwrap()),
        [
            "&leads[bob,cy] ann: before I left",
            "&ann-bob-cy[ann,bob,cy] ann: lunch?",
            "@[ann,cy] ann: psst"
        ]
    );
}

#[test]
fn a_folder_with_a_missing_or_contradictory_listing_is_skipped() {
    let open =
        json!([{"id": "C1", "name": "both"}, {"id": "C2", "name": "flagged", "is_private": true}]);
    let history = import(&[
        ("channels.json", open),
        (
            "groups.json",
            json!([{"id": "G1", "name": "both", "members": ["U1"]}]),
        ),
        ("both/2024-03-01.json", day_with("secret", "1.0")),
        ("flagged/2024-03-01.json", day_with("secret", "2.0")),
        ("unlisted/2024-03-01.json", day_with("secret", "3.0")),
    ])
    .unwrap();
    assert_eq!(history.events, []);
    assert_eq!(history.skipped[&Skipped::UnlistedMessages], 3);
}

#[test]
fn an_error_names_the_file_and_the_place() {
    let error = import(&[("ops/2024-03-01.json", day_with("hi", "noon"))])
        .err()
        .unwrap()
        .to_string();
    for part in ["ops/2024-03-01.json", "\"noon\" is not a time", "line 1"] {
        assert!(error.contains(part), "{error}");
    }
}
