//! A team with the room `ops`, the group `oncall`, and the webhook `alerts`.

use serde_json::{Value, json};

use super::urgent::states;
use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::notifications::{add_topic, start_node};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::push_service::{Push, Service, press_button};
use crate::support::web::request;

/// Ann is on call. She and bo have phones, and the owner olga has none.
pub(super) struct Team {
    pub chat: Chat,
    pub service: Service,
    pub olga: Client,
    pub ann: Client,
    pub bo: Client,
    pub token: String,
}

impl Team {
    /// `round_ms` stands for five minutes. No ordinary notification is sent.
    pub(super) async fn start(round_ms: u32) -> Team {
        let space = Workspace::new();
        let waits = format!(
            "idle=0,active=600000,settle=0,room=0,turn=200,retry=50,request=30000,urgent={round_ms}"
        );
        let node = start_node(&space, "n1", &waits, &["--alarm-minute", "2000"]);
        let (chat, [olga, ann, bo]) = ChatBuilder::default()
            .running_node(space, node)
            .bridge(&[])
            .owner("olga", &["ops"])
            .member("ann", &["ops"])
            .member("bo", &["ops"])
            .start_with_people()
            .await;
        let mut team = Team {
            chat,
            service: Service::start().await,
            olga,
            ann,
            bo,
            token: String::new(),
        };
        add_topic(&mut team.ann, &team.service.url("ann")).await;
        add_topic(&mut team.bo, &team.service.url("bo")).await;
        team.run("group set oncall ann");
        team.token = team.run("app create alerts --room ops");
        team
    }

    pub(super) fn try_run(&self, line: &str) -> ProgramOutput {
        operate(&self.chat.space, "n1", line)
    }

    pub(super) fn run(&self, line: &str) -> String {
        let ran = self.try_run(line);
        assert_eq!(ran.code, Some(0), "{ran:?}");
        ran.out.trim().to_owned()
    }

    /// Returns each group with its present members, such as `oncall ann`.
    pub(super) fn groups(&self) -> Vec<String> {
        let table = self.run("group list");
        let words = |row: &str| Vec::from_iter(row.split_whitespace()).join(" ");
        table.lines().skip(1).map(words).collect()
    }

    /// `rest` follows the token in the URL.
    pub(super) async fn post(&self, rest: &str, body: Value) {
        let answer = request(
            self.chat.port("web"),
            &format!("POST /hook/{}{rest}", self.token),
            &[],
            &body.to_string(),
        )
        .await;
        assert_eq!(String::from_utf8_lossy(&answer.body), "ok");
    }

    /// Posts an event of PagerDuty's API, and returns the `dedup_key` of the answer.
    pub(super) async fn post_event(&self, query: &str, event: &Value) -> Value {
        let line = format!("POST /hook/{}?urgent=oncall{query}", self.token);
        let answer = request(self.chat.port("web"), &line, &[], &event.to_string()).await;
        let mut body: Value = serde_json::from_slice(&answer.body).unwrap();
        assert_eq!((answer.status, &body["status"]), (202, &json!("success")));
        body["dedup_key"].take()
    }

    pub(super) async fn page(&self, alerts: &[Value]) {
        self.post("?urgent=oncall", report(alerts)).await;
    }

    pub(super) async fn states(&mut self) -> Vec<Value> {
        states(&mut self.olga).await
    }

    pub(super) async fn wait_for_states(&mut self, wanted: &[&str]) {
        wait_until(&format!("the pages are {wanted:?}"), async || {
            self.states().await == wanted
        })
        .await;
    }

    /// Pages the group with an alert of its own name, and waits until the node lists it.
    pub(super) async fn page_about(&mut self, name: &str) {
        let count = self.states().await.len();
        let mut alert = firing("db1", 0);
        alert["labels"]["alertname"] = json!(name);
        let mut report = report(&[alert]);
        report["groupKey"] = json!(name);
        report["groupLabels"] = json!({"alertname": name});
        self.post("?urgent=oncall", report).await;
        wait_until("the node lists the page", async || {
            self.states().await.len() > count
        })
        .await;
    }

    pub(super) async fn press(&self, token: &str) -> (u16, String) {
        press_button(self.chat.port("web"), token).await
    }

    /// Accepts pushes until one with this priority reaches the person.
    pub(super) async fn next_push(&self, person: &str, priority: &str) -> Push {
        loop {
            let push = self.service.take().await;
            if push.topic() == person && push.query("priority").as_deref() == Some(priority) {
                return push;
            }
        }
    }
}

pub fn operate(space: &Workspace, node: &str, line: &str) -> ProgramOutput {
    let data = space.path(node);
    space.run(
        "chat",
        &Vec::from_iter(line.split(' ').chain(["--data", path_str(&data)])),
    )
}

/// Returns a critical alert that has begun in this minute of some hour.
pub(super) fn firing(host: &str, minute: u8) -> Value {
    let labels = json!({"alertname": "NodeDown", "host": host, "severity": "critical"});
    json!({"status": "firing", "labels": labels, "startsAt": format!("2026-03-01T10:{minute:02}:00Z")})
}

/// Returns the same alert, which has ended a minute later.
pub(super) fn resolved(host: &str, minute: u8) -> Value {
    let mut alert = firing(host, minute);
    alert["status"] = json!("resolved");
    alert["endsAt"] = firing(host, minute + 1)["startsAt"].take();
    alert
}

pub(super) fn report(alerts: &[Value]) -> Value {
    json!({"groupKey": "nodes", "externalURL": "http://production:9093", "alerts": alerts})
}

/// Waits for a message with these words, and returns its text.
pub(super) async fn is_told(client: &mut Client, words: &str) -> String {
    let has_words =
        |it: &Value| it["type"] == "new_message" && it["text"].to_string().contains(words);
    client.next_where(words, has_words).await["text"]
        .as_str()
        .unwrap()
        .to_owned()
}
