//! Tests `chat send` in cron jobs and pipes: how it turns its input into messages, which user it sends as, and how it
//! reports errors.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::process::Stdio;

use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use crate::support::Client;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::people::{PASSWORD, room_with};
use crate::support::programs::{
    ProgramOutput, RunningProgram, Workspace, path_str, pause_between_runs,
};

/// Returns the messages of the room ops, oldest first.
fn room_messages(space: &Workspace, node: &RunningProgram) -> Vec<Value> {
    let address = node.address();
    let tail = ["tail", "--node", &address, "--room", "ops", "--json"];
    let lines = space.run("chat", &tail).assert_success();
    let message = |line: &str| serde_json::from_str(line).unwrap();
    lines.lines().map(message).collect()
}

fn field(messages: &[Value], name: &str) -> Vec<String> {
    let field = |message: &Value| message[name].as_str().unwrap().to_owned();
    messages.iter().map(field).collect()
}

/// Sends these bytes from standard input; returns the exit code and the error output.
fn send_stdin(
    space: &Workspace,
    node: &RunningProgram,
    more: &[&str],
    bytes: &[u8],
) -> (Option<i32>, String) {
    let address = node.address();
    let arguments = [&["send", "--node", &address, "--room", "ops"], more].concat();
    let mut command = space.command("chat", &arguments);
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(bytes).unwrap();
    let ended = child.wait_with_output().unwrap();
    (
        ended.status.code(),
        String::from_utf8(ended.stderr).unwrap(),
    )
}

#[test]
fn chat_send_warns_of_what_has_no_effect() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    send_stdin(&space, &node, &[], b"the room exists now");
    for (arguments, input, warning) in [
        (
            &[][..],
            "@all failed\nrsync: error 23\n",
            "@all is not notified",
        ),
        (
            &["failed:"],
            "rsync: error 23\n",
            "standard input is not sent",
        ),
        (
            &["--", "--urgent help"],
            "",
            "--urgent is sent as a part of the text",
        ),
    ] {
        let (code, printed) = send_stdin(&space, &node, arguments, input.as_bytes());
        assert!(code == Some(0) && printed.contains(warning), "{printed}");
    }
    let with_a_closed_pipe = send_stdin(&space, &node, &["as from cron"], b"");
    assert_eq!(with_a_closed_pipe, (Some(0), String::new()));
}

#[test]
fn a_wrong_option_gets_a_hint_for_this_command() {
    for (line, hint) in [
        ("send ops --follow hi", "`chat send` has no option --follow"),
        ("search x -staging", "--without staging"),
    ] {
        let ended = Workspace::new().run("chat", &Vec::from_iter(line.split(' ')));
        assert!(ended.err.contains(hint), "{}", ended.err);
    }
}

#[test]
fn chat_send_shows_piped_text_verbatim_and_its_arguments_as_markdown() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let first = ["send", "--node", &address, "--room", "ops", "**first**"];
    let first = space.run("chat", &first);
    assert_eq!(first.err, "chat send: ops is a new room\n");
    for (input, options) in [
        ("-  - b.example\n   - a.example\n", &[][..]),
        ("@all backup failed\n", &[]),
        ("upload:   0%\rupload: 100%\ndone\n", &[]),
        ("**done**\n", &["--markdown"]),
    ] {
        assert_eq!(
            send_stdin(&space, &node, options, input.as_bytes()),
            (Some(0), String::new())
        );
    }
    for options in [&["**bold**"][..], &["--plain", "**/cache is *full*"]] {
        let send = [&["send", "--node", &address, "--room", "#ops"], options].concat();
        space.run("chat", &send).assert_success();
    }
    assert_eq!(
        field(&room_messages(&space, &node), "text"),
        [
            "**first**",
            "```\n-  - b.example\n   - a.example\n```",
            "@all backup failed",
            "```\nupload: 100%\ndone\n```",
            "**done**",
            "**bold**",
            "```\n**/cache is *full*\n```",
        ]
    );
}

#[test]
fn chat_send_converts_text_from_other_encodings_or_sends_nothing() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let latin = b"Gr\xfc\xdfe in K\xf6ln";
    let (code, said_why) = send_stdin(&space, &node, &[], latin);
    assert_eq!(code, Some(1));
    assert!(
        said_why.contains("is not UTF-8 in line 1") && said_why.contains("--encoding"),
        "{said_why}"
    );
    assert_eq!(
        send_stdin(&space, &node, &["--encoding", "windows-1252"], latin).0,
        Some(0)
    );
    let powershell: Vec<u8> = "\u{feff}Grüße\r\n"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    assert_eq!(send_stdin(&space, &node, &[], &powershell).0, Some(0));
    assert_eq!(
        field(&room_messages(&space, &node), "text"),
        ["Grüße in Köln", "Grüße"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn users_are_not_notified_when_a_script_joins_or_leaves() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let mut ann = Client::connect(address.parse().unwrap()).await;
    ann.user_join(json!({"name": "ann"})).await;
    ann.join("ops").await;
    let scripts = spawn_blocking(move || {
        for arguments in [
            &["send", "--room", "ops", "done"][..],
            &["tail", "--room", "ops"],
        ] {
            let node = ["--node", &address, "--name", "cron"];
            space
                .run("chat", &[arguments, &node].concat())
                .assert_success();
        }
        space
    });
    let _space = scripts.await.unwrap();
    let told = ann.drain_frames().await;
    let kinds: Vec<&str> = told
        .iter()
        .map(|frame| frame["type"].as_str().unwrap())
        .collect();
    assert_eq!(kinds, ["new_message"]);
}

#[test]
fn chat_send_warns_about_a_new_room_and_refuses_an_unknown_user() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let send = |room: &str| space.run("chat", &["send", "--node", &address, "--room", room, "x"]);
    let first = send("ops");
    assert_eq!(
        (first.code, first.err.as_str()),
        (Some(0), "chat send: ops is a new room\n")
    );
    let second = send("ops2");
    assert_eq!(second.code, Some(0));
    assert!(
        second.err.contains("ops2 is a new room; did you mean ops?"),
        "{second:?}"
    );
    assert_eq!(send("ops2").err, "");
    send("@nobody").assert_error(1, &["not sent", "nobody"]);
}

#[test]
fn a_saved_token_with_changed_whitespace_still_identifies_the_same_user() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let tokens = space.path(".local/state/chat/tokens");
    let send = |name: &str| {
        let arguments = [
            "send", "--node", &address, "--room", "ops", "--name", name, "hello",
        ];
        let ended = space.run("chat", &arguments);
        assert_eq!(ended.code, Some(0), "{ended:?}");
        ended.err
    };
    send("tom");
    assert_eq!(file_names(&tokens), ["tom"]);
    let token = fs::read_to_string(tokens.join("tom")).unwrap();
    fs::write(tokens.join("tom"), format!("\u{feff} {}\r\n", token.trim())).unwrap();
    assert_eq!(send("tom"), "");
    // Names that differ only in case belong to the same user.
    assert_eq!(send("Tom"), "");
    let messages = room_messages(&space, &node);
    let uids = field(&messages, "uid");
    assert!(uids.iter().all(|uid| *uid == uids[0]), "{messages:?}");
    assert_eq!(file_names(&tokens), ["alice", "tom"]);
}

#[test]
fn tokens_of_two_clusters_do_not_overwrite_each_other() {
    let space = Workspace::new();
    let other = Workspace::new();
    let home = space.node("n1", &[]);
    let secret = other.path("secret");
    fs::write(&secret, "another ".repeat(8)).unwrap();
    let away = other.node("n1", &["--secret-file", path_str(&secret)]);
    let send = |node: &RunningProgram| {
        let address = node.address();
        let ended = space.run("chat", &["send", "--node", &address, "--room", "ops", "x"]);
        assert_eq!(ended.code, Some(0), "{ended:?}");
    };
    for node in [&home, &away, &home, &away] {
        send(node);
    }
    for node in [&home, &away] {
        let uids = field(&room_messages(&space, node), "uid");
        assert_eq!(uids.len(), 2);
        assert_eq!(uids[0], uids[1]);
    }
}

#[test]
fn chat_send_reaches_a_known_cluster_although_the_given_node_is_down() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let address = one.address();
    let send = ["send", "--node", &address, "--room", "ops", "x"];
    // Repeats the command until n1 has told the client about n2, because the nodes take a moment to find each other.
    let known = space.path(".local/state/chat/known-nodes");
    let end = std::time::Instant::now() + crate::support::programs::DEADLINE;
    while !fs::read_to_string(&known).is_ok_and(|known| known.contains(&two.address())) {
        assert!(std::time::Instant::now() < end, "n1 never told of n2");
        pause_between_runs();
        space.run("chat", &send).assert_success();
    }
    one.kill();
    space.run("chat", &send).assert_success();
    let status = space.run("chat", &["status", "--node", &address]);
    assert_eq!(status.code, Some(1));
    assert!(status.out.contains("n2"), "{status:?}");
}

#[test]
fn chat_send_refuses_a_node_of_another_cluster_at_a_known_address() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let send = ["send", "--node", &address, "--room", "ops", "x"];
    space.run("chat", &send).assert_success();
    node.kill();
    let secret = space.path("secret");
    fs::write(&secret, "another ".repeat(8)).unwrap();
    let other = space.node("n3", &["--secret-file", path_str(&secret)]);
    // Writes a `known-nodes` file that wrongly lists n3, which has another secret, as a node of n1's cluster.
    // `chat send` must refuse n3.
    let known = space.path(".local/state/chat/known-nodes");
    fs::write(&known, format!("{address} {}\n", other.address())).unwrap();
    space
        .run("chat", &send)
        .after_retrying()
        .assert_error(1, &["of another system", &address]);
}

#[test]
fn tail_into_a_file_prints_the_date_of_each_message() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let send = ["send", "--node", &address, "--room", "ops", "hello"];
    space.run("chat", &send).assert_success();
    let log = space.path("ops.log");
    let mut tail = space.command("chat", &["tail", "--node", &address, "--room", "ops"]);
    let ended = tail.stdout(File::create(&log).unwrap()).status().unwrap();
    assert!(ended.success());
    let line = fs::read_to_string(&log).unwrap();
    let (date, rest) = line.split_at("2026-03-31 ".len());
    assert!(
        date.starts_with("20") && date.matches('-').count() == 2,
        "{line}"
    );
    assert!(rest.ends_with(" alice: hello\n"), "{line}");
}

fn file_names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let mut names: Vec<String> = entries
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    names.sort();
    names
}

#[test]
fn a_script_sends_as_an_app_until_its_token_is_revoked() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let first = ["send", "--node", &address, "--room", "ops", "first"];
    space.run("chat", &first).assert_success();
    let create = ["app", "create", "cron", "--room", "ops"];
    let created = space.run("chat", &create).assert_success();
    let file = space.path("cron.token");
    fs::write(&file, created).unwrap();

    let token = path_str(&file);
    let send = [
        "send",
        "--node",
        &address,
        "--token-file",
        token,
        "--room",
        "ops",
        "done",
    ];
    let sent = space.run("chat", &send);
    assert_eq!((sent.code, sent.err.as_str()), (Some(0), ""));
    assert_eq!(field(&room_messages(&space, &node), "from")[1], "cron");

    space
        .run("chat", &["app", "revoke", "cron"])
        .assert_success();
    let refused = space.run("chat", &send);
    let reason = "chat: this app's token was revoked or replaced: create a new one, or check that this is its chat\n";
    assert_eq!((refused.code, refused.err.as_str()), (Some(1), reason));
    fs::write(&file, "hello").unwrap();
    let wrong = space.run("chat", &send);
    assert!(
        wrong.err.contains("does not contain an app token"),
        "{}",
        wrong.err
    );
}

/// Starts a chat with the rooms `ops` and `&leads`, in which ann is signed in at the shell. Returns bo too.
async fn chat_of_ann(builder: ChatBuilder<'_>) -> (Chat, Client) {
    let builder = builder.owner("ann", &["ops"]).member("bo", &["ops"]);
    let (chat, [mut ann, bo]) = builder.start_with_people().await;
    room_with(&mut ann, &[]).await;
    let login = ["login", &chat.node.address(), "--name", "ann"];
    chat.space
        .run_with("chat", &login, PASSWORD)
        .assert_success();
    (chat, bo)
}

async fn public_rooms(client: &mut Client) -> Vec<String> {
    let answer = client.request(json!({"type": "rooms"})).await;
    let mut rooms = field(answer["rooms"].as_array().unwrap(), "room");
    rooms.retain(|room| room != "lobby");
    rooms.sort();
    rooms
}

#[tokio::test]
async fn an_open_chat_gets_a_new_room_only_by_its_sign_or_the_option() {
    let (chat, mut bo) = chat_of_ann(ChatBuilder::default()).await;
    let send = |words: &[&str]| chat.space.run("chat", &[&["send"], words, &["x"]].concat());
    send(&["lead"]).assert_error(1, &["no room lead", "&leads", "'#lead'"]);
    send(&["bo"]).assert_error(1, &["no room bo", "@bo"]);
    let mut by_setting = chat.space.command("chat", &["send", "x"]);
    let ended = by_setting.env("CHAT_ROOM", "opps").output().unwrap();
    ProgramOutput::from_output(&ended).assert_error(1, &["no room opps", "--room opps"]);
    send(&["#design"]).assert_success();
    send(&["--room", "launch"]).assert_success();
    assert_eq!(public_rooms(&mut bo).await, ["design", "launch", "ops"]);
}

#[tokio::test]
async fn no_script_creates_a_room_in_an_invite_only_chat() {
    let (chat, mut bo) = chat_of_ann(ChatBuilder::default().invite_only()).await;
    for line in [
        "send opps x",
        "send #opps x",
        "send --room opps x",
        "tail -f opps",
    ] {
        let ran = chat.space.run("chat", &Vec::from_iter(line.split(' ')));
        ran.assert_error(1, &["there is no room opps", "you mean ops?"]);
    }
    for room in ["ops", "lobby"] {
        chat.space
            .run("chat", &["send", room, "x"])
            .assert_success();
    }
    assert_eq!(public_rooms(&mut bo).await, ["ops"]);
}

#[tokio::test]
async fn a_file_for_a_person_does_not_go_to_the_room_of_a_setting() {
    let (chat, mut bo) = chat_of_ann(ChatBuilder::default()).await;
    let file = chat.space.path("salary.txt");
    fs::write(&file, "plenty").unwrap();
    let mut send = chat
        .space
        .command("chat", &["send", "@bo", "--file", path_str(&file)]);
    let ended = send.env("CHAT_ROOM", "ops").output().unwrap();
    assert_eq!(ended.status.code(), Some(2), "{ended:?}");
    assert_eq!(bo.join("ops").await["messages"], json!([]));
}

#[tokio::test]
async fn a_page_that_leaves_somebody_out_reaches_the_others_and_fails() {
    let (chat, mut bo) = chat_of_ann(ChatBuilder::default()).await;
    let page = |text| chat.space.run("chat", &["send", "ops", "--urgent", text]);
    page("@bo db1 is down").assert_success();
    page("@bo @cy db2 is down").assert_error(1, &["not to everybody", "@cy"]);
    let pages = bo.request(json!({"type": "urgent_messages"})).await;
    assert_eq!(pages["messages"].as_array().unwrap().len(), 2);
}

#[tokio::test]
async fn a_page_fails_for_a_person_or_a_group_without_a_device_and_a_session() {
    let (chat, mut bo) = chat_of_ann(ChatBuilder::default()).await;
    let run = |line: &str| chat.space.run("chat", &Vec::from_iter(line.split(' ')));
    let page = |room, text| chat.space.run("chat", &["send", room, "--urgent", text]);
    let mut cy = Client::connect(chat.node.address().parse().unwrap()).await;
    cy.user_join(json!({"name": "cy"})).await;
    cy.request(json!({"type": "password", "new": PASSWORD}))
        .await;
    cy.join("ops").await;
    for line in [
        "group set dba cy",
        "group set all-ops bo cy",
        "group rotate nights cy bo --yes",
    ] {
        run(line).assert_success();
    }
    page("@cy", "db1 is down").assert_success();
    cy.send(json!({"type": "quit"})).await;
    bo.next_where("cy leaves", |frame| {
        frame["type"] == "user_leave" && frame["user"] == "cy"
    })
    .await;

    for (room, text, name) in [
        ("ops", "@bo @cy db2 is down", "@cy"),
        ("@cy", "db3 is down", "@cy"),
        ("ops", "@dba db4 is down", "@dba"),
    ] {
        page(room, text).assert_error(1, &["sent as a page", &format!("nothing rings for {name}")]);
    }
    page("ops", "@all-ops db5 is down").assert_success();
    page("ops", "@nights db6 is down").assert_success();
}

#[tokio::test]
async fn a_member_does_not_become_a_guest_of_another_server_at_the_same_address() {
    let (Chat { space, node, .. }, _) = chat_of_ann(ChatBuilder::default()).await;
    let address = node.address();
    node.stop();
    let secret = space.path("other-secret");
    fs::write(&secret, "another ".repeat(8)).unwrap();
    // The first server is the same chat without its data.
    for (name, options) in [
        ("n2", &[][..]),
        ("n3", &["--secret-file", path_str(&secret)]),
    ] {
        let data = space.path(name);
        let usual = [
            "--name",
            name,
            "--listen",
            &address,
            "--peer",
            "127.0.0.1:0",
            "--data",
            path_str(&data),
        ];
        let other = space.start("chat-node", &[&usual, options].concat());
        for line in [
            "send lobby customers",
            "tail lobby",
            "search customers",
            "export",
        ] {
            let ran = space.run("chat", &Vec::from_iter(line.split(' ')));
            assert!(
                ran.code == Some(1) && ran.err.contains("sign-in was rejected"),
                "{line}: {ran:?}"
            );
        }
        let mut guest = Client::connect(address.parse().unwrap()).await;
        guest.user_join(json!({"name": "guest"})).await;
        assert_eq!(guest.join("lobby").await["messages"], json!([]));
        other.stop();
    }
}
