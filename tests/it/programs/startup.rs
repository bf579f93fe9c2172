//! Tests how the programs start: their settings, and the errors that prevent the start.

use std::net::TcpListener;

use crate::support::programs::{Workspace, path_str};

const FREE_PORTS: [&str; 4] = ["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0"];

#[test]
fn an_option_beats_the_variable_that_beats_the_file_that_beats_the_default() {
    let space = Workspace::new();
    let name = |variable: Option<&str>, option: &[&str]| {
        let arguments = [&FREE_PORTS[..], option, &["--ready-fd", "1"]].concat();
        let mut command = space.command("chat-node", &arguments);
        if let Some(variable) = variable {
            command.env("CHAT_NODE_NAME", variable);
        }
        let running = crate::support::programs::RunningProgram::new(&mut command);
        let name = running.ready["nodes"][0]["name"]
            .as_str()
            .unwrap()
            .to_owned();
        assert_eq!(running.stop().code(), Some(0));
        name
    };
    assert_eq!(name(None, &[]), "n1");
    let folder = space.path(".config/chat");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("config.toml"), "[node]\nname = \"file\"\n").unwrap();
    assert_eq!(name(None, &[]), "file");
    assert_eq!(name(Some("variable"), &[]), "variable");
    assert_eq!(name(Some("variable"), &["--name", "option"]), "option");
    let data = space.path(".local/share/chat");
    for node in ["n1", "file", "variable", "option"] {
        assert!(data.join(node).is_dir(), "{node} has its folder");
    }
}

#[test]
fn each_unoptimised_server_says_so_in_one_line_on_standard_error() {
    let port = crate::support::reusable_address().port().to_string();
    for (program, arguments) in [
        ("chat-node", &FREE_PORTS[..]),
        (
            "chat-web",
            &[
                "--listen",
                "127.0.0.1:0",
                "--node",
                &format!("127.0.0.1:{port}"),
            ],
        ),
        ("chat", &["up", "--ports", "0", "--web", "127.0.0.1:0"]),
    ] {
        let space = Workspace::new();
        let mut command = space.command(program, &[arguments, &["--ready-fd", "1"]].concat());
        command.stderr(std::fs::File::create(space.path("log")).unwrap());
        crate::support::programs::RunningProgram::new(&mut command).stop();
        let log = std::fs::read_to_string(space.path("log")).unwrap();
        let expected = usize::from(cfg!(debug_assertions));
        assert_eq!(
            log.matches("unoptimised").count(),
            expected,
            "{program}: {log}"
        );
    }
}

#[test]
fn every_program_reports_the_line_and_key_of_a_wrong_setting() {
    let space = Workspace::new();
    let file = space.path("broken.toml");
    std::fs::write(
        &file,
        "[node]\nrate = 5\nlisten = true\n[web]\nlisten = []\n[tui]\nx = 1\n",
    )
    .unwrap();
    let config = ["--config", path_str(&file)];
    space
        .run("chat-node", &config)
        .assert_error(2, &["broken.toml:3", "\"listen\"", "a string"]);
    space
        .run("chat-web", &config)
        .assert_error(2, &["broken.toml:5", "\"listen\""]);
    space
        .run("chat-tui", &config)
        .assert_error(2, &["broken.toml:7", "\"x\"", "[tui]"]);
    let nowhere = space.path("nowhere.toml");
    let missing = space.run("chat-node", &["--config", path_str(&nowhere)]);
    missing.assert_error(2, &["nowhere.toml", "cannot be read"]);
}

#[test]
fn a_configuration_can_be_checked_without_starting_anything() {
    let space = Workspace::new();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let listen = taken.local_addr().unwrap().to_string();
    let good = space.run("chat-node", &["--check-config", "--listen", &listen]);
    assert_eq!(good.assert_success(), "the configuration is good\n");
    let short = space.path("short");
    std::fs::write(&short, "short").unwrap();
    let bad = space.run(
        "chat-node",
        &["--check-config", "--secret-file", path_str(&short)],
    );
    bad.assert_error(2, &["--secret-file", "32 bytes"]);
}

#[test]
fn an_error_about_the_former_secret_names_its_own_option() {
    let space = Workspace::new();
    let missing = space.path("missing");
    let options = ["--check-config", "--former-secret-file", path_str(&missing)];
    space
        .run("chat-node", &options)
        .assert_error(2, &["--former-secret-file", "cannot be read"]);
}

#[test]
fn checking_a_configuration_finds_a_port_that_is_given_twice() {
    let space = Workspace::new();
    let local = "127.0.0.1:7000";
    let wildcard = "0.0.0.0:7000";
    for (command, first, second) in [
        ("node", "--listen", "--metrics"),
        ("node", "--listen", "--peer"),
        ("web", "--listen", "--ssh"),
        ("up", "--web", "--irc"),
    ] {
        let check = |one: &str, other: &str| {
            space.run(
                "chat",
                &[command, "--check-config", first, one, second, other],
            )
        };
        check(local, local).assert_error(2, &[first, second, "the same port"]);
        check(wildcard, local).assert_error(2, &[first, second, "the same port"]);
        check(local, "127.0.0.2:7000").assert_success();
    }
}

#[test]
fn the_chat_command_runs_the_other_programs() {
    let space = Workspace::new();
    for (command, program) in [
        ("tui", "chat-tui"),
        ("node", "chat-node"),
        ("web", "chat-web"),
    ] {
        let help = space.run(program, &["--help"]).assert_success();
        assert_eq!(
            space.run("chat", &[command, "--help"]).assert_success(),
            help
        );
    }
    let checked = space.run("chat", &["node", "--check-config", "9001", "9002"]);
    assert_eq!(checked.assert_success(), "the configuration is good\n");
}

#[test]
fn wrong_arguments_cause_exit_code_2_and_an_error_naming_the_option() {
    let space = Workspace::new();
    for arguments in [
        &["9001", "--listen", "127.0.0.1:0"][..],
        &["9001", "--peer", "127.0.0.1:0"],
        &["9001", "--name", "n1"],
        &["--listen", "here"],
        &["--rate", "many"],
        &["--unknown"],
    ] {
        let ended = space.run("chat-node", arguments);
        let option = arguments
            .iter()
            .find(|word| word.starts_with("--"))
            .unwrap();
        assert_eq!(ended.code, Some(2), "{ended:?}");
        assert!(ended.err.contains(option), "{ended:?}");
    }
    space
        .run("chat-node", &["9001", "9001"])
        .assert_error(2, &["n1", "once"]);
    assert_eq!(space.run("chat", &["send"]).code, Some(2));
}

#[test]
fn a_peer_on_another_machine_needs_a_secret() {
    let space = Workspace::new();
    let far = ["--listen", "127.0.0.1:0", "--peer", "0.0.0.0:0"];
    space
        .run("chat-node", &far)
        .assert_error(2, &["--peer 0.0.0.0:0", "CHAT_SECRET_KEY", "--secret-file"]);
    let join = [&FREE_PORTS[..], &["--join", "10.0.0.1:9999"]].concat();
    space
        .run("chat-node", &join)
        .assert_error(2, &["--join 10.0.0.1:9999", "CHAT_SECRET_KEY"]);
    let web = ["--listen", "127.0.0.1:0", "--node", "10.0.0.1:9001"];
    space
        .run("chat-web", &web)
        .assert_error(2, &["--node 10.0.0.1:9001", "CHAT_SECRET_KEY"]);
    let short = space
        .command("chat-node", &FREE_PORTS)
        .env("CHAT_SECRET_KEY", "x")
        .output()
        .unwrap();
    assert_eq!(short.status.code(), Some(2));
    assert!(
        !space.path(".local/share/chat").exists(),
        "nothing was made"
    );
}

#[test]
fn a_program_refuses_to_start_on_a_taken_port_and_names_the_option() {
    let space = Workspace::new();
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = other.local_addr().unwrap().to_string();
    let port = other.local_addr().unwrap().port().to_string();
    // The test's listener accepts connections but sends nothing, like an unrelated program on that port.
    let words = [taken.as_str(), "--listen"];
    space
        .run("chat-node", &["--listen", &taken, "--peer", "127.0.0.1:0"])
        .assert_error(1, &words);
    space
        .run("chat-web", &["--listen", &taken])
        .assert_error(1, &words);
    let peer = space.run("chat-node", &["--listen", "127.0.0.1:0", "--peer", &taken]);
    peer.assert_error(1, &[&taken, "--peer"]);
    let ports = format!("0,{port}");
    space
        .run("chat", &["up", "--ports", &ports, "--no-web"])
        .assert_error(1, &[&taken, "--ports"]);
    space
        .run("chat", &["up", "--ports", "0", "--web", &taken])
        .assert_error(1, &[&taken, "--web"]);
    assert!(
        !space.path(".local/share/chat/n1").exists(),
        "no node was started"
    );
}

#[test]
fn listening_on_an_address_of_another_machine_fails_with_a_clear_error() {
    let space = Workspace::new();
    // No machine has this address, because RFC 5737 reserves it for documentation.
    space
        .run("chat-web", &["--listen", "192.0.2.1:8080"])
        .assert_error(
            1,
            &["--listen 192.0.2.1:8080", "not an address of this machine"],
        );
}

#[test]
fn if_chat_already_uses_the_port_the_error_says_how_to_connect() {
    let space = Workspace::new();
    let up = space.start("chat", &["up", "--ports", "0", "--web", "127.0.0.1:0"]);
    let address = up.address();
    let again = space.run(
        "chat-node",
        &["--listen", &address, "--peer", "127.0.0.1:0"],
    );
    again.assert_error(1, &["n1", &format!("chat-tui --node {address}")]);
    let web = up.ready["web"].as_str().unwrap();
    let again = space.run("chat-web", &["--listen", web]);
    again.assert_error(1, &[&format!("http://{web}"), "--listen"]);
    assert_eq!(up.stop().code(), Some(0));
}

#[test]
fn the_error_names_a_folder_that_cannot_be_written() {
    let space = Workspace::new();
    let file = space.path("file");
    std::fs::write(&file, "").unwrap();
    let inside = file.join("n1");
    let arguments = [&FREE_PORTS[..], &["--data", path_str(&inside)]].concat();
    space
        .run("chat-node", &arguments)
        .assert_error(1, &[path_str(&inside)]);
    let mut command = space.command("chat-node", &FREE_PORTS);
    let homeless = command.env("XDG_DATA_HOME", &file).output().unwrap();
    assert_eq!(homeless.status.code(), Some(1));
    let err = String::from_utf8(homeless.stderr).unwrap();
    assert!(
        err.contains("secret") && err.contains("CHAT_SECRET_KEY"),
        "{err}"
    );
}

#[test]
fn a_second_node_process_cannot_use_the_same_data_folder() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let data = space.path("n1");
    let arguments = [&FREE_PORTS[..], &["--data", path_str(&data)]].concat();
    space
        .run("chat-node", &arguments)
        .assert_error(1, &[path_str(&data)]);
    let address = node.address();
    let send = ["send", "--node", &address, "--room", "ops", "still here"];
    space.run("chat", &send).assert_success();
}

#[test]
fn nodes_of_one_user_that_start_at_once_share_one_secret() {
    let space = Workspace::new();
    let (one, two) = std::thread::scope(|scope| {
        let start = |name: &'static str| {
            let space = &space;
            scope.spawn(move || space.node(name, &[]))
        };
        let one = start("n1");
        let two = start("n2");
        (one.join().unwrap(), two.join().unwrap())
    });
    let secret = std::fs::metadata(space.path(".local/share/chat/secret")).unwrap();
    assert_eq!(
        std::os::unix::fs::PermissionsExt::mode(&secret.permissions()) & 0o777,
        0o600
    );
    // Each node accepts a token that the other has signed, because both have the same secret.
    let uid = |address: &str| {
        space
            .run(
                "chat",
                &["send", "--node", address, "--room", "ops", "hello"],
            )
            .assert_success();
        let tail = space
            .run(
                "chat",
                &["tail", "--node", address, "--room", "ops", "--json"],
            )
            .assert_success();
        let message: serde_json::Value =
            serde_json::from_str(tail.lines().next().unwrap()).unwrap();
        message["uid"].clone()
    };
    assert_eq!(uid(&one.address()), uid(&two.address()));
}

#[test]
fn several_nodes_in_one_process_have_separate_names_and_data_folders() {
    let space = Workspace::new();
    let nodes = space.start(
        "chat-node",
        &["0", "0", "--data", path_str(&space.path("data"))],
    );
    let names: Vec<_> = [0, 1]
        .map(|at| nodes.ready["nodes"][at]["name"].clone())
        .into();
    assert_eq!(names, ["n1", "n2"]);
    assert!(space.path("data/n1").is_dir() && space.path("data/n2").is_dir());
    assert_eq!(nodes.stop().code(), Some(0));
}

#[test]
fn empty_variables_are_ignored_and_flags_can_be_set_by_variables() {
    let space = Workspace::new();
    let mut command = space.command("chat-node", &FREE_PORTS);
    command
        .env("CHAT_NODE_RATE", "")
        .env("CHAT_NODE_CHECK_CONFIG", "yes");
    let output = command.output().unwrap();
    assert_eq!(
        String::from_utf8(output.stdout).unwrap(),
        "the configuration is good\n"
    );
    // The error names the environment variable or the command-line option that holds the wrong value.
    let wrong = |arguments: &[&str], variable: &str| {
        let mut command = space.command("chat-node", arguments);
        let output = command.env(variable, "many").output().unwrap();
        assert_eq!(output.status.code(), Some(2));
        String::from_utf8(output.stderr).unwrap()
    };
    let said = wrong(&FREE_PORTS, "CHAT_NODE_RATE");
    assert!(said.contains("'many' for 'CHAT_NODE_RATE'"), "{said}");
    let said = wrong(&["--copies", "1"], "CHAT_NODE_LISTEN");
    assert!(said.contains("'many' for 'CHAT_NODE_LISTEN'"), "{said}");
    let said = wrong(&["--rate=many"], "CHAT_NODE_RATE");
    assert!(said.contains("'many' for '--rate"), "{said}");
}
