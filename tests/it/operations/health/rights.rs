//! Tests the right to see the chat's health.

use serde_json::json;

use super::{guest, node, person};
use crate::support::Client;
use crate::support::programs::Workspace;

#[tokio::test(flavor = "multi_thread")]
async fn administrators_see_the_health_and_everybody_else_only_counts() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut ada = person(&space, &n1, "ada", "administrator").await;
    assert_eq!(
        ada.request(json!({"type": "health"})).await["nodes"][0]["name"],
        "n1"
    );

    let stranger = Client::connect(n1.address().parse().unwrap()).await;
    let member = person(&space, &n1, "bob", "member").await;
    for mut other in [member, guest(&n1, "gil").await, stranger] {
        for request in [
            json!({"type": "health"}),
            json!({"type": "load_history", "node": "n1"}),
        ] {
            assert_eq!(other.request(request).await["type"], "error");
        }
        let counts = other.request(json!({"type": "alarm_counts"})).await;
        assert_eq!(counts["type"], "alarm_counts");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_operator_of_an_invite_only_chat_needs_no_account() {
    let space = Workspace::new();
    let up = [
        "up",
        "--team",
        "Acme",
        "--ports",
        "0",
        "--no-web",
        "--keep-free",
        "1MiB",
    ];
    let chat = space.start("chat", &up);
    let monitor = [
        "tui",
        "--monitor",
        "--once",
        "--json",
        "--node",
        &chat.address(),
    ];
    let report = space.run("chat", &monitor).assert_success();
    assert!(report.contains("\"alarms\""), "{report}");
}
