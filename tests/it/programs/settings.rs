//! Tests settings as users save and type them: secrets saved by Notepad, `~` in paths, and environment variables that
//! conflict with command-line options.

use crate::support::programs::{ProgramOutput, Workspace, path_str};

const SECRET: &str = "3TJyMFMsVEZOBdrZwuboXZmklf8un2UrdFbZ69NDlT4=";
const GOOD: &str = "the configuration is good\n";

fn run(command: &mut std::process::Command) -> ProgramOutput {
    ProgramOutput::from_output(&command.output().unwrap())
}

#[test]
fn a_secret_file_saved_by_notepad_is_read_correctly() {
    let space = Workspace::new();
    let plain = space.path("plain");
    std::fs::write(&plain, format!("{SECRET}\n")).unwrap();
    let notepad = space.path("notepad");
    std::fs::write(&notepad, format!("\u{feff}{SECRET}\r\n")).unwrap();
    // `chat send` logs in to both nodes with the same token. The user id stays the same only if the second node accepts
    // the token, which proves that both nodes read the same secret from their files.
    let uid = |secret, name| {
        let node = space.node(name, &["--secret-file", path_str(secret)]);
        let at = ["--node", &node.address(), "--room", "ops"];
        space
            .run("chat", &[&["send"], &at[..], &["hello"]].concat())
            .assert_success();
        let tail = space
            .run("chat", &[&["tail"], &at[..], &["--json"]].concat())
            .assert_success();
        let message: serde_json::Value =
            serde_json::from_str(tail.lines().next().unwrap()).unwrap();
        message["uid"].clone()
    };
    assert_eq!(uid(&plain, "n1"), uid(&notepad, "n2"));
}

#[test]
fn a_tilde_in_a_configured_path_means_the_home_folder() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    std::fs::write(&config, "[node]\r\ndata = \"~/of-the-node\"\r\n").unwrap();
    let elsewhere = space.path("elsewhere");
    std::fs::create_dir(&elsewhere).unwrap();
    let arguments = ["0", "--config", path_str(&config), "--ready-fd", "1"];
    let mut command = space.command("chat-node", &arguments);
    let node = crate::support::programs::RunningProgram::new(command.current_dir(&elsewhere));
    assert_eq!(node.stop().code(), Some(0));
    assert!(space.path("of-the-node/n1").is_dir());
    assert_eq!(std::fs::read_dir(&elsewhere).unwrap().count(), 0);
}

#[test]
fn environment_variables_never_conflict_with_command_line_options() {
    let space = Workspace::new();
    let check = |variable: &str, value: &str, arguments: &[&str]| {
        let arguments = [arguments, &["--check-config"]].concat();
        let mut command = space.command("chat-node", &arguments);
        assert_eq!(
            run(command.env(variable, value)).assert_success(),
            GOOD,
            "{variable}"
        );
    };
    check("CHAT_NODE_NAME", "berlin", &["9002"]);
    check("CHAT_NODE_LISTEN", "127.0.0.1:1", &["9002"]);
    // `--rate` overrides the environment variable, so the variable's invalid value causes no error.
    check("CHAT_NODE_RATE", "many", &["--rate", "5"]);
}

#[test]
fn a_noun_takes_its_connection_from_an_option_then_a_variable_then_the_file() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    std::fs::write(&config, "[chat]\ndata = '~/of-the-file'\n").unwrap();
    // The error names the folder in which the command has looked for a node.
    let assert_uses = |folder: &str, variable: &str, options: &[&str]| {
        let noun = ["machine", "files", "--config", path_str(&config)];
        let mut command = space.command("chat", &[&noun, options].concat());
        run(command.env("CHAT_DATA", variable)).assert_error(1, &[folder]);
    };
    assert_uses(path_str(&space.path("of-the-file")), "", &[]);
    assert_uses("of-the-variable", "~/of-the-variable", &[]);
    assert_uses(
        path_str(&space.path("typed")),
        "~/of-the-variable",
        &["--data", "~/typed"],
    );
    assert_uses("-with-a-dash", "", &["--data=-with-a-dash"]);
}

#[test]
fn a_noun_names_the_source_of_an_invalid_setting() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    let run_noun = |content: &str, variable: &str, options: &[&str]| {
        std::fs::write(&config, content).unwrap();
        let mut command = space.command("chat", &[&["machine", "files"], options].concat());
        run(command
            .env("CHAT_CONFIG", &config)
            .env("CHAT_NODE", variable))
    };
    run_noun("[chat]\nnode = '127.0.0.1:70001'\n", "", &[]).assert_error(
        2,
        &["config.toml:2: \"node\" in [chat] is '127.0.0.1:70001'"],
    );
    run_noun("", "127.0.0.1:70002", &[])
        .assert_error(2, &["invalid value '127.0.0.1:70002' for 'CHAT_NODE'"]);
    run_noun("", "127.0.0.1:70002", &["--node", "127.0.0.1:70003"]).assert_error(
        2,
        &["invalid value '127.0.0.1:70003' for '--node <ADDR:PORT>'"],
    );
    run_noun("", "", &["--log", "loud"])
        .assert_error(2, &["invalid value 'loud' for '--log <LEVEL>'"]);
    run_noun("", "", &["--ca", "$UNSET/ca.pem"])
        .assert_error(2, &["--ca $UNSET/ca.pem: the variable UNSET is not set"]);
}

#[test]
fn a_secret_in_a_variable_overrides_the_configured_secret_file() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    std::fs::write(&config, "[node]\nsecret-file = \"nowhere\"\n").unwrap();
    let arguments = ["--config", path_str(&config), "--check-config"];
    space
        .run("chat-node", &arguments)
        .assert_error(2, &["--secret-file nowhere", "cannot be read"]);
    let mut command = space.command("chat-node", &arguments);
    assert_eq!(
        run(command.env("CHAT_SECRET_KEY", SECRET)).assert_success(),
        GOOD
    );
}

#[test]
fn quotes_and_a_carriage_return_around_a_variable_are_ignored() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let mut command = space.command("chat", &["status"]);
    let value = format!("\"{}\"\r", node.address());
    let table = run(command.env("CHAT_NODE", value)).assert_success();
    assert!(table.contains(&node.address()), "{table}");
}

#[test]
fn check_config_checks_the_settings_of_all_programs() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    for (content, words) in [
        (
            "[web]\nlisten = \"here\"\n",
            &["config.toml:2", "\"listen\" in [web]"][..],
        ),
        (
            "[tui.keys]\nquit = \"hyper-q\"\n",
            &["config.toml:2", "\"quit\" in [tui.keys]"],
        ),
        (
            "[chat]\nroom = 5\n",
            &["config.toml:2", "\"room\" in [chat]"],
        ),
    ] {
        std::fs::write(&config, content).unwrap();
        let arguments = ["--config", path_str(&config), "--check-config"];
        for program in ["chat-node", "chat-web", "chat-tui", "chat"] {
            space.run(program, &arguments).assert_error(2, words);
        }
    }
    std::fs::write(&config, "[tui.keys]\nquit = \"f9\"\n").unwrap();
    for program in ["chat-node", "chat-web", "chat-tui", "chat"] {
        let arguments = ["--config", path_str(&config), "--check-config"];
        assert_eq!(space.run(program, &arguments).assert_success(), GOOD);
    }
}

#[test]
fn errors_about_mistyped_commands_suggest_the_correct_command() {
    let space = Workspace::new();
    for (program, arguments, tip) in [
        (
            "chat",
            &["9001"][..],
            "`chat tui 9001` talks to the node on that port",
        ),
        (
            "chat",
            &["send", "--room", "ops", "backup", "done"],
            "in quotes",
        ),
        (
            "chat",
            &["send", "--channel", "ops", "done"],
            "here it is --room",
        ),
        ("chat", &["tail"], "chat tail ops"),
        ("chat-node", &["--port", "9001"], "here it is --listen"),
        (
            "chat-tui",
            &["--listen", "9001"],
            "`chat-node` has --listen",
        ),
        ("chat-web", &["8080"], "--listen 8080 for browsers"),
    ] {
        let ended = space.run(program, arguments);
        assert_eq!(ended.code, Some(2), "{ended:?}");
        assert!(ended.err.contains(tip), "{ended:?}");
    }
}

#[test]
fn a_node_given_a_client_address_to_join_logs_the_mistake() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let arguments = ["0", "--join", &node.address(), "--ready-fd", "1"];
    let mut command = space.command("chat-node", &arguments);
    let log = space.path("log");
    command.stderr(std::fs::File::create(&log).unwrap());
    let joining = crate::support::programs::RunningProgram::new(&mut command);
    let end = std::time::Instant::now() + crate::support::programs::DEADLINE;
    let told = || {
        std::fs::read_to_string(&log)
            .unwrap()
            .contains("clients connect to n1 there")
    };
    while !told() {
        assert!(std::time::Instant::now() < end, "it says nothing of it");
        std::thread::park_timeout(std::time::Duration::from_millis(20));
    }
    assert_eq!(joining.stop().code(), Some(0));
}

#[test]
fn a_server_names_the_settings_that_it_ignores_and_where_they_belong() {
    let space = Workspace::new();
    let file = space.path("config.toml");
    let settings =
        "[chat]\npassword-min = 12\n[node]\nteam = 'Acme'\npeer = '9101'\n[web]\nssh = '2222'\n";
    std::fs::write(&file, settings).unwrap();
    let check = ["--check-config", "--config", path_str(&file)];
    let up = space
        .command("chat", &check)
        .env("CHAT_NODE_TEAM", "Acme")
        .output()
        .unwrap();
    assert_eq!(
        Vec::from_iter(String::from_utf8(up.stderr).unwrap().lines()),
        [
            r#"warning: chat up ignores "peer" under [node]: only chat-node has this setting"#,
            r#"warning: chat up ignores "team" under [node]: put it under [chat]"#,
            r#"warning: chat up ignores "ssh" under [web]: put it under [chat]"#,
            "warning: chat up ignores $CHAT_NODE_TEAM: set $CHAT_TEAM",
        ]
    );
    assert_eq!(
        space.run("chat-node", &check).err,
        "warning: chat-node ignores \"password-min\" under [chat]: put it under [node]\n"
    );
}
