//! `chat login` and `chat logout` on a machine without a node.

use super::*;

impl Team {
    fn laptop(&self, line: &str) -> ProgramOutput {
        self.home.run("chat", &Vec::from_iter(line.split(' ')))
    }

    fn login(&self, name: &str, password: &str) -> ProgramOutput {
        self.home.run_with(
            "chat",
            &[
                "login",
                &self.node.node.listen.to_string(),
                "--name",
                name,
                "--save-as",
                "acme",
            ],
            &format!("{password}\n"),
        )
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sign_in_by_the_terminal_client_is_enough_if_there_is_no_other_chat() {
    let team = Team::start().await;
    let home = crate::support::terminal::HomeDir::new();
    let _terminal = super::terminal::as_olga(&team, &home);
    let listed = std::process::Command::new(env!("CARGO_BIN_EXE_chat"))
        .args(["room", "list"])
        .env_clear()
        .env("HOME", home.path())
        .env("XDG_STATE_HOME", home.path().join("state"))
        .output()
        .unwrap();
    assert!(
        String::from_utf8_lossy(&listed.stdout).contains("design"),
        "{listed:?}"
    );
}

#[test]
fn a_login_that_reaches_no_node_says_how_to_name_the_web_app() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = silent.local_addr().unwrap().to_string();
    Workspace::new()
        .run_with("chat", &["login", &address, "--name", "olga"], PASSWORD)
        .assert_error(1, &["cannot connect", "begin it with https://"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_owner_manages_the_chat_from_a_laptop_until_logout() {
    let team = Team::start().await;
    team.laptop("user list")
        .assert_error(1, &["chat login URL"]);
    assert_eq!(team.login("olga", "not the password").code, Some(1));
    team.login("olga", PASSWORD).assert_success();
    for line in [
        "user role bob administrator",
        "room rename design art",
        "group set oncall bob",
        "room create &plans",
        "room members &plans --add bob",
        "send ops rollback",
        "send ops again --chat acme",
    ] {
        team.laptop(line).assert_success();
    }
    assert!(
        team.laptop("--chat acme audit-log")
            .assert_success()
            .contains("olga made bob an administrator")
    );
    assert!(
        team.laptop("search rollback")
            .assert_success()
            .contains("ops   olga  rollback")
    );
    for line in [
        "user role bob owner",
        "user reset-2fa bob",
        "import list",
        "team sign-out-all --yes",
        "machine forget n2",
    ] {
        let ran = team.laptop(line);
        assert!(
            ran.code == Some(1) && ran.err.contains("machine"),
            "{ran:?}"
        );
    }
    team.laptop("user --chat other").assert_error(2, &["acme"]);
    team.laptop("logout").assert_success();
    team.laptop("user list")
        .assert_error(1, &["chat login URL"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_account_of_a_named_chat_overrides_a_configured_name() {
    let team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    let mut send = team
        .home
        .command("chat", &["send", "--chat", "acme", "ops", "rollback"]);
    let sent = send.env("USER", "olga").env("CHAT_NAME", "ann").output();
    ProgramOutput::from_output(&sent.unwrap()).assert_success();
    let found = team.laptop("search rollback").assert_success();
    assert!(found.contains("ops   olga  rollback"), "{found}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_signs_in_by_a_code_and_can_do_only_what_members_can() {
    let mut team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    let devices = json!({"type": "devices"});
    let before = accepted(&mut team.bob, devices.clone()).await;
    let replacing = team.login("bob", PASSWORD);
    assert!(
        replacing.code == Some(2) && replacing.err.contains("are olga in this chat"),
        "{replacing:?}"
    );
    let after = accepted(&mut team.bob, devices).await;
    let count = |answer: &Value| answer["devices"].as_array().unwrap().len();
    assert_eq!(count(&after), count(&before), "{after}");
    let code = accepted(&mut team.bob, json!({"type": "ticket", "for": "device"})).await;
    let signed_in = team
        .laptop(&format!(
            "login {} --code {} --yes",
            team.node.node.listen,
            code["ticket"].as_str().unwrap()
        ))
        .assert_success();
    assert!(signed_in.contains("as bob"), "{signed_in}");
    team.laptop("app create cron --room ops").assert_success();
    team.laptop("room create tea").assert_success();
    assert!(team.laptop("room list").assert_success().contains("tea"));
    team.laptop("user list")
        .assert_error(1, &["only an administrator"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_starts_on_the_laptop_does_not_get_the_commands_for_the_team() {
    let team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    let trial = team.home.node("trial", &[]);
    team.laptop("user ban bob")
        .assert_error(2, &["--chat", "--data"]);
    assert!(
        team.laptop("import list")
            .err
            .contains("not with your account in acme")
    );
    let choices: Value =
        serde_json::from_str(&team.laptop("whoami --json").assert_success()).unwrap();
    assert_eq!(
        [&choices[0]["account"], &choices[3]["account"]],
        ["olga", "the operator"]
    );
    drop(trial);
    for line in ["user ban bob", "room archive ops"] {
        team.laptop(line).assert_error(1, &["no node"]);
    }
    team.laptop("user ban bob --chat acme").assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_at_another_address_replaces_the_previous_one() {
    let team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    team.laptop("logout").assert_success();
    let address = format!("localhost:{}", team.node.node.listen.port());
    team.home
        .run_with("chat", &["login", &address, "--name", "olga"], PASSWORD)
        .assert_success();
    let chats = team.laptop("login").assert_success();
    assert!(chats.contains(&format!("acme  {address}  olga")), "{chats}");
    team.laptop("user --2fa off").assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sign_in_of_another_chat_does_not_count_after_logout() {
    let team = Team::start().await;
    let elsewhere = Workspace::new();
    let other = elsewhere.node("other", &[]);
    let address = other.address();
    let mut bob = Client::connect(address.parse().unwrap()).await;
    bob.user_join(json!({"name": "bob"})).await;
    accepted(&mut bob, json!({"type": "password", "new": PASSWORD})).await;
    team.home
        .run_with("chat", &["login", &address, "--name", "bob"], PASSWORD)
        .assert_success();
    team.login("olga", PASSWORD).assert_success();
    team.laptop("logout").assert_success();
    assert_eq!(
        team.laptop("login").assert_success().matches("bob").count(),
        1
    );
    team.login("olga", PASSWORD).assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn send_creates_no_room_of_a_name_that_means_something_else() {
    let mut team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    for line in ["room create &leads", "group set oncall bob"] {
        team.laptop(line).assert_success();
    }
    for (line, meant) in [
        ("send Bob hi", "@bob"),
        ("send leads hi", "'&leads'"),
        ("send oncall --urgent hi", "@oncall"),
        ("send @oncall hi", "group"),
    ] {
        team.laptop(line).assert_error(1, &[meant]);
    }
    assert_eq!(team.laptop("send #bob hi").code, Some(1));
    assert_eq!(rows(&mut team.olga, "rooms", "bob").await, [Value::Null; 0]);
    team.laptop("room create bob").assert_success();
    for line in ["send #bob hi", "send bob again"] {
        assert_eq!(team.laptop(line).code, Some(0), "{line}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_login_beside_a_running_node_commands_say_that_they_use_the_node() {
    let team = Team::start().await;
    let _trial = team.home.node("trial", &[]);
    team.login("olga", PASSWORD).assert_success();
    for line in ["import list", "status"] {
        assert!(team.laptop(line).err.contains("acme"), "{line}");
    }
    team.laptop("logout --chat acme").assert_success();
    assert_eq!(team.laptop("import list").err, "");
}

#[tokio::test(flavor = "multi_thread")]
async fn logout_fails_unless_the_token_is_revoked() {
    let mut team = Team::start().await;
    team.login("olga", PASSWORD).assert_success();
    accepted(&mut team.olga, json!({"type": "sign_out", "others": true})).await;
    team.laptop("logout").assert_success();

    team.login("olga", PASSWORD).assert_success();
    let Team { node, home, .. } = team;
    node.stop().await;
    let output = home.run("chat", &["logout"]);
    assert_eq!((output.code, &output.out[..]), (Some(1), ""));
    assert!(
        output.err.contains("still valid") && output.err.contains("/devices"),
        "{output:?}"
    );
    let tokens = std::fs::read_dir(home.path(".local/state/chat/tokens"));
    assert_eq!(tokens.unwrap().count(), 0);
}
