//! The rules of `chat NOUN VERB`.

use portable_pty::CommandBuilder;

use super::*;
use crate::support::terminal::Terminal;

#[tokio::test(flavor = "multi_thread")]
async fn a_noun_alone_changes_nothing_and_every_list_has_a_heading_and_json() {
    let team = Team::start().await;
    let before = team.stored();
    for noun in [
        "user",
        "room",
        "group",
        "invitation",
        "app",
        "team",
        "signon",
        "import",
        "machine",
        "audit-log",
    ] {
        team.shell(noun).assert_success();
    }
    for list in [
        "user list",
        "room list",
        "room members ops",
        "group list on",
        "invitation list",
        "app list",
        "team show",
        "signon list",
        "import list",
        "import claim",
        "machine list",
        "machine files",
        "audit-log --kind role",
    ] {
        let heading = team
            .shell(list)
            .assert_success()
            .lines()
            .next()
            .unwrap()
            .to_owned();
        assert_eq!(heading, heading.to_uppercase(), "{list}");
        serde_json::from_str::<Vec<Value>>(&team.shell(&format!("{list} --json")).assert_success())
            .unwrap();
    }
    assert_eq!(team.stored(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn closing_a_chat_again_revokes_nothing() {
    let team = Team::start().await;
    team.shell("invitation create").assert_success();
    let before = team.stored();
    for line in [
        "team set --access invite-only",
        "team set --access invite-only --keep bob",
    ] {
        team.shell(line).assert_success();
    }
    assert_eq!(team.stored(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_destroys_or_exposes_messages_without_a_confirmation() {
    let team = Team::start().await;
    let before = team.stored();
    for (line, advice) in [
        ("open", "chat team set --access open"),
        ("erase bob", "chat user erase"),
        ("retention 1", "chat team set --retention"),
        ("retain 1", "chat team set --retention"),
        ("machine confirm-time", "--yes"),
        ("import claim --joined", "--yes"),
        (
            "app create out --room ops --post-to http://127.0.0.1:9/ --allow 127.0.0.1",
            "--yes",
        ),
    ] {
        let ran = team.shell(line);
        assert!(
            ran.code == Some(2) && ran.err.contains(advice),
            "{line}: {ran:?}"
        );
    }
    assert_eq!(team.stored(), before);
}

#[test]
fn an_import_accepts_yes() {
    let space = Workspace::new();
    let _node = space.node("n1", &[]);
    let log = space.path("irc.libera.#old.weechatlog");
    std::fs::write(&log, "2023-11-14 10:00:00\tkim\thello\n").unwrap();
    space
        .run("chat", &["import", "irc", path_str(&log), "--yes"])
        .assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn erasing_asks_at_a_terminal_and_needs_yes_in_a_script() {
    let mut team = Team::start().await;
    assert_eq!(team.shell("user erase bob").code, Some(2));
    for (answer, status) in [("", "active"), ("y", "erased")] {
        let mut command = CommandBuilder::new(env!("CARGO_BIN_EXE_chat"));
        command.args(["user", "erase", "bob", "--data", path_str(data(&team.node))]);
        let mut terminal = Terminal::spawn(command, (200, 24));
        terminal.wait_for_text("Erase bob? [y/N]");
        terminal.say(answer);
        assert_eq!(terminal.wait_exit().success(), answer == "y");
        assert_eq!(
            names(&mut team.olga, "people", &format!("bob status:{status}")).await,
            ["bob"]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn standard_output_has_only_the_token_and_replacing_it_needs_yes() {
    let mut team = Team::start().await;
    let file = team.home.path("token");
    std::fs::write(
        &file,
        team.shell("app create cron --room ops").assert_success(),
    )
    .unwrap();
    assert_eq!(team.shell("app create cron --room ops").code, Some(2));
    team.shell("app rooms cron --add design").assert_success();
    let send = format!(
        "send design done --token-file {} --node {}",
        path_str(&file),
        team.node.node.listen
    );
    team.shell(&send).assert_success();
    team.olga
        .next_where("the message", |it| it["text"] == "done")
        .await;
    team.shell("app replace cron --yes").assert_success();
    assert_eq!(team.shell(&send).code, Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn variables_set_no_argument_of_an_action() {
    let team = Team::start().await;
    let before = team.stored();
    let run = |line: &[&str]| {
        let variables = [
            ("CHAT_DATA", path_str(data(&team.node))),
            ("CHAT_YES", "1"),
            ("CHAT_ROOM", "ops"),
            ("CHAT_NAME", "Other"),
        ];
        team.home
            .command("chat", line)
            .envs(variables)
            .output()
            .unwrap()
            .status
            .code()
    };
    assert_eq!(
        [
            run(&["user", "erase", "bob"]),
            run(&["app", "list"]),
            run(&["team", "set"])
        ],
        [Some(2), Some(0), Some(2)]
    );
    assert_eq!(team.stored(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn wide_names_keep_their_columns() {
    let mut team = Team::start().await;
    accepted(
        &mut team.bob,
        json!({"type": "profile", "full_name": "山田太郎 <b>"}),
    )
    .await;
    let table = team.shell("user list").assert_success();
    assert!(
        table.contains("\nbob   山田太郎 <b>  member")
            && table.contains("\nolga  -             owner"),
        "{table}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_other_verbs_do_what_they_say() {
    let team = Team::start().await;
    for (line, check, expected) in [
        (
            "user role bob admin",
            "user list --role administrator",
            "bob",
        ),
        ("user silence bob 60", "user show bob", "silenced"),
        ("room create launch", "room list", "launch"),
        (
            "room members launch --add bob",
            "room members launch",
            "bob",
        ),
        (
            "room retention launch 30",
            "room retention launch",
            "30 days",
        ),
        ("room archive launch", "room list --archived", "launch"),
        ("group create oncall bob", "group", "bob"),
        ("group add oncall olga", "group", "olga"),
        ("group drop oncall bob", "group list on", "oncall  olga\n"),
        ("group delete oncall", "group --json", "[]"),
        (
            "team set --name Acme --rooms ops,design",
            "team show",
            "ops, design",
        ),
        (
            "app create out --room ops --post-to http://127.0.0.1:9/ --allow 127.0.0.1 --yes",
            "app",
            "outgoing",
        ),
        ("app revoke out", "app --json", "[]"),
        ("user rename bob robert", "user", "robert"),
    ] {
        team.shell(line).assert_success();
        let shown = team.shell(check).assert_success();
        assert!(shown.contains(expected), "{line}: {shown}");
    }
    let code = team.shell("invitation create").assert_success();
    team.shell(&format!("invitation revoke {}", code.trim()))
        .assert_success();
    assert_eq!(team.shell("invitation --json").assert_success(), "[]\n");
}

#[test]
fn help_shows_commands_as_people_type_them() {
    let help = |line: &str| {
        Workspace::new()
            .run("chat", &Vec::from_iter(line.split(' ')))
            .assert_success()
    };
    assert!(help("--help").contains("\n  invitation ") && !help("help").contains("invite-only"));
    assert!(help("help user ban").contains("Usage: chat user ban"));
    assert!(help("monitor --help").contains("Usage: chat monitor"));
    assert!(help("room rename --help").contains("chat room rename desgin design"));
    assert!(help("send --help").contains("<ROOM> [TEXT"));
}

#[tokio::test(flavor = "multi_thread")]
async fn forgetting_a_running_node_and_an_unknown_node_give_different_errors() {
    let team = Team::start().await;
    for (name, error) in [
        ("n1", "n1 is still running"),
        ("n4", "no node or bridge named n4"),
    ] {
        let ran = team.shell(&format!("machine forget {name}"));
        assert!(ran.code == Some(1) && ran.err.contains(error), "{ran:?}");
    }
}
