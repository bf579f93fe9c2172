//! The chat tells an external member when their access ends.

use super::*;
use crate::support::cluster::wait_until;

#[tokio::test]
async fn a_direct_message_tells_an_external_member_their_end_date() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let mut cleo = person(&space, &n1, "cleo", "member").await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    let until = 4_102_444_740_000_000_i64;
    let external = json!({"type": "set_external", "user": "cleo", "until": until});
    accepted(&mut olga, external).await;
    wait_until("the message comes", async || {
        let history = json!({"type": "history", "room": "@alarms"});
        let told = cleo.request(history).await.to_string();
        told.contains("your access ends on 2099-12-31 at 23:59 UTC")
    })
    .await;
}
