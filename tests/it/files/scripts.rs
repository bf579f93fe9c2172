//! From a script to a script: `chat send --file`, `curl -T` and `chat get`.

use serde_json::{Value, json};

use super::{Chat, address_in, bearer, bearer_of, content, curl, start_chat, stored_in};
use crate::support::people::{PASSWORD, at_shell};
use crate::support::programs::ProgramOutput;
use crate::support::{Client, texts};

fn newest_text(chat: &Chat) -> Value {
    let tail = ["--room", "ops", "--json", "-n", "1"];
    let line = chat
        .run("tail", &chat.node.address(), &tail)
        .assert_success();
    serde_json::from_str::<Value>(&line).unwrap()["text"].clone()
}

#[test]
fn a_file_goes_from_a_script_to_a_script_through_a_node_and_a_bridge() {
    let chat = start_chat(&[]);
    let bytes = content(3_000_000);
    let name = "Größe (2) [final].pdf";
    let file = chat.write("source", &bytes);
    for (server, user) in [(chat.node.address(), "ann"), (chat.url(), "bob")] {
        let options = [
            "--name",
            user,
            "--room",
            "ops",
            "--file",
            &file,
            "--file-name",
            name,
            "see",
        ];
        chat.run("send", &server, &options).assert_success();
        let text = newest_text(&chat);
        let link = text.as_str().unwrap().strip_prefix("see\n").unwrap();
        assert!(
            link.starts_with("[Größe (2) -final-.pdf](http://"),
            "{link}"
        );
        assert!(
            link.contains(&blake3::hash(&bytes).to_hex()[..32]),
            "{link}"
        );

        let get = || chat.run("get", &server, &["--name", user, link]);
        assert_eq!(get().assert_success().trim_end(), name);
        assert!(std::fs::read(chat.space.path(name)).unwrap() == bytes);
        get().assert_error(1, &["exists already"]);
        std::fs::remove_file(chat.space.path(name)).unwrap();
    }
}

#[test]
fn standard_input_and_an_empty_file_share_a_message() {
    let chat = start_chat(&[]);
    let node = chat.node.address();
    let empty = chat.write("empty.txt", b"");
    let files = ["--file", &empty, "--file", "-", "--file-name", "out.log"];
    let send = [&["send", "--node", &node, "--room", "ops"][..], &files].concat();
    chat.space
        .run_with("chat", &send, "done\n")
        .assert_success();
    let text = newest_text(&chat);
    let fetch = |link| chat.run("get", &node, &[link, "-o", "-"]).assert_success();
    let fetched: Vec<String> = text.as_str().unwrap().lines().map(fetch).collect();
    assert_eq!(fetched, ["", "done\n"]);
}

#[test]
fn a_wrong_command_line_or_a_missing_file_sends_nothing() {
    let chat = start_chat(&[]);
    let node = chat.node.address();
    let file = chat.write("a.txt", b"a");
    let send = |more: &[&str]| chat.run("send", &node, &[&["--room", "ops"], more].concat());
    send(&["--file", &file, "--file", "nowhere"]).assert_error(1, &["nowhere"]);
    send(&["--file", "-"]).assert_error(2, &["--file-name"]);
    send(&["--file", file.as_str()].repeat(11)).assert_error(2, &["10 files"]);
    chat.run("get", &node, &["https://example.org/a.txt"])
        .assert_error(2, &["not a link to a file"]);
    // A script may have such a variable for itself.
    let arguments = ["send", "--node", &node, "--room", "ops", "hello"];
    let mut command = chat.space.command("chat", &arguments);
    ProgramOutput::from_output(&command.env("CHAT_FILE", &file).output().unwrap()).assert_success();
    assert!(stored_in(&chat.data()).is_empty());
}

#[tokio::test]
async fn curl_sends_a_file_in_one_call_and_a_search_finds_its_name() {
    let chat = start_chat(&[]);
    let mut ann = chat.user("ann").await;
    let app = json!({"type": "app", "name": "ci", "rooms": ["ops"]});
    let app = bearer_of(&at_shell(&chat.data(), app).await);
    let bytes = content(2_000_000);
    let call = || {
        let target = "report.bin?room=ops&send=true&nonce=run7&text=it+is+green";
        chat.put(target, &bytes, &["-H", &app]).frames().remove(1)
    };
    let sent = call();
    assert_eq!(call(), sent, "a repeated call is the same message");
    let text = ann.next("new_message").await["text"].clone();
    let link = sent["file"]["link"].as_str().unwrap();
    assert_eq!(text, format!("it is green\n{link}"));
    assert!(address_in(&text).starts_with(&chat.url()));
    assert!(curl(&[&address_in(&text)]).body == bytes);
    let found = ann
        .request(json!({"type": "search", "query": "report"}))
        .await;
    assert_eq!(texts(&found).len(), 1);
}

#[test]
fn ten_long_names_share_a_message_and_stay_whole_in_a_copy_and_a_download() {
    let chat = start_chat(&[]);
    let node = chat.node.address();
    let name = |nth: usize| format!("{} [{nth}] {}.pdf", "я".repeat(61), "ю".repeat(62));
    let paths: Vec<String> = (0..10)
        .map(|nth| chat.write(&name(nth), &content(nth)))
        .collect();
    let mut options = vec!["--room", "ops"];
    options.extend(paths.iter().flat_map(|path| ["--file", path]));
    chat.run("send", &node, &options).assert_success();
    let forward = [
        "--room",
        "ops",
        "--forward",
        &address_in(&newest_text(&chat)),
    ];
    chat.run("send", &node, &forward).assert_success();
    std::fs::remove_file(&paths[9]).unwrap();
    let saved = chat.run("get", &node, &[&address_in(&newest_text(&chat))]);
    assert_eq!(saved.assert_success().trim_end(), name(9));
    assert_eq!(std::fs::read(&paths[9]).unwrap(), content(9));
    let html = chat
        .run("export", &node, &["--files", "saved", "--format", "html"])
        .assert_success();
    let (_, last) = html.rsplit_once("href=\"").unwrap();
    let path = percent_encoding::percent_decode_str(last.split('"').next().unwrap());
    assert!(
        chat.space.path(&path.decode_utf8().unwrap()).is_file(),
        "{last}"
    );
}

#[test]
fn a_video_loses_its_location_and_one_with_a_gps_track_needs_original() {
    let chat = start_chat(&[]);
    let send = |metadata: &[u8], more: &[&str]| {
        let video = [b"\0\0\0\x0cftypqt  \0\0\0\0moov\0\0\0\0", metadata].concat();
        let video = chat.write("a.mov", &video);
        let options = [&["--room", "ops", "--file", &video], more].concat();
        chat.run("send", &chat.node.address(), &options)
    };
    let count_with = |text: &str| {
        let files = super::stored_in(&chat.data()).into_iter();
        let contents = files.map(|file| std::fs::read(file).unwrap());
        contents
            .filter(|bytes| String::from_utf8_lossy(bytes).contains(text))
            .count()
    };
    send(b"\xa9xyz+48.8584+002.2945/", &[]).assert_success();
    assert_eq!((count_with("moov"), count_with("48.8584")), (1, 0));
    send(b"stsdgpmd\0", &[]).assert_error(1, &["where it was recorded", "--original"]);
    assert_eq!(count_with("gpmd"), 0);
    send(b"stsdgpmd\0", &["--original"]).assert_success();
    assert_eq!(count_with("gpmd"), 1);
}

#[tokio::test]
async fn the_operator_of_a_team_exports_its_files_without_an_account() {
    let chat = start_chat(&["--team", "Acme"]);
    let printed = chat
        .space
        .run("chat", &["invitation", "create", "--owner", "--json"])
        .assert_success();
    let ticket = &serde_json::from_str::<serde_json::Value>(&printed).unwrap()["secret"];
    let mut olga = Client::connect(chat.node.address().parse().unwrap()).await;
    olga.user_join(json!({"name": "olga", "password": PASSWORD, "ticket": ticket}))
        .await;
    let sent = chat.put(
        "a.txt?room=ops&send=true",
        b"green",
        &["-H", &bearer(&olga)],
    );
    let address = address_in(&sent.frames()[1]["file"]["link"]);
    let exported = chat.run("export", &chat.node.address(), &["--files", "saved"]);
    assert!(exported.assert_success().contains(&address));
    let (_, path) = address.split_once("/files/").unwrap();
    assert_eq!(
        std::fs::read(chat.space.path("saved").join(path)).unwrap(),
        b"green"
    );
}
