//! Tests an incoming webhook with the real Alertmanager as its sender.

use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};

use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;

use crate::apps::incoming_webhooks::{Setup, texts};
use crate::support::cluster::wait_until;
use crate::support::reusable_address;
use crate::support::web::{get, request};

const NEVER: &str = "2999-01-01T00:00:00Z";

/// Ends the process when the test ends.
pub struct Alertmanager {
    process: Child,
    address: SocketAddr,
    _folder: TempDir,
}

impl Alertmanager {
    async fn start(hook: &str) -> Alertmanager {
        let settings = json!({
            "route": {"receiver": "chat", "group_by": ["alertname"],
                "group_wait": "0s", "group_interval": "1s", "repeat_interval": "2s"},
            "receivers": [{"name": "chat", "webhook_configs": [{"url": hook}]}],
        });
        Alertmanager::with_settings(&settings.to_string()).await
    }

    pub async fn with_settings(settings: &str) -> Alertmanager {
        let folder = tempfile::tempdir().unwrap();
        let address = reusable_address();
        std::fs::write(folder.path().join("alertmanager.yml"), settings).unwrap();
        let process = Command::new("prometheus-alertmanager")
            .args([
                "--config.file=alertmanager.yml",
                "--storage.path=.",
                "--cluster.listen-address=",
            ])
            .arg(format!("--web.listen-address={address}"))
            .current_dir(folder.path())
            .stderr(Stdio::null())
            .spawn();
        let process = process.expect("prometheus-alertmanager is not installed");
        let alertmanager = Alertmanager {
            process,
            address,
            _folder: folder,
        };
        wait_until("Alertmanager listens", async || {
            TcpStream::connect(address).await.is_ok()
        })
        .await;
        alertmanager
    }

    pub async fn ask(&self, line: &str, body: Value) -> Vec<u8> {
        let headers = [("Content-Type", "application/json")];
        let answer = request(self.address, line, &headers, &body.to_string()).await;
        assert_eq!(answer.status, 200, "{line}");
        answer.body
    }

    /// Reports the alert as Prometheus would.
    async fn report(&self, start: &str, end: &str) {
        let labels = json!({"alertname": "DiskFull", "instance": "db1", "severity": "critical"});
        let annotations =
            json!({"description": "95 % used", "runbook_url": "https://wiki.example/disks"});
        let alert =
            json!({"labels": labels, "annotations": annotations, "startsAt": start, "endsAt": end});
        self.ask("POST /api/v2/alerts", json!([alert])).await;
    }

    /// Silences the alert, and returns the silence's id.
    async fn silence(&self) -> String {
        let silence = json!({"matchers": [{"name": "instance", "value": "db1", "isRegex": false}],
            "startsAt": "2020-01-01T00:00:00Z", "endsAt": NEVER, "createdBy": "ann", "comment": "known"});
        let made = self.ask("POST /api/v2/silences", silence).await;
        let made: Value = serde_json::from_slice(&made).unwrap();
        made["silenceID"].as_str().unwrap().to_owned()
    }

    /// Ends the silence once the group has the firing that began on `day`, so that the former end is never reported.
    async fn end_silence(&self, id: &str, day: &str) {
        wait_until("Alertmanager has grouped the new firing", async || {
            let groups = get(self.address, "/api/v2/alerts/groups").await.body;
            String::from_utf8_lossy(&groups).contains(day)
        })
        .await;
        let line = format!("DELETE /api/v2/silence/{id}");
        assert_eq!(request(self.address, &line, &[], "").await.status, 200);
    }
}

impl Drop for Alertmanager {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[tokio::test]
#[ignore = "needs prometheus-alertmanager: ./test rust-all"]
async fn the_room_tells_the_story_of_the_real_alertmanager_across_a_silence_and_restarts() {
    let address = reusable_address();
    let mut setup = Setup::start().await.with_new_bridge(address).await;
    let mut alice = setup.reader().await;
    let alertmanager = Alertmanager::start(&setup.url()).await;

    alertmanager.report("2020-01-01T08:00:00Z", NEVER).await;
    alice.next("new_message").await;
    let silence = alertmanager.silence().await;
    alertmanager
        .report("2020-01-01T08:00:00Z", "2020-01-01T09:00:00Z")
        .await;
    setup = setup.with_new_bridge(address).await;

    alertmanager.report("2020-01-03T10:00:00Z", NEVER).await;
    alertmanager.end_silence(&silence, "2020-01-03").await;
    alice.next("new_message").await;
    setup = setup.with_new_bridge(address).await;
    alertmanager
        .report("2020-01-03T10:00:00Z", "2020-01-03T11:05:00Z")
        .await;
    let is_resolved = |frame: &Value| {
        frame["text"]
            .as_str()
            .is_some_and(|text| text.contains("resolved"))
    };
    alice.next_where("the end of the alert", is_resolved).await;

    let story = texts(&mut alice).await;
    let [first, second] = &story[..] else {
        panic!("two firings are two messages: {story:#?}");
    };
    assert!(first.ends_with("continued in another message"), "{first}");
    for part in [
        "✅ resolved",
        "DiskFull",
        "(critical)",
        "95 % used",
        "instance=db1",
        "ended 2020-01-03 11:05 UTC, after 1 h 5 min",
        "[runbook](https://wiki.example/disks)",
    ] {
        assert!(second.contains(part), "{second}");
    }
    setup.stop().await;
}
