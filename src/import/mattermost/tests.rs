use chat_protocol::control::ImportedPin;
use chat_protocol::files::FileMessage;
use serde_json::json;

use super::*;
use crate::history::ImportedHistory;
use crate::test_support::{events, first_id, folder_with, gzip, tar_gz, transcript, zip};

fn import(lines: &[Value]) -> Result<ImportedHistory, ReadError> {
    let version = json!({"type": "version", "version": 1});
    let text: String = [version]
        .iter()
        .chain(lines)
        .map(|line| format!("{line}\n"))
        .collect();
    import_files(&[("export/import.jsonl", text)])
}

fn import_files(files: &[(&str, impl AsRef<[u8]>)]) -> Result<ImportedHistory, ReadError> {
    let folder = folder_with(files);
    let mut archive = Archive::default();
    let mut attachments = Attachments::new(10, "https://chat.example/".to_owned());
    read(&[folder.path().to_owned()], &mut archive, &mut attachments)?;
    Ok(archive.into_history().unwrap())
}

fn channel(team: &str, name: &str, kind: &str) -> Value {
    json!({"type": "channel", "channel": {"team": team, "name": name, "type": kind}})
}

fn post(team: &str, channel: &str, text: &str) -> Value {
    let post = json!({"team": team, "channel": channel, "user": "ann", "message": text, "create_at": 5, "edit_at": 0});
    json!({"type": "post", "post": post})
}

#[test]
fn a_thread_comes_with_its_reactions_edits_and_file_names() {
    let mut root = post("eng", "ops", "done :tada: `:tada:`");
    root["post"]["edit_at"] = json!(9);
    root["post"]["reactions"] = json!([{"user": "bob", "emoji_name": "+1", "create_at": 6}]);
    root["post"]["replies"] = json!([{"user": "bob", "message": "log", "create_at": 7, "reactions": null,
        "attachments": [{"path": "2024/x/run.log"}]}]);
    let mut joined = post("eng", "ops", "ann joined");
    joined["post"]["type"] = json!("system_join_channel");
    let history = import(&[channel("eng", "ops", "O"), root, joined]).unwrap();
    assert_eq!(
        transcript(&history),
        [
            "ops ann: done 🎉 `:tada:`",
            "ops bob reacts: 👍",
            "ops bob replies: log\nfile: `run.log`",
            "ops ann edits: done 🎉 `:tada:`",
        ]
    );
    assert_eq!(events(&history)[0].ts, Ts(5000));
}

#[test]
fn teams_private_channels_and_conversations_stay_apart() {
    let teams = json!([{"name": "eng", "channels": [{"name": "leads"}]}]);
    let direct = json!({"channel_members": ["bob", "ann"], "user": "ann", "message": "psst", "create_at": 6});
    let history = import(&[
        channel("eng", "news", "O"),
        channel("sales", "news", "O"),
        channel("eng", "leads", "P"),
        channel("eng", "both", "P"),
        channel("eng", "both", "O"),
        json!({"type": "user", "user": {"username": "bob", "teams": teams}}),
        post("eng", "news", "one"),
        post("sales", "news", "two"),
        post("eng", "leads", "three"),
        post("eng", "both", "secret"),
        post("eng", "unlisted", "secret"),
        json!({"type": "direct_post", "direct_post": direct}),
    ])
    .unwrap();
    assert_eq!(
        transcript(&history),
        [
            "eng-news ann: one",
            "sales-news ann: two",
            "&leads[bob] ann: three",
            "@[ann,bob] ann: psst"
        ]
    );
    assert_eq!(history.skipped.counts[&Skipped::UnlistedMessages], 2);
}

#[test]
fn a_post_keeps_its_id_after_an_edit() {
    let nonce = |text| {
        let history = import(&[channel("eng", "ops", "O"), post("eng", "ops", text)]).unwrap();
        events(&history)[0].nonce.clone()
    };
    assert_eq!(nonce("teh"), nonce("the"));
}

#[test]
fn a_time_in_seconds_does_not_land_in_1970() {
    for time in [1_700_000_000_i64, 1_700_000_000_000] {
        let mut dated = post("eng", "ops", "hello");
        dated["post"]["create_at"] = json!(time);
        let history = import(&[channel("eng", "ops", "O"), dated]).unwrap();
        assert_eq!(events(&history)[0].ts, Ts(1_700_000_000_000_000), "{time}");
    }
}

#[test]
fn an_error_names_the_line() {
    let damaged = json!({"type": "post", "post": {"user": "ann"}});
    let error = import(&[damaged]).err().unwrap().to_string();
    assert!(
        error.contains("import.jsonl, line 2") && error.contains("create_at"),
        "{error}"
    );
}

#[test]
fn rooms_and_webhooks_get_the_names_that_people_saw() {
    let mut listed = channel("eng", "5f0c2d", "O");
    listed["channel"]["display_name"] = json!("🚀 R&D / Büro");
    let mut alert = post("eng", "5f0c2d", "build failed");
    alert["post"]["props"] = json!({"from_webhook": "true", "override_username": "builder"});
    let history = import(&[listed, post("eng", "5f0c2d", "bye"), alert]).unwrap();
    assert_eq!(
        transcript(&history),
        ["r-d-büro ann: bye", "r-d-büro builder: build failed"]
    );
}

#[test]
fn all_exports_in_a_folder_come_but_no_attached_file() {
    let export = |time: i64| {
        let mut post = post("eng", "ops", &format!("at {time}"));
        post["post"]["create_at"] = json!(time);
        format!(
            "{}\n{}\n{post}\n",
            json!({"version": 1}),
            channel("eng", "ops", "O")
        )
    };
    let history = import_files(&[
        ("one/import.jsonl", export(1).into_bytes()),
        ("one/data/import.jsonl", export(9).into_bytes()),
        ("two.jsonl.gz", gzip(export(2).as_bytes())),
        ("three.zip", zip(&[("crew.jsonl", export(2) + &export(3))])),
    ]);
    assert_eq!(
        transcript(&history.unwrap()),
        ["ops ann: at 1", "ops ann: at 2", "ops ann: at 3"]
    );
}

#[test]
fn a_message_has_the_id_that_version_0_2_0_gave_it() {
    let history = import(&[channel("eng", "ops", "O"), post("eng", "ops", "teh")]).unwrap();
    assert_eq!(first_id(&history), "ayzheqcxg726.1a6d165871d827f6b09e8f56");
}

/// Returns an export with one post, to which these files are attached.
fn export_with(text: &str, paths: &[&str]) -> String {
    let mut post = post("eng", "ops", text);
    post["post"]["attachments"] = paths.iter().map(|path| json!({"path": path})).collect();
    format!(
        "{}\n{}\n{post}\n",
        json!({"version": 1}),
        channel("eng", "ops", "O")
    )
}

/// Returns for each message how many attachments it has.
fn attachment_counts(history: &ImportedHistory) -> Vec<usize> {
    let count = |event: &chat_protocol::control::ImportedEvent| {
        let message = FileMessage::new(&event.uid, event.nonce.as_str()).unwrap();
        message.attachments(&json!(event.body).to_string()).len()
    };
    events(history).iter().map(count).collect()
}

#[test]
fn a_file_comes_from_any_bundle_and_a_missing_or_larger_one_is_named() {
    let deep = "20240101/teams/noteam/channels/c/users/u/f/fits.zip";
    let files = [
        (
            "x/import.jsonl",
            export_with("", &[deep, "./large.txt", "../import.jsonl"]),
        ),
        (&format!("x/data/{deep}"), "ten bytes.".to_owned()),
        ("x/data/large.txt", "eleven byte".to_owned()),
    ];
    for history in [
        import_files(&files),
        import_files(&[("export.zip", zip(&files))]),
        import_files(&[("export.tgz", tar_gz(&files))]),
    ] {
        let history = history.unwrap();
        let start = "ops ann: file: `large.txt`\nfile: `import.jsonl`\n[fits.zip](https://chat.example/files/";
        assert!(transcript(&history)[0].starts_with(start));
        assert_eq!(attachment_counts(&history), [1]);
        let counts = &history.skipped.counts;
        assert_eq!(
            (counts[&Skipped::LargeFiles], counts[&Skipped::MissingFiles]),
            (1, 1)
        );
    }
}

#[test]
fn links_that_do_not_fit_into_a_post_follow_it() {
    let names = Vec::from_iter((0..11).map(|number| format!("data/{number}")));
    let paths = Vec::from_iter(names.iter().map(|name| &name["data/".len()..]));
    for (text, counts) in [
        ("see".to_owned(), vec![10, 1]),
        ("a".repeat(4000), vec![0, 10, 1]),
    ] {
        let mut files = Vec::from_iter(names.iter().map(|name| (name.as_str(), name.clone())));
        files.push(("import.jsonl", export_with(&text, &paths)));
        assert_eq!(attachment_counts(&import_files(&files).unwrap()), counts);
    }
}

#[test]
fn a_symbolic_link_brings_no_file_of_this_machine() {
    let folder = folder_with(&[
        ("import.jsonl", export_with("", &["a"])),
        ("data/b", "secret".to_owned()),
    ]);
    std::os::unix::fs::symlink("b", folder.path().join("data/a")).unwrap();
    let mut archive = Archive::default();
    let mut attachments = Attachments::new(10, String::new());
    read(&[folder.path().to_owned()], &mut archive, &mut attachments).unwrap();
    assert_eq!(archive.skipped.counts[&Skipped::MissingFiles], 1);
}

#[test]
fn a_file_beside_the_posts_is_neither_missing_nor_surplus() {
    let files = [
        ("import.jsonl", export_with("", &["20200305/a.txt"])),
        ("20200305/a.txt", "a".to_owned()),
    ];
    let history = import_files(&files).unwrap();
    assert_eq!(attachment_counts(&history), [1]);
    assert_eq!(history.skipped.lines(), [""; 0]);
}

#[test]
fn profiles_moderators_archived_channels_and_real_pins_come() {
    let mut leads = channel("eng", "leads", "P");
    leads["channel"]["deleted_at"] = json!(7);
    let teams = json!([{"name": "eng", "channels": [{"name": "leads", "roles": "channel_user channel_admin"}]}]);
    let ann = json!({"username": "ann", "first_name": "Ann", "last_name": "Ash", "email": "a@example.org", "teams": teams});
    let gus = json!({"username": "gus", "roles": "system_guest", "delete_at": 9, "teams": teams});
    let mut pinned = post("eng", "leads", "plan");
    pinned["post"]["is_pinned"] = json!(true);
    pinned["post"]["reactions"] = json!([{"user": "gus", "emoji_name": "pushpin"}]);
    let history = import(&[leads, json!({"user": ann}), json!({"user": gus}), pinned]).unwrap();

    let profile = |name: &str| {
        history
            .profiles
            .iter()
            .find(|it| it.name.as_str() == name)
            .unwrap()
    };
    let ann = profile("ann");
    let gus = profile("gus");
    let listing = &history.listings[0];
    assert_eq!(ann.full_name.as_deref(), Some("Ann Ash"));
    assert!(ann.email.is_some() && !ann.guest && gus.guest && gus.inactive);
    assert!(listing.archived && listing.moderators == [ann.uid.clone()].into());
    assert!(matches!(events(&history)[0].pin, ImportedPin::By(..)));
    assert_eq!(
        transcript(&history)[1],
        "&leads[ann,gus] gus reacts: :pushpin:"
    );
}
