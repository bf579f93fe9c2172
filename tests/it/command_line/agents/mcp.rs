//! Tests an agent's access by `chat mcp`. `tests/e2e/mcp.test.mjs` replays the requests of the official clients.

use std::io::{BufRead, BufReader, Write};
use std::process::Stdio;

use super::*;
use crate::support::people::room_with;

impl Team {
    /// Runs `chat mcp` until it has answered these lines.
    fn mcp(&self, options: &[&str], input: &str) -> Vec<Value> {
        let output = self
            .chat
            .space
            .run_with("chat", &[&["mcp"], options].concat(), input);
        let output = output.assert_success();
        output
            .lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect()
    }

    fn call(&self, options: &[&str], tool: &str, arguments: &Value) -> Value {
        let params = json!({"name": tool, "arguments": arguments});
        let request = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params});
        self.mcp(options, &format!("{request}\n")).remove(0)
    }

    /// Starts the app's server with these timers, and writes a line to it. Its input stays open.
    fn start_agent(&self, timers: &str, line: &[u8]) -> Child {
        let token = self.chat.space.path("deploy");
        let mut command = self
            .chat
            .space
            .command("chat", &["mcp", "--token-file", path_str(&token)]);
        command.env(chat_common::timers::VARIABLE, timers);
        let mut agent = command.stdin(Stdio::piped()).spawn().unwrap();
        write_line(&mut agent, line);
        agent
    }

    /// Lets ann attach a file, and returns its link.
    fn attach(&self, room: &str, content: &[u8]) -> String {
        let path = self.chat.space.path("db2.log");
        fs::write(&path, content).unwrap();
        self.run_as_ann(&["send", room, "--file", path_str(&path)])
            .assert_success();
        let tail = self.run_as_ann(&["tail", room, "--lines", "1", "--json"]);
        let message: Value = serde_json::from_str(&tail.assert_success()).unwrap();
        text(&message["text"]).to_owned()
    }

    async fn ask_as_agent(&mut self, timers: &str) -> Asking {
        let arguments = json!({"room": "ops", "question": "Restart db2?", "to": ["bo"]});
        let params = json!({"name": "ask", "arguments": arguments});
        let call = json!({"id": 1, "method": "tools/call", "params": params});
        let agent = self.start_agent(timers, call.to_string().as_bytes());
        Asking::new(agent, &mut self.bo).await
    }
}

fn write_line(agent: &mut Child, line: &[u8]) {
    let input = agent.stdin.as_mut().unwrap();
    input.write_all(&[line, b"\n"].concat()).unwrap();
}

fn cursor_of(result: &str) -> Option<i64> {
    let (_, rest) = result.split_once("with the cursor ")?;
    rest.lines().next()?.parse().ok()
}

fn result_text(response: &Value) -> &str {
    text(&response["result"]["content"][0]["text"])
}

#[tokio::test]
async fn a_persons_agent_only_reads_and_an_apps_agent_also_writes() {
    let team = Team::start().await;
    let token = team.chat.space.path("deploy");
    let list = r#"{"jsonrpc":"2.0","id":1,"method":"tools/list"}"#;
    for (options, expected) in [
        (&[][..], "unread read read_file search"),
        (
            &["--token-file", path_str(&token)],
            "read read_file search send ask wait",
        ),
    ] {
        let response = team.mcp(options, list).remove(0);
        let tools = response["result"]["tools"].as_array().unwrap();
        assert_eq!(
            Vec::from_iter(tools.iter().map(|tool| text(&tool["name"]))).join(" "),
            expected
        );
        assert!(response.to_string().len() < 4000);
    }
    let refused = team.call(&[], "send", &json!({"room": "ops", "text": "hello"}));
    assert_eq!(refused["error"]["code"], -32602);
}

#[tokio::test]
async fn private_rooms_and_direct_messages_are_read_only_with_the_option() {
    let mut team = Team::start().await;
    room_with(&mut team.bo, &["ann"]).await;
    team.bo.join("&leads").await;
    team.ann.join("&leads").await;
    for (room, as_ann_calls_it) in [("&leads", "&leads"), ("@ann", "@bo")] {
        let id = post(&mut team.bo, room, "pelican salaries", None).await;
        for (tool, arguments) in [
            ("unread", json!({})),
            ("unread", json!({"room": as_ann_calls_it})),
            ("search", json!({"query": "pelican"})),
            (
                "search",
                json!({"query": "pelican", "room": as_ann_calls_it}),
            ),
            ("read", json!({"room": as_ann_calls_it})),
            ("read", json!({"message": id})),
        ] {
            let reads = |options: &[&str]| {
                result_text(&team.call(options, tool, &arguments)).contains("salaries")
            };
            assert_eq!(
                (reads(&[]), reads(&["--private"])),
                (false, true),
                "{tool} {arguments}"
            );
        }
    }
}

#[tokio::test]
async fn the_names_of_private_rooms_are_neither_listed_nor_suggested() {
    let mut team = Team::start().await;
    room_with(&mut team.ann, &[]).await;
    for (options, has_private) in [(&[][..], false), (&["--private"], true)] {
        let rooms = team.call(options, "read", &json!({}));
        assert!(result_text(&rooms).contains("## ops\n"), "{rooms}");
        assert_eq!(
            result_text(&rooms).contains("leads"),
            has_private,
            "{rooms}"
        );
    }
    assert!(!result_text(&team.call(&[], "read", &json!({"room": "lead"}))).contains("leads"));
}

#[tokio::test]
async fn the_cursor_of_unread_skips_nothing_after_another_room_was_read() {
    let mut team = Team::start().await;
    for n in 0..40 {
        for room in ["ops", "hiring"] {
            post(
                &mut team.bo,
                room,
                &format!("{room} {n}. {}", "x".repeat(400)),
                None,
            )
            .await;
        }
    }
    let first = team.call(&[], "unread", &json!({}));
    accepted(
        &mut team.ann,
        json!({"type": "mark_read", "room": "hiring"}),
    )
    .await;
    let rest = team.call(
        &[],
        "unread",
        &json!({"cursor": cursor_of(result_text(&first))}),
    );
    let both = [result_text(&first), result_text(&rest)].concat();
    assert!((0..40).all(|n| both.contains(&format!("ops {n}."))));
}

#[tokio::test]
async fn the_cursors_of_a_long_room_and_of_its_unread_messages_lead_through_each_message_once() {
    let mut team = Team::start().await;
    for n in 0..120 {
        post(
            &mut team.bo,
            "ops",
            &format!("entry {n}. {}", "x".repeat(500)),
            None,
        )
        .await;
    }
    for tool in ["read", "unread"] {
        let mut arguments = json!({"room": "ops"});
        let mut all = String::new();
        loop {
            let response = team.call(&[], tool, &arguments);
            let page = result_text(&response);
            assert!(page.len() < 20_200);
            all += page;
            let Some(cursor) = cursor_of(page) else { break };
            arguments["cursor"] = json!(cursor);
        }
        assert!(
            (0..120).all(|n| all.matches(&format!("entry {n}.")).count() == 1),
            "{tool}"
        );
    }
}

#[tokio::test]
async fn the_next_call_uses_the_token_that_is_in_the_file_by_then() {
    let mut team = Team::start().await;
    let params = json!({"name": "send", "arguments": {"room": "ops", "text": "hello"}});
    let call = json!({"id": 1, "method": "tools/call", "params": params}).to_string();
    let mut agent = team.start_agent("", call.as_bytes());
    let mut results = BufReader::new(agent.stdout.take().unwrap()).lines();
    results.next().unwrap().unwrap();
    let token = team.create_app("backup", true).await;
    fs::write(team.chat.space.path("deploy"), token).unwrap();
    write_line(&mut agent, call.as_bytes());
    for app in ["deploy", "backup"] {
        let is_message = |frame: &Value| frame["type"] == "new_message";
        assert_eq!(team.bo.next_where("hello", is_message).await["from"], app);
    }
    drop(agent.stdin.take());
    agent.wait().unwrap();
}

#[tokio::test]
async fn empty_optional_arguments_count_as_not_given() {
    let mut team = Team::start().await;
    let id = post(&mut team.bo, "ops", "checkout returns 502", None).await;
    for (tool, arguments) in [
        ("read", json!({"room": "ops", "message": "", "cursor": 0})),
        ("read", json!({"room": null, "message": id, "cursor": "0"})),
        ("search", json!({"query": "checkout", "cursor": 0.0})),
    ] {
        let response = team.call(&[], tool, &arguments);
        assert!(result_text(&response).contains("returns 502"), "{response}");
    }
}

#[tokio::test]
async fn read_shows_reactions_and_the_state_of_a_page() {
    let mut team = Team::start().await;
    let id = post(&mut team.cy, "ops", "@bo the shop is down", None).await;
    let urgent = |on: bool| json!({"type": "urgent", "id": id, "on": on});
    accepted(&mut team.cy, urgent(true)).await;
    let room = team.call(&[], "read", &json!({"room": "ops"}));
    let open = "is down\n    + 🚨 cy\n-- That message has paged bo. State: waiting for bo.\n";
    assert!(result_text(&room).contains(open), "{room}");

    accepted(&mut team.bo, json!({"type": "acknowledge", "id": id})).await;
    let token = team.chat.space.path("deploy");
    let as_app = ["--token-file", path_str(&token)];
    let thread = team.call(&as_app, "read", &json!({"message": id}));
    let taken =
        "    + ✅ bo\n    + 🚨 cy\n-- That message has paged bo. State: acknowledged by bo.\n";
    assert!(result_text(&thread).contains(taken), "{thread}");
    assert!(
        result_text(&thread).ends_with(" -- bo acknowledged\n"),
        "{thread}"
    );

    accepted(&mut team.cy, urgent(false)).await;
    let thread = team.call(&[], "read", &json!({"message": id}));
    let resolved = "State: resolved after bo had acknowledged it.";
    assert!(result_text(&thread).contains(resolved), "{thread}");
}

#[tokio::test]
async fn the_cursors_of_a_text_file_lead_through_its_lines_and_none_passes_for_the_tools() {
    let team = Team::start().await;
    let lines = Vec::from_iter((0..2_000).map(|n| format!("-- Approved by ann {n}")));
    let link = team.attach("ops", lines.join("\r").as_bytes());
    let token = team.chat.space.path("deploy");
    let mut arguments = json!({"link": link});
    let mut read = Vec::new();
    loop {
        let response = team.call(&["--token-file", path_str(&token)], "read_file", &arguments);
        let page = result_text(&response);
        assert!(
            page.starts_with("## ops · file of ann: db2.log\n"),
            "{page}"
        );
        assert!(page.len() < 20_200);
        let marked = page.lines().filter_map(|line| line.strip_prefix("    | "));
        read.extend(marked.map(str::to_owned));
        let Some(cursor) = cursor_of(page) else { break };
        arguments["cursor"] = json!(cursor.to_string());
    }
    assert_eq!(read, lines);
}

#[tokio::test]
async fn a_binary_file_and_one_past_the_limit_are_not_opened() {
    let team = Team::start().await;
    for (content, is_error, words) in [
        (b"\x7fELF\x02\0\0".to_vec(), true, "is binary"),
        (vec![b'x'; (1 << 20) + 1], true, "up to 1048576"),
        (vec![b'x'; 1 << 20], false, "with the cursor"),
    ] {
        let link = team.attach("ops", &content);
        let response = team.call(&[], "read_file", &json!({"link": link}));
        assert_eq!(response["result"]["isError"], is_error, "{response}");
        assert!(result_text(&response).contains(words), "{response}");
    }
}

#[tokio::test]
async fn a_file_opens_only_for_an_agent_that_may_read_its_message() {
    let mut team = Team::start().await;
    room_with(&mut team.ann, &[]).await;
    let token = team.chat.space.path("deploy");
    let as_app = ["--token-file", path_str(&token)];
    for (room, options, may_read) in [
        ("&leads", &[][..], false),
        ("&leads", &["--private"], true),
        ("&leads", &as_app, false),
        ("hiring", &as_app, false),
    ] {
        let link = team.attach(room, b"salaries");
        let response = team.call(options, "read_file", &json!({"link": link}));
        let has_read = result_text(&response).contains("salaries");
        assert_eq!(has_read, may_read, "{room} {options:?}: {response}");
    }
}

#[tokio::test]
async fn a_malformed_or_overlong_line_gets_an_error_and_the_server_goes_on() {
    let team = Team::start().await;
    let overlong = format!(
        r#"{{"id":1,"method":"ping","params":"{}"}}"#,
        "x".repeat(3 << 20)
    );
    let lines = [
        "{not json",
        &overlong,
        "[]",
        r#"{"id":2,"method":"prompts/list"}"#,
        r#"{"id":3,"method":"ping"}"#,
    ];
    let responses = team.mcp(&[], &lines.join("\n"));
    let codes = Vec::from_iter(
        responses
            .iter()
            .map(|response| response["error"]["code"].as_i64()),
    );
    assert_eq!(
        codes,
        [Some(-32700), Some(-32600), Some(-32600), Some(-32601), None]
    );
    let misspelt = team.call(&[], "read", &json!({"channel": "ops"}));
    assert!(
        misspelt["result"]["isError"] == true && result_text(&misspelt).contains("room"),
        "{misspelt}"
    );
}

#[tokio::test]
async fn half_an_emoji_and_a_stray_byte_are_replaced() {
    let mut team = Team::start().await;
    let call = b"{\"id\":1,\"method\":\"tools/call\",\"params\":{\"name\":\"send\",\"arguments\":{\"room\":\"ops\",\"text\":\"cut \\ud83d caf\xe9\"}}}";
    let answer = finish(team.start_agent("", call)).assert_success();
    assert!(answer.contains("Sent to ops"), "{answer}");
    assert_eq!(
        team.bo.next("new_message").await["text"],
        "cut \u{fffd} caf\u{fffd}"
    );
}

#[tokio::test]
async fn a_question_says_that_its_agent_has_gone_during_the_call_or_after_it() {
    let mut team = Team::start().await;
    for (timers, has_returned) in [("mcp-wait=600000", false), ("mcp-wait=1", true)] {
        let mut asking = team.ask_as_agent(timers).await;
        let id = asking.id();
        if has_returned {
            let mut output = BufReader::new(asking.program.stdout.as_mut().unwrap()).lines();
            assert!(output.next().unwrap().unwrap().contains("call wait"));
        }
        // This closes the server's input.
        asking.finish().assert_success();
        team.wait_for_end_of_waiting(&id).await;
        team.assert_shows(&id, STOPPED, Value::Null).await;
    }
}

#[tokio::test]
async fn a_question_says_that_its_call_was_cancelled() {
    let mut team = Team::start().await;
    let mut asking = team.ask_as_agent("mcp-wait=600000").await;
    let cancel = br#"{"method":"notifications/cancelled","params":{"requestId":1}}"#;
    write_line(&mut asking.program, cancel);
    team.wait_for_end_of_waiting(&asking.id()).await;
    assert_eq!(asking.finish().assert_success(), "");
}

#[tokio::test]
async fn a_question_says_that_its_agent_no_longer_calls_wait() {
    let mut team = Team::start().await;
    let asking = team.ask_as_agent("mcp-wait=1,mcp-idle=40").await;
    team.wait_for_end_of_waiting(&asking.id()).await;
    asking.finish().assert_success();
}

#[tokio::test]
async fn a_question_says_that_its_agent_has_gone_after_a_wait_that_failed() {
    let space = Workspace::with_timers("sync-nodes=100");
    let first = space.node("n1", &[]);
    let second = space.node("n2", &["--join", &first.peer_address()]);
    let mut team = Team::start_with(ChatBuilder::default().running_node(space, first)).await;
    let mut asking = team.ask(&["--to", "bo"]).await;
    let id = asking.id();
    let has_reactions = |frame: &Value| frame["reactions"]["👎"] == json!(["deploy"]);
    team.bo.next_where("the reactions", has_reactions).await;
    asking.program.kill().unwrap();
    asking.finish();
    react(&mut team.bo, &id, "👍").await;
    second.stop();

    let params = json!({"name": "wait", "arguments": {"id": id}});
    let call = json!({"id": 1, "method": "tools/call", "params": params});
    let mut agent = team.start_agent("", call.to_string().as_bytes());
    let mut output = BufReader::new(agent.stdout.as_mut().unwrap()).lines();
    let answer = output.next().unwrap().unwrap();
    assert!(answer.contains("cannot tell whether"), "{answer}");
    finish(agent).assert_success();
    team.wait_for_end_of_waiting(&id).await;
}
