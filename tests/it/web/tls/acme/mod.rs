//! Tests `--https HOST`. Every bridge here gets an `--acme-directory` on loopback.

mod four_steps;
mod pebble;
mod real_pebble;
mod refusals;
mod unfinished_orders;
mod visitor;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use serde_json::json;
use tokio::time::{Instant, sleep};

use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::{Client, DEADLINE};

const HOST: &str = "chat.example.test";

/// A running `chat up --https`.
struct ChatUp {
    program: RunningProgram,
    log: PathBuf,
    data: PathBuf,
}

impl ChatUp {
    /// `authority` adds the option `--acme-directory`.
    fn start(
        space: &Workspace,
        host: &str,
        web: SocketAddr,
        authority: impl FnOnce(&mut Command),
    ) -> ChatUp {
        let log = space.path("log");
        let data = space.path("data");
        let mut command = space.command("chat", &["up", "--ports", "0", "--ready-fd", "1"]);
        command.args(["--https", host, "--web", &web.to_string(), "--open"]);
        command.args(["--data", path_str(&data)]);
        authority(&mut command);
        assert!(command.get_args().any(|given| given == "--acme-directory"));
        let program = RunningProgram::new(command.stderr(std::fs::File::create(&log).unwrap()));
        ChatUp { program, log, data }
    }

    /// Waits for the first line of the log that has these words.
    async fn logged(&self, words: &str) -> String {
        let end = Instant::now() + DEADLINE;
        loop {
            let log = std::fs::read_to_string(&self.log).unwrap();
            let mut lines = log.split_inclusive('\n');
            if let Some(line) = lines.find(|line| line.contains(words) && line.ends_with('\n')) {
                return line.to_owned();
            }
            assert!(Instant::now() < end, "no {words:?} in {log}");
            sleep(Duration::from_millis(10)).await;
        }
    }

    /// Waits until the node's figures would raise the certificate's alarm, or would not.
    async fn wait_for_alarm(&self, is_raised: bool) {
        let node = self.program.ready["nodes"][0]["name"].as_str().unwrap();
        let token = std::fs::read_to_string(self.data.join(node).join("admin-token")).unwrap();
        let name = format!("admin{}", getrandom::u32().unwrap());
        let mut admin = Client::connect(self.program.address().parse().unwrap()).await;
        admin
            .user_join(json!({"name": name, "admin": token.trim()}))
            .await;
        let end = Instant::now() + DEADLINE;
        loop {
            let stats = admin.request(json!({"type": "stats"})).await;
            let expires = stats["figures"][0]["bridges"][0]["certificate_expires"].as_i64();
            let left_s = expires.map(|at| at / 1_000_000 - jiff::Timestamp::now().as_second());
            if left_s.map(|left_s| left_s < 14 * 86_400) == Some(is_raised) {
                return;
            }
            assert!(Instant::now() < end, "{stats}");
            sleep(Duration::from_millis(250)).await;
        }
    }

    fn stop(self) {
        assert!(self.program.stop().success());
    }
}

/// Returns the files that the bridge keeps for all authorities.
fn stored_files(space: &Workspace) -> Vec<PathBuf> {
    let inside = |folder: PathBuf| {
        let entries = std::fs::read_dir(folder).into_iter().flatten();
        entries.map(|entry| entry.unwrap().path())
    };
    inside(space.path(".local/state/chat/acme"))
        .flat_map(inside)
        .collect()
}
