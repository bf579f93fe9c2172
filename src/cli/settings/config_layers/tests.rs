use super::*;
use crate::cli::clap_definition;
use crate::cli::commands::{Chat, ChatCommand};
use crate::cli::programs::node::options::NodeArgs;
use crate::cli::programs::tui::options::Tui;

fn words(line: &str) -> Vec<OsString> {
    line.split_whitespace().map(OsString::from).collect()
}

fn with_file<P: Parser>(program: Program, line: &str, content: &str) -> Result<P, String> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("config.toml");
    std::fs::write(&path, content).unwrap();
    let mut arguments = words(line);
    arguments.push(OsString::from(format!("--config={}", path.display())));
    program
        .layers()
        .read(&arguments)
        .map_err(|stop| match stop {
            ExitError::Wrong(line) => line.replace(&format!("{}/", folder.path().display()), ""),
            other => format!("{other:?}"),
        })
}

#[test]
fn the_command_line_definitions_of_all_programs_are_valid() {
    for program in [Program::Chat, Program::Node, Program::Web, Program::Tui] {
        program.options().debug_assert();
        clap_definition(program).debug_assert();
    }
}

#[test]
fn the_config_file_sets_options_that_the_command_line_omits() {
    let content =
        "[node]\nlisten = \"127.0.0.1:7001\"\nrate = 9\njoin = [\"a:1\", \"b:2\"]\n[web]\n";
    let node: NodeArgs = with_file(Program::Node, "chat-node --rate 3", content).unwrap();
    assert_eq!(node.rate, 3);
    let plain: NodeArgs = with_file(Program::Node, "chat-node", "").unwrap();
    assert_eq!(plain.rate, 5, "as the protocol page says");
    assert_eq!(node.listen, Some("127.0.0.1:7001".parse().unwrap()));
    assert_eq!(node.join, ["a:1", "b:2"]);
    let chat: Chat = with_file(Program::Chat, "chat send hello", "[chat]\nroom = \"ops\"").unwrap();
    assert!(matches!(chat.command, ChatCommand::Send(send) if send.room.to_string() == "ops"));
}

#[test]
fn a_command_line_option_overrides_conflicting_settings_in_the_config_file() {
    let content = "[node]\nlisten = \"127.0.0.1:7001\"\nname = \"x\"";
    let node: NodeArgs = with_file(Program::Node, "chat-node 9001", content).unwrap();
    assert_eq!(
        (node.ports.as_slice(), node.listen, node.name),
        (&[9001][..], None, None)
    );
    let chat: Chat = with_file(
        Program::Chat,
        "chat up --web 127.0.0.1:1",
        "[chat]\nno-web = true",
    )
    .unwrap();
    assert!(matches!(chat.command, ChatCommand::Up(up) if !up.no_web));
}

#[test]
fn an_invalid_config_file_is_reported_with_line_and_key() {
    let wrong =
        |content: &str| with_file::<NodeArgs>(Program::Node, "chat-node", content).unwrap_err();
    assert_eq!(
        wrong("[nod]\n"),
        "config.toml:1: there is no table or key \"nod\"; tables are [chat], [node], [web], [tui]"
    );
    assert_eq!(
        wrong("[node]\nrate = 5\nlissten = \"x\"\n"),
        "config.toml:3: there is no key \"lissten\" in [node]; there is \"listen\""
    );
    let unknown = wrong("[node]\nspeed = 5\n");
    assert!(
        unknown.starts_with("config.toml:2: there is no key \"speed\" in [node]; remove it"),
        "{unknown}"
    );
    assert_eq!(
        wrong("[node]\nrate = \"5\"\n"),
        "config.toml:2: \"rate\" in [node] is \"5\", but must be a number (Rate limit: messages a second for a session, in bursts of four times that, and for an app, in bursts of 200 times that)"
    );
    let value = wrong("\n[node]\n\nlisten = \"here\"\n");
    assert!(
        value
            .starts_with("config.toml:4: \"listen\" in [node] is \"here\": expected an IP address"),
        "{value}"
    );
    assert_eq!(
        wrong("[node]\ncopies = 9\n"),
        "config.toml:2: \"copies\" in [node] is 9: 9 is not in 1..=7"
    );
    let syntax = wrong("[node]\nlisten = \n");
    assert!(
        syntax.starts_with("config.toml:2: not TOML: listen =: "),
        "{syntax}"
    );
    let invisible = wrong("[node]\nname\u{a0}= \"n1\"\n");
    assert!(invisible.contains(r"name\u{a0}="), "{invisible}");
    assert!(wrong("node = 5\n").starts_with("config.toml:1: \"node\" is a table"));
    assert!(wrong("[node]\nconfig = \"x\"\n").starts_with("config.toml:2: there is no key"));
}

#[test]
fn keys_are_bound_in_a_table_of_the_file_or_by_an_option() {
    let keys = |line: &str, content: &str| {
        with_file::<Tui>(Program::Tui, line, content)
            .map(|tui| tui.keys.iter().map(ToString::to_string).collect::<Vec<_>>())
    };
    let content =
        "[tui]\n[tui.keys]\nswitcher = [\"Ctrl+T\", \"ctrl-,\"]\nquit = []\nhelp = \"f5\"\n";
    assert_eq!(
        keys("chat-tui", content).unwrap(),
        ["help=f5", "quit=", "switcher=ctrl-t ctrl-comma"]
    );
    assert_eq!(
        keys("chat-tui --keys quit=f9,help=f2", content).unwrap(),
        ["quit=f9", "help=f2"]
    );
    assert_eq!(keys("chat-tui", "[tui.keys]\n").unwrap(), [""; 0]);
}

#[test]
fn an_invalid_key_binding_is_reported_with_line_key_and_value() {
    let wrong = |content: &str| with_file::<Tui>(Program::Tui, "chat-tui", content).unwrap_err();
    assert_eq!(
        wrong("[tui.keys]\nquit = \"f9\"\nhelp = \"hyper-h\"\n"),
        "config.toml:3: \"help\" in [tui.keys] is \"hyper-h\": there is no key \"hyper-h\"; keys are ctrl-k, \
         alt-enter, f5, …"
    );
    assert_eq!(
        wrong("[tui.keys]\nswicher = \"f9\"\n"),
        "config.toml:2: \"swicher\" in [tui.keys] is \"f9\": there is no action \"swicher\"; there is \
         \"switcher\""
    );
    assert_eq!(
        wrong("[tui.keys]\nhelp = 5\n"),
        "config.toml:2: \"help\" in [tui.keys] is 5: a key is a string such as \"ctrl-k\", or a list of strings in brackets"
    );
    assert_eq!(
        wrong("[tui.keys]\nquit = \"f9\"\nhelp = [\"f1\", \"f9\"]\n"),
        "config.toml:2: \"quit\" in [tui.keys] is \"f9\": \"f9\" is bound to both \"help\" and \"quit\""
    );
    assert!(wrong("[tui]\nkeys = 5\n").starts_with("config.toml:2: \"keys\" in [tui] is 5, but"));
}

#[test]
fn a_length_and_a_port_need_no_quotes() {
    let read = |content: &str| {
        let content = format!("[node]\n{content}\n");
        with_file::<NodeArgs>(Program::Node, "chat-node", &content).map(drop)
    };
    for content in [
        "password-min = 12",
        "password-min = \"12\"",
        "listen = 19001",
    ] {
        assert_eq!(read(content), Ok(()));
    }
    assert!(read("listen = 70000").is_err());
}

#[test]
fn an_invalid_chat_tui_setting_is_reported_with_the_allowed_values() {
    let wrong = |content: &str| with_file::<Tui>(Program::Tui, "chat-tui", content).unwrap_err();
    for (content, told) in [
        (
            "room = 5",
            "\"room\" in [tui] is 5, but must be a string in quotes, or several in brackets (A room \
             or @name)",
        ),
        (
            "room = [\"lobby\", 5]",
            "\"room\" in [tui] is [\"lobby\", 5], but must be a string in quotes, or several in \
             brackets (A room or @name)",
        ),
        (
            "emoji = 3",
            "\"emoji\" in [tui] is 3, but must be a string in quotes (Emoji: full or simple)",
        ),
        (
            "no-mouse = \"yes\"",
            "\"no-mouse\" in [tui] is \"yes\", but must be true or false (Leave the mouse to the \
             terminal)",
        ),
    ] {
        let line = wrong(&format!("# mine\n[tui]\n{content}\n"));
        assert_eq!(line, format!("config.toml:3: {told}"));
    }
    let theme = wrong("[tui]\ntheme = \"x\"\n");
    assert!(
        theme.starts_with("config.toml:2: \"theme\" in [tui] is \"x\": "),
        "{theme}"
    );
    for named in ["dark", "light", "terminal"] {
        assert!(theme.contains(named), "{theme}");
    }
    let unknown = wrong("[tui]\ncolour = \"x\"\n");
    let told = "config.toml:2: there is no key \"colour\" in [tui]; remove it";
    assert!(unknown.starts_with(told), "{unknown}");
}

#[test]
fn chat_tui_accepts_node_addresses_without_the_node_option() {
    let tui = |line: &str, content: &str| with_file::<Tui>(Program::Tui, line, content);
    let at = |line: &str, content: &str| tui(line, content).map(|tui| tui.at);
    assert_eq!(at("chat-tui a:1 b", "").unwrap(), ["a:1", "b:9001"]);
    let file = "[tui]\nnode = \"c:3\"\n";
    let beaten = tui("chat-tui a:1", file).unwrap();
    assert_eq!((beaten.at.len(), beaten.person.node.len()), (1, 0));
    assert!(at("chat-tui a:1 --node b:2", "").is_err());
    assert!(
        at("chat-tui a:99999", "")
            .unwrap_err()
            .contains("from 1 to 65535")
    );
}
