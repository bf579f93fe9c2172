//! Tests how a node signs in at NATS, and what it does if a server refuses it or is about to shut down.

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;

use serde_json::json;

use super::keys::{Key, Operator};
use super::servers::{NatsServers, ServerProcess};
use crate::support::cluster::wait_until;
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::{Client, reusable_address};

/// A node whose log is in a file.
struct LoggedNode<'a> {
    space: &'a Workspace,
    name: &'a str,
    program: RunningProgram,
}

impl<'a> LoggedNode<'a> {
    fn start(space: &'a Workspace, name: &'a str, options: &[&str]) -> LoggedNode<'a> {
        let usual = ["--name", name, "--listen", "127.0.0.1:0", "--ready-fd", "1"];
        let mut command = space.command("chat-node", &[&usual, options].concat());
        command.stderr(File::create(space.path(&format!("{name}.log"))).unwrap());
        let program = RunningProgram::new(&mut command);
        LoggedNode {
            space,
            name,
            program,
        }
    }

    fn log(&self) -> String {
        fs::read_to_string(self.space.path(&format!("{}.log", self.name))).unwrap()
    }

    async fn wait_for_log(&self, words: &str) {
        wait_until(words, async || self.log().contains(words)).await;
    }

    fn status(&self) -> ProgramOutput {
        let address = self.program.address();
        self.space.run("chat", &["status", "--node", &address])
    }

    async fn wait_for_link(&self, other: &str) {
        wait_until("the nodes are linked", async || {
            let status = self.status();
            status.code == Some(0) && status.out.contains(other)
        })
        .await;
    }
}

async fn start_server(address: &str, config: &str) -> ServerProcess {
    let server = ServerProcess::start(&format!("listen: {address}\n{config}"));
    wait_until("the server listens", async || {
        tokio::net::TcpStream::connect(address).await.is_ok()
    })
    .await;
    server
}

fn write_login(space: &Workspace, content: &str) -> String {
    let file = space.path("login");
    fs::write(&file, content).unwrap();
    path_str(&file).to_owned()
}

fn user_who_may(publish: &str, subscribe: &str) -> String {
    format!(
        "authorization {{ users: [{{user: chat, password: pw, permissions: {{publish: {publish}, subscribe: {subscribe}}}}}] }}"
    )
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn refused_subjects_fail_the_status_until_the_server_permits_them() {
    let space = Workspace::new();
    let address = reusable_address().to_string();
    let server = start_server(&address, &user_who_may("other", "other")).await;
    let url = format!("nats://chat:pw@{address}");
    let [one, two] = ["n1", "n2"].map(|name| LoggedNode::start(&space, name, &["--nats", &url]));
    let status = one.status();
    status.assert_error(1, &["subscribe to chat.main.events.*", "lets nobody in"]);
    assert!(status.out.contains("refused by NATS"), "{status:?}");

    let all = r#""chat.main.>""#;
    server.reload(&format!("listen: {address}\n{}", user_who_may(all, all)));
    one.wait_for_link("n2").await;
    assert_eq!(two.log().matches("Violation").count(), 1, "{}", two.log());
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_that_may_not_publish_its_events_says_so_although_it_is_linked() {
    let space = Workspace::new();
    let address = reusable_address().to_string();
    let user = user_who_may(r#"{deny: "chat.main.events.>"}"#, r#"">""#);
    let _server = start_server(&address, &user).await;
    let url = format!("nats://chat:pw@{address}");
    let [one, _two] = ["n1", "n2"].map(|name| LoggedNode::start(&space, name, &["--nats", &url]));
    one.wait_for_link("n2").await;
    let send = [
        "send",
        "--node",
        &one.program.address(),
        "--room",
        "a",
        "hi",
    ];
    space.run("chat", &send).assert_success();
    one.wait_for_log("Violation").await;
    one.status()
        .assert_error(1, &["n1", "publish to chat.main.events."]);
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_takes_the_server_that_accepts_it_and_names_the_others() {
    let space = Workspace::new();
    let [good, other, small] = [(); 3].map(|()| reusable_address().to_string());
    let _servers = [
        start_server(&good, "authorization { token: right }").await,
        start_server(&other, "authorization { token: other }").await,
        start_server(&small, "authorization { token: right }\nmax_payload: 65536").await,
    ];
    let urls = format!("right@{other},{small},{good}");
    let nodes =
        ["n1", "n2", "n3", "n4"].map(|name| LoggedNode::start(&space, name, &["--nats", &urls]));
    for node in &nodes[1..] {
        nodes[0].wait_for_link(node.name).await;
        let log = node.log();
        assert!(
            log.contains(&format!("{other}: authorization")) && !log.contains(&good),
            "{log}"
        );
    }
    let only_bad = format!("right@{other},{small}");
    space
        .run(
            "chat-node",
            &["--listen", "127.0.0.1:0", "--nats", &only_bad],
        )
        .assert_error(1, &["rejects the user or the password", "max_payload"]);
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn nodes_leave_a_server_in_lame_duck_mode_once_another_one_accepts_them() {
    let space = Workspace::new();
    let [old, new] = [(); 2].map(|()| reusable_address().to_string());
    let duck = start_server(&old, "lame_duck_grace_period: 100s").await;
    let urls = format!("{old},{new}");
    let nodes = ["n1", "n2"].map(|name| LoggedNode::start(&space, name, &["--nats", &urls]));
    nodes[0].wait_for_link("n2").await;
    duck.signal("-USR2");
    for node in &nodes {
        node.wait_for_log("lame duck mode").await;
    }
    nodes[0].status().assert_success();

    let _server = start_server(&new, "").await;
    for node in &nodes {
        node.wait_for_log("changes to another NATS server").await;
    }
    let mut alice = Client::connect(nodes[0].program.address().parse().unwrap()).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let send = json!({"type": "send", "room": "lobby", "text": "still there?", "nonce": "n"});
    wait_until("n2 has it", async || {
        alice.request(send.clone()).await["copies"] == 2
    })
    .await;
}

/// Starts two nodes with the login in a file, and waits until they are linked.
async fn link_with_login(urls: &str, login: &str) {
    let space = Workspace::new();
    let file = write_login(&space, login);
    let options = ["--nats", urls, "--nats-credentials", &file];
    let nodes = ["n1", "n2"].map(|name| LoggedNode::start(&space, name, &options));
    nodes[0].wait_for_link("n2").await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn nodes_sign_in_with_a_password_in_a_file() {
    let servers = NatsServers::started().await;
    link_with_login(&servers.address(0).to_string(), "chat:CHAT-PASSWORD\n").await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn nodes_sign_in_with_an_nkey_seed() {
    let user = Key::new('U');
    let address = reusable_address().to_string();
    let config = format!("authorization {{ users: [{{nkey: {}}}] }}", user.public());
    let _server = start_server(&address, &config).await;
    link_with_login(&address, &user.seed()).await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn nodes_sign_in_with_a_jwt_and_take_a_renewed_one_without_a_restart() {
    let space = Workspace::new();
    let address = reusable_address().to_string();
    let first = Operator::new();
    let second = Operator::new();
    let server = start_server(&address, &first.server_config()).await;
    let file = write_login(&space, &second.credentials());
    let options = ["--nats", &address, "--nats-credentials", &file];
    space
        .run(
            "chat-node",
            &[&options[..], &["--listen", "127.0.0.1:0", "--log", "error"]].concat(),
        )
        .assert_error(1, &["NATS rejects the login in", &file]);

    write_login(&space, &first.credentials());
    let node = LoggedNode::start(&space, "n1", &options);
    node.status().assert_success();
    drop(server);
    let _server = start_server(&address, &second.server_config()).await;
    node.wait_for_log("authorization violation").await;
    write_login(&space, &second.credentials());
    node.wait_for_log("NATS is back").await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_certificate_that_is_its_own_authority_is_explained() {
    let space = Workspace::new();
    let address = reusable_address().to_string();
    let key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let cert_file = space.path("cert.pem");
    let key_file = space.path("key.pem");
    fs::write(&cert_file, params.self_signed(&key).unwrap().pem()).unwrap();
    fs::write(&key_file, key.serialize_pem()).unwrap();
    let config = format!("tls {{ cert_file: {cert_file:?}, key_file: {key_file:?} }}");
    let _server = start_server(&address, &config).await;
    let node = LoggedNode::start(&space, "n1", &["--nats", &format!("tls://{address}")]);
    node.wait_for_log("CA:FALSE").await;
}

#[test]
fn a_login_file_that_cannot_be_used_is_wrong_usage() {
    let space = Workspace::new();
    for (url, login, why) in [
        ("127.0.0.1", Key::new('A').seed(), "not a user's"),
        ("token@127.0.0.1", Key::new('U').seed(), "has a login too"),
    ] {
        let file = write_login(&space, &login);
        let options = ["--check-config", "--nats", url, "--nats-credentials", &file];
        let output = space.run("chat-node", &options);
        output.assert_error(2, &[&file, why]);
        assert!(!output.err.contains(&login));
    }
}

#[test]
fn a_password_in_a_file_that_all_can_read_gets_a_warning() {
    let space = Workspace::new();
    let config = space.path("config.toml");
    let login = write_login(&space, "chat:pw");
    for (settings, file) in [
        ("nats = 'chat:pw@127.0.0.1'".to_owned(), path_str(&config)),
        (
            format!("nats = '127.0.0.1'\nnats-credentials = '{login}'"),
            &login,
        ),
    ] {
        fs::write(&config, format!("[node]\n{settings}\n")).unwrap();
        for (mode, warns) in [(0o644, true), (0o640, false)] {
            fs::set_permissions(file, fs::Permissions::from_mode(mode)).unwrap();
            let output = space.run(
                "chat-node",
                &["--check-config", "--config", path_str(&config)],
            );
            assert_eq!(
                output.err.contains("all users may read"),
                warns,
                "{output:?}"
            );
            output.assert_success();
        }
    }
}
