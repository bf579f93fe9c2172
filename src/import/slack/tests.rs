use chat_protocol::{Body, MessageId, Ts};
use serde_json::{Value, json};

use super::*;
use crate::history::ImportedHistory;
use crate::test_support::{events, first_id, folder_with, tar_gz, transcript, zip};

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
    import_files(&files)
}

fn import_files(files: &[(&str, impl AsRef<[u8]>)]) -> Result<ImportedHistory, ReadError> {
    let folder = folder_with(files);
    let mut archive = Archive::default();
    let mut attachments = Attachments::new(10, "https://chat.example/".to_owned());
    let exports = Exports::open(&[folder.path().to_owned()], &mut archive, &mut attachments)?;
    exports.read(&mut archive, &mut attachments)?;
    Ok(archive.into_history().unwrap())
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
    assert_eq!(events(&history)[1].ts, Ts(100_000_200));
    let skipped = [
        (Skipped::Notices, 1),
        (Skipped::Reactions, 2),
        (Skipped::Attachments, 1),
    ];
    assert_eq!(history.skipped.counts, skipped.into());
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
    assert_eq!(events(&history), []);
    assert_eq!(history.skipped.counts[&Skipped::UnlistedMessages], 3);
}

#[test]
fn what_is_not_understood_is_counted_with_its_place() {
    let odd =
        json!([{"user": "U1", "ts": "noon", "text": "hi"}, {"subtype": "hologram", "ts": "1.0"}]);
    let history = import(&[("ops/2024-03-01.json", odd), ("ops/notes.json", json!([]))]).unwrap();
    let lines = history.skipped.lines().join("\n");
    for part in [
        "2024-03-01.json, line 1)",
        "unknown kind: 1 (hologram)",
        "ops/notes.json)",
    ] {
        assert!(lines.contains(part), "{lines}");
    }
}

#[test]
fn an_old_export_has_times_as_texts_comments_on_files_and_other_previews() {
    let topic = json!({"value": "day to day", "last_set": "1"});
    let file = json!({"name": "plan.png"});
    let history = import(&[
        ("channels.json", json!([{"id": "C1", "name": "ops", "topic": {"value": "", "last_set": "0"}, "purpose": topic}])),
        ("ops/2015-03-01.json", json!([
            {"subtype": "file_comment", "ts": 2.5, "text": "commented", "file": file, "comment": {"user": "U2", "comment": "nice"}},
            {"user": "U1", "ts": "3.0", "text": "read", "attachments": [
                {"from_url": "https://a.example", "text": "Subscribe!"},
                {"is_app_unfurl": true, "text": "A tool"},
                {"from_url": "https://b.example", "is_share": true, "text": "shared words"}]},
        ])),
    ])
    .unwrap();
    let lines = transcript(&history);
    assert_eq!(
        lines[..2],
        [
            "ops bob sets the topic: day to day",
            "ops bob: nice\nfile: `plan.png`"
        ]
    );
    assert!(
        lines[2].contains("shared words")
            && !lines[2].contains("Subscribe")
            && !lines[2].contains("tool")
    );
    assert_eq!(history.skipped.counts[&Skipped::LinkPreviews], 2);
}

#[test]
fn a_guest_is_named_also_before_the_first_message() {
    let day = json!([
        {"user": "U1", "ts": "1.0", "text": "welcome <@W9>", "reactions": [{"name": "+1", "users": ["W9"]}]},
        {"user": "W9", "ts": "2.0", "text": "thanks", "user_profile": {"name": "gus"}},
    ]);
    assert_eq!(
        transcript(&import(&[("ops/2024-03-01.json", day)]).unwrap()),
        [
            "ops ann: welcome @gus",
            "ops gus reacts: 👍",
            "ops gus: thanks"
        ]
    );
}

#[test]
fn all_workspaces_of_an_enterprise_export_come_each_by_its_own_listing() {
    let history = import_files(&[
        (
            "org_users.json",
            r#"[{"id": "U1", "name": "ann"}]"#.to_owned(),
        ),
        (
            "channels.json",
            r#"[{"id": "C1", "name": "all"}]"#.to_owned(),
        ),
        ("all/2024-03-01.json", day_with("shared", "1.0").to_string()),
        (
            "teams/a/channels.json",
            r#"[{"id": "C2", "name": "plans"}]"#.to_owned(),
        ),
        (
            "teams/a/plans/2024-03-01.json",
            day_with("open", "2.0").to_string(),
        ),
        (
            "teams/b/groups.json",
            r#"[{"id": "G1", "name": "plans", "members": ["U1"]}]"#.to_owned(),
        ),
        (
            "teams/b/plans/2024-03-01.json",
            day_with("secret", "3.0").to_string(),
        ),
        (
            "teams/b/all/2024-03-01.json",
            day_with("unlisted", "4.0").to_string(),
        ),
    ]);
    assert_eq!(
        transcript(&history.unwrap()),
        [
            "all ann: shared",
            "plans ann: open",
            "&plans[ann] ann: secret"
        ]
    );
}

#[test]
fn a_thread_continues_in_another_export_however_both_are_packed() {
    let export = |day: Value| {
        [
            ("users.json", r#"[{"id": "U1", "name": "ann"}]"#.to_owned()),
            (
                "channels.json",
                r#"[{"id": "C1", "name": "ops"}]"#.to_owned(),
            ),
            ("ops\\2024-03-01.json", day.to_string()),
            ("__MACOSX/ops/._2024-03-01.json", "\0\u{5}".to_owned()),
        ]
    };
    let reply = json!([{"user": "U1", "ts": "2.0", "thread_ts": "1.0", "text": "found"}]);
    let history = import_files(&[
        ("a-later.zip", zip(&export(reply))),
        (
            "earlier.tar.gz",
            tar_gz(&export(day_with("the key?", "1.0"))),
        ),
    ])
    .unwrap();
    let [root, reply] = &events(&history)[..] else {
        panic!()
    };
    let root = Some(MessageId::new(&root.uid, &root.nonce));
    assert!(matches!(&reply.body, Body::Message { reply_to, .. } if *reply_to == root));
    assert_eq!(history.skipped.lines(), [""; 0]);
}

#[test]
fn a_folder_with_a_garbled_name_is_left_out_and_reported() {
    let channels = json!([{"id": "C1", "name": "büro"}, {"id": "C2", "name": "café"}]);
    let history = import(&[
        ("channels.json", channels),
        ("b├╝ro/2024-03-01.json", day_with("one", "1.0")),
        ("cafe\u{301}/2024-03-01.json", day_with("two", "2.0")),
    ])
    .unwrap();
    assert_eq!(transcript(&history), ["café ann: two"]);
    assert!(history.skipped.lines()[0].ends_with(": 1 (b├╝ro)"));
}

#[test]
fn a_message_has_the_id_that_version_0_2_0_gave_it() {
    let history = import(&[("ops/2024-03-01.json", day_with("hi", "1.0"))]).unwrap();
    assert_eq!(first_id(&history), "xs7vym2h7dxs.8bddcca1056bd2d7085fc399");
}

#[test]
fn files_come_from_both_layouts_and_a_document_keeps_its_address_without_a_token() {
    let files = json!([
        {"id": "F1", "name": "plan.zip"},
        {"id": "F2", "name": "a-b.log"},
        {"id": "F3", "name": "Budget", "mode": "external", "url_private": "https://docs.example/b?t=xoxe-1"},
        {"id": "F4", "name": "far.pdf", "url_private_download": "https://files.slack.com/far.pdf?t=xoxe-1"},
        {"id": "F5", "name": "film.mp4"},
    ]);
    let history = import(&[
        (
            "C1/2024-03-01.json",
            json!([{"user": "U1", "ts": "1.0", "text": "see", "files": files}]),
        ),
        ("__uploads/F1/plan.zip", json!(1)),
        ("C1/attachments/F2-a-b.log", json!(2)),
        ("attachments/F5-film.mp4", json!("eleven bytes")),
    ])
    .unwrap();
    let text = &transcript(&history)[0];
    let start = "ops ann: see\n[Budget](https://docs.example/b)\nfile: `far.pdf`\nfile: `film.mp4`\n[plan.zip](";
    assert!(
        text.starts_with(start) && text.contains("\n[a-b.log]("),
        "{text}"
    );
    let skipped = [(Skipped::LargeFiles, 1), (Skipped::LinkedFiles, 1)];
    assert_eq!(history.skipped.counts, skipped.into());
}

#[test]
fn of_two_exports_in_one_run_the_newer_says_who_is_in_a_channel() {
    let export = |name: &str, members: Value, ts: &str| {
        zip(&[
            (
                "users.json",
                json!([{"id": "U1", "name": "ann"}, {"id": "U2", "name": "bob"}]).to_string(),
            ),
            (
                "groups.json",
                json!([{"id": "G1", "name": name, "members": members}]).to_string(),
            ),
            ("G1/2024-03-01.json", day_with(ts, ts).to_string()),
        ])
    };
    let trial = export("old", json!(["U1", "U2"]), "1.0");
    let last = export("new", json!(["U1"]), "2.0");
    for files in [
        [("a.zip", &trial), ("b.zip", &last)],
        [("a.zip", &last), ("b.zip", &trial)],
    ] {
        assert_eq!(
            transcript(&import_files(&files).unwrap()),
            ["&new[ann] ann: 1.0", "&new[ann] ann: 2.0"]
        );
    }
}
