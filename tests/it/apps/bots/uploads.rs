//! Slack's three steps of an upload.

use serde_json::{Value, json};

use super::{Api, Team};
use crate::support::web::{Response, bridge_to, get, request};

async fn begin(app: &Api, name: &str, length: usize) -> (Value, String) {
    let asked = app
        .call(
            "files.getUploadURLExternal",
            json!({"filename": name, "length": length}),
        )
        .await;
    let url = asked["upload_url"].as_str().unwrap();
    let path = url.strip_prefix(&format!("http://{}", app.bridge)).unwrap();
    (asked["file_id"].clone(), path.to_owned())
}

async fn upload(app: &Api, path: &str, kind: &str, body: &str) -> Response {
    request(
        app.bridge,
        &format!("POST {path}"),
        &[("Content-Type", kind)],
        body,
    )
    .await
}

#[tokio::test]
async fn a_graph_is_uploaded_at_one_bridge_and_sent_into_a_thread_at_another() {
    let mut team = Team::start().await;
    let other_bridge = bridge_to(&[team.node.node.listen]).await;
    let cron = team.cron.clone();
    let there = Api {
        bridge: other_bridge.address,
        ..team.cron.clone()
    };
    let alert = cron
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": "disk full"}),
        )
        .await;
    let (id, path) = begin(&cron, "größe [1].txt", 8).await;
    assert!(!path.contains(&cron.token));
    let form = "--b\r\nContent-Disposition: form-data; name=\"filename\"; filename=\"x\"\r\n\r\nall done\r\n--b--\r\n";
    assert_eq!(
        upload(&there, &path, "multipart/form-data; boundary=b", form)
            .await
            .status,
        200
    );
    let complete = json!({"files": [{"id": id}], "channel_id": alert["channel"], "thread_ts": alert["ts"], "initial_comment": "*since* noon"});
    // A retry sends nothing twice.
    there
        .call("files.completeUploadExternal", complete.clone())
        .await;
    let url = cron.call("files.completeUploadExternal", complete).await["files"][0]["url_private"]
        .clone();
    let messages = team.messages().await;
    assert_eq!(
        (messages.len(), &messages[1]["reply_to"]),
        (2, &messages[0]["id"])
    );
    assert!(
        messages[1]["text"]
            .as_str()
            .unwrap()
            .starts_with("**since** noon\n[größe"),
        "{}",
        messages[1]
    );
    let file = url
        .as_str()
        .unwrap()
        .strip_prefix(&format!("http://{}", cron.bridge))
        .unwrap();
    assert_eq!(get(cron.bridge, file).await.body, b"all done");
    other_bridge.stop().await;
    team.stop().await;
}

#[tokio::test]
async fn a_file_of_another_size_address_app_or_message_is_not_sent() {
    let mut team = Team::start().await;
    let cron = team.cron.clone();
    let too_large = json!({"filename": "dump", "length": 51 << 20});
    assert_eq!(
        cron.error("files.getUploadURLExternal", too_large).await,
        "file_too_large"
    );
    let (id, path) = begin(&cron, "log.txt", 8).await;
    for body in ["all", "all done, and more"] {
        assert_eq!(
            upload(&cron, &path, "text/plain", body).await.status,
            400,
            "{body}"
        );
    }
    assert_eq!(
        upload(&cron, &format!("{path}A"), "text/plain", "all done")
            .await
            .status,
        403
    );
    let complete = json!({"files": [{"id": id}], "channel_id": "ops"});
    assert_eq!(
        cron.error("files.completeUploadExternal", complete.clone())
            .await,
        "file_not_found"
    );

    assert_eq!(
        upload(&cron, &path, "text/plain", "all done").await.status,
        200
    );
    assert_eq!(
        team.robot
            .error("files.completeUploadExternal", complete)
            .await,
        "file_not_found"
    );
    let (id, path) = begin(&team.robot, "log.txt", 8).await;
    upload(&cron, &path, "text/plain", "all done").await;
    let to = |channel| json!({"files": [{"id": id}], "channel_id": channel});
    team.robot
        .call("files.completeUploadExternal", to("@ann"))
        .await;
    let second = team
        .robot
        .error("files.completeUploadExternal", to("ops"))
        .await;
    assert_eq!(second, "invalid_arguments");
    assert_eq!(team.messages().await.len(), 0);
    team.stop().await;
}
