//! Tests the right to see the chat's health.

use serde_json::json;

use super::{at_shell, guest, node, person};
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
async fn a_person_sees_the_figures_only_while_they_are_an_owner() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let _other_owner = person(&space, &n1, "otto", "owner").await;
    let mut olga = person(&space, &n1, "olga", "owner").await;
    for rank in ["owner", "administrator", "member"] {
        let change = json!({"type": "rank", "user": "olga", "rank": rank});
        assert_eq!(at_shell(&space.path("n1"), change).await["type"], "ok");
        let is_owner = rank == "owner";
        let stats = olga.request(json!({"type": "stats", "node": "*"})).await;
        assert_eq!(stats["figures"].is_array(), is_owner, "{rank}: {stats}");
        for request in [
            json!({"type": "extra_figures"}),
            json!({"type": "load_history", "node": "n1"}),
        ] {
            let answer = olga.request(request).await;
            assert_eq!(answer["code"] != "forbidden", is_owner, "{rank}: {answer}");
        }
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
