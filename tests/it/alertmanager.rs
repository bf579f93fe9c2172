//! Tests an incoming webhook with the real Alertmanager as its sender.

use std::process::{Child, Command, Stdio};

use serde_json::json;
use tokio::net::TcpStream;

use crate::cluster::wait_until;
use crate::moderation::at_shell;
use crate::people_support::data;
use crate::support::reusable_address;
use crate::web_support::{node_and_bridge, request};

/// Ends the process when the test ends.
struct Alertmanager(Child);

impl Drop for Alertmanager {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test]
#[ignore = "needs prometheus-alertmanager: ./test e2e runs it"]
async fn an_alert_of_the_real_alertmanager_appears_and_changes_when_it_is_resolved() {
    let (node, bridge) = node_and_bridge().await;
    let mut alice = node.user_in("alice", "ops").await;
    let app = json!({"type": "app", "name": "alerts", "rooms": ["ops"]});
    let made = at_shell(data(&node), app).await;
    let url = format!(
        "http://{}/hook/{}",
        bridge.address,
        made["token"].as_str().unwrap()
    );
    let settings = json!({
        "route": {"receiver": "chat", "group_by": ["alertname"], "group_wait": "0s", "group_interval": "1s"},
        "receivers": [{"name": "chat", "webhook_configs": [{"url": url}]}],
    });
    let (folder, address) = (tempfile::tempdir().unwrap(), reusable_address());
    std::fs::write(folder.path().join("alertmanager.yml"), settings.to_string()).unwrap();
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
    let _alertmanager = Alertmanager(process.expect("prometheus-alertmanager is not installed"));
    wait_until("Alertmanager listens", async || {
        TcpStream::connect(address).await.is_ok()
    })
    .await;

    let report = async |ends_at: &str| {
        let labels = json!({"alertname": "DiskFull", "instance": "db1"});
        let alerts = json!([{"labels": labels, "annotations": {"summary": "95 % used"},
            "startsAt": "2020-01-01T08:00:00Z", "endsAt": ends_at}]);
        let headers = [("Content-Type", "application/json")];
        let answer = request(
            address,
            "POST /api/v2/alerts",
            &headers,
            &alerts.to_string(),
        )
        .await;
        assert_eq!(answer.status, 200);
    };
    report("2999-01-01T00:00:00Z").await;
    let firing = alice.next("new_message").await;
    let text = firing["text"].as_str().unwrap();
    assert!(
        ["firing", "DiskFull", "95 % used (db1)"]
            .iter()
            .all(|part| text.contains(part)),
        "{text}"
    );
    report("2020-01-01T09:00:00Z").await;
    let resolved = alice.next("message_update").await;
    assert_eq!(resolved["id"], firing["id"]);
    assert!(resolved["text"].as_str().unwrap().contains("resolved"));
    bridge.stop().await;
    node.stop().await;
}
