//! Tests `chat doctor` on chats with the mistakes that operators make.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use serde_json::{Value, json};

use crate::support::cluster::wait_until;
use crate::support::programs::{DEADLINE, RunningProgram, Workspace, path_str, pause_between_runs};
use crate::support::reusable_address;
use crate::web::tls::CertificateFiles;

/// Runs the doctor until it has a finding of this level and topic. Returns its text and its fix.
pub fn finding(space: &Workspace, options: &[&str], level: &str, topic: &str) -> String {
    let began = Instant::now();
    loop {
        let said = space.run("chat", &[&["doctor", "--json"], options].concat());
        let report: Value = serde_json::from_str(&said.out).expect(&said.err);
        let findings = report["findings"].as_array().unwrap();
        let has_problem = findings.iter().any(|one| one["level"] == "problem");
        assert_eq!(said.code, Some(i32::from(has_problem)), "{said:?}");
        let is_wanted = |one: &&Value| one["level"] == level && one["topic"] == topic;
        if let Some(one) = findings.iter().find(is_wanted) {
            return format!("{} {}", one["text"], one["fix"]);
        }
        assert!(
            began.elapsed() < DEADLINE,
            "no {level} of {topic}: {report}"
        );
        pause_between_runs();
    }
}

fn start_bridge(
    space: &Workspace,
    node: &RunningProgram,
    more: &[&str],
) -> (RunningProgram, String) {
    let usual = ["--listen", "127.0.0.1:0", "--node", &node.address()];
    let bridge = space.start("chat-web", &[&usual[..], more].concat());
    let address = bridge.ready["web"].as_str().unwrap().to_owned();
    (bridge, address)
}

fn other_secret(space: &Workspace) -> String {
    let file = space.path("other-secret");
    std::fs::write(&file, "x".repeat(32)).unwrap();
    path_str(&file).to_owned()
}

#[test]
fn a_chat_that_is_set_up_well_has_no_problem_and_no_warning() {
    let space = Workspace::new();
    let files = CertificateFiles::new();
    files.renew();
    let n1 = space.node("n1", &["--keep-free", "1MiB"]);
    let _n2 = space.node("n2", &["--join", &n1.peer_address(), "--keep-free", "1MiB"]);
    let certificate = files.certificate();
    let key = files.key();
    let tls = [
        "--tls-cert",
        path_str(&certificate),
        "--tls-key",
        path_str(&key),
    ];
    let (_bridge, address) = start_bridge(&space, &n1, &tls);
    let web_url = format!("https://{}", address.replace("127.0.0.1", "localhost"));
    let options = ["--public-url", &web_url, "--ca", path_str(&certificate)];
    assert!(finding(&space, &options, "warning", "backup").contains("chat backup"));
    space
        .run("chat", &["backup", path_str(&space.path("saved"))])
        .assert_success();
    finding(&space, &options, "ok", "ports");
    finding(&space, &options, "ok", "websocket");
    let report = space
        .run("chat", &[&["doctor"], &options[..]].concat())
        .assert_success();
    let topics = report
        .lines()
        .filter_map(|line| line.strip_prefix("ok")?.split_whitespace().next());
    let all =
        "ports secret clocks disk versions access backup address certificate websocket uploads";
    assert_eq!(Vec::from_iter(topics).join(" "), all, "{report}");
    assert!(report.ends_with("0 problems, 0 warnings\n"), "{report}");
    let untrusted = finding(&space, &options[..2], "problem", "certificate");
    assert!(untrusted.contains("not trusted"), "{untrusted}");
}

#[test]
fn without_a_node_it_says_how_to_start_one() {
    assert!(finding(&Workspace::new(), &[], "problem", "node").contains("chat up"));
}

#[test]
fn it_says_why_the_node_has_not_started_until_the_node_runs() {
    let space = Workspace::new();
    space.node("n1", &[]).stop();
    let log = space.path("n1/log.sqlite3");
    let whole = std::fs::read(&log).unwrap();
    std::fs::write(&log, "no database").unwrap();
    let started = space.node_command("n1", &[]).output().unwrap();
    assert!(!started.status.success());
    let said = finding(&space, &[], "problem", "node");
    assert!(said.contains("log.sqlite3"), "{said}");

    std::fs::write(&log, whole).unwrap();
    space.node("n1", &[]).stop();
    assert!(!finding(&space, &[], "problem", "node").contains("has failed"));
}

#[test]
fn the_operators_commands_find_the_stopped_node_that_has_run_last() {
    let space = Workspace::new();
    space.node("trial", &[]).stop();
    space.node("n1", &[]).stop();
    let data = space.path("n1");
    let file = space.path("backup");
    space
        .run("chat", &["backup", path_str(&file)])
        .assert_success();
    let forget = space.run("chat", &["machine", "forget", "n2", "--yes"]);
    forget.assert_error(1, &[path_str(&data)]);
}

#[test]
fn a_node_that_has_stopped_is_named() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let _n2 = space.node("n2", &["--join", &n1.peer_address()]);
    finding(&space, &[], "ok", "ports");
    n1.kill();
    let said = finding(&space, &[], "problem", "ports");
    assert!(
        said.contains("n1 (") && said.contains("machine forget"),
        "{said}"
    );
}

#[test]
fn a_forgotten_node_is_no_longer_dialed_although_join_names_it() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let join = ["--join", &n1.peer_address()];
    let n2 = space.node("n2", &join);
    finding(&space, &[], "ok", "ports");
    n1.kill();
    finding(&space, &[], "problem", "ports");
    let forget = ["machine", "forget", "n1", "--yes"];
    space.run("chat", &forget).assert_success();
    finding(&space, &[], "ok", "ports");
    n2.stop();

    let _n2 = space.node("n2", &join);
    finding(&space, &[], "ok", "ports");
}

#[tokio::test]
async fn two_nodes_that_have_forgotten_each_other_link_again_when_the_second_starts() {
    let space = Workspace::new();
    let ports = [(); 2].map(|()| reusable_address().to_string());
    let start = |name: &str, port: usize| {
        let data = space.path(name);
        let own = [
            "--name",
            name,
            "--data",
            path_str(&data),
            "--listen",
            "127.0.0.1:0",
        ];
        let peers = ["--peer", &ports[port], "--join", &ports[1 - port]];
        space.start("chat-node", &[&own[..], &peers].concat())
    };
    let nodes = [start("n1", 0), start("n2", 1)];
    // A link is not enough: a node that stops before it serves is still new at its next start, and waits for `--join`.
    for node in &nodes {
        let mut client = node.connect().await;
        wait_until("the node serves", async || {
            client.request(json!({"type": "node_state"})).await["serves"] == true
        })
        .await;
    }
    for node in nodes {
        node.stop();
    }
    for (name, port, other) in [("n1", 0, "n2"), ("n2", 1, "n1")] {
        let node = start(name, port);
        let forget = ["machine", "forget", other, "--yes"];
        space.run("chat", &forget).assert_success();
        assert!(finding(&space, &[], "ok", "ports").contains("only node"));
        node.stop();
    }
    let _nodes = [start("n1", 0), start("n2", 1)];
    wait_until("the nodes are linked", async || {
        finding(&space, &[], "ok", "ports").contains("2 nodes")
    })
    .await;
}

#[test]
fn joining_the_port_for_clients_is_recognized() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let _n2 = space.node("n2", &["--join", &n1.address()]);
    assert!(finding(&space, &[], "problem", "ports").contains("--peer port"));
}

#[test]
fn a_node_with_another_secret_is_recognized() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let _n2 = space.node(
        "n2",
        &[
            "--join",
            &n1.peer_address(),
            "--secret-file",
            &other_secret(&space),
        ],
    );
    assert!(finding(&space, &[], "problem", "secret").contains("another secret"));
}

#[test]
fn a_bridge_with_another_secret_is_recognized() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let (_bridge, address) = start_bridge(&space, &node, &["--secret-file", &other_secret(&space)]);
    assert!(finding(&space, &[], "warning", "address").contains("no bridge is linked"));
    let said = finding(
        &space,
        &["--public-url", &format!("http://{address}")],
        "problem",
        "secret",
    );
    assert!(said.contains("--secret-file"), "{said}");
}

#[test]
fn a_secret_that_others_can_read_gets_its_chmod() {
    let space = Workspace::new();
    let _node = space.node("n1", &[]);
    let file = space.path(".local/share/chat/secret");
    std::fs::set_permissions(&file, Permissions::from_mode(0o644)).unwrap();
    let said = finding(&space, &[], "problem", "secret");
    assert!(
        said.contains(&format!("chmod 600 {}", file.display())),
        "{said}"
    );
}

#[test]
fn a_disk_that_takes_no_files_is_a_problem() {
    let space = Workspace::new();
    let _node = space.node("n1", &["--keep-free", "9000TiB"]);
    assert!(finding(&space, &[], "problem", "disk").contains("chat machine files"));
}

#[test]
fn the_announced_address_is_checked_and_nothing_listens_there() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let web_url = format!("http://{}/", reusable_address());
    let _bridge = start_bridge(&space, &node, &["--public-url", &web_url]);
    let said = finding(&space, &[], "problem", "address");
    assert!(
        said.contains(&web_url) && said.contains("connection refused"),
        "{said}"
    );
}

/// A proxy that stops on drop.
struct Nginx(Child);

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
#[ignore = "needs nginx: ./test rust-all"]
fn a_real_nginx_with_its_defaults_has_no_websocket_and_takes_only_small_files() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let proxy = reusable_address();
    let web_url = format!("http://{proxy}/");
    let (_bridge, bridge) = start_bridge(&space, &node, &["--public-url", &web_url]);
    let folder = space.folder.path().display();
    let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
    let temporary = temporary
        .map(|name| format!("{name}_temp_path {folder}/{name};"))
        .join(" ");
    let settings = format!(
        "daemon off; master_process off; pid {folder}/pid; error_log {folder}/log; events {{}}\n\
         http {{ access_log off; {temporary} server {{ listen {proxy}; location / {{ proxy_pass http://{bridge}; }} }} }}"
    );
    let file = space.path("nginx.conf");
    std::fs::write(&file, settings).unwrap();
    let mut nginx = Command::new("nginx");
    nginx
        .args(["-c", path_str(&file), "-e", "stderr"])
        .stdin(Stdio::null());
    let _nginx = Nginx(nginx.spawn().unwrap());
    assert!(finding(&space, &[], "problem", "websocket").contains("proxy_set_header Upgrade"));
    let uploads = finding(&space, &[], "problem", "uploads");
    assert!(
        uploads.contains("413") && uploads.contains("client_max_body_size 50m;"),
        "{uploads}"
    );
}
