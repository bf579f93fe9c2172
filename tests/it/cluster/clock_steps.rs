//! The machine's clock is set while its nodes run. The half minute that a step has to last is shortened.

use std::time::Duration;

use chat_common::timers::Timers;
use chat_node::config::PeerPort;
use chat_node::{Node, Tuning};
use chat_protocol::time::{DAY, HOUR, micros};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::paging::urgent::{next_page, states};
use crate::support::cluster::{history, wait_until};
use crate::support::notifications::{add_topic, notify};
use crate::support::people::{PASSWORD, accepted, at_shell, sign_in};
use crate::support::programs::{Workspace, path_str};
use crate::support::push_service::Service;
use crate::support::{Client, config, texts};

const TIMERS: Timers = Timers(
    "alarm-minute=200,notify-urgent=1000,notify-idle=0,notify-active=0,notify-settle=0,notify-room=0,\
     notify-test=0,notify-retry=50,notify-request=30000",
);

struct Machine {
    node: Node,
    folder: TempDir,
}

impl Machine {
    async fn start(name: &str, error_us: i64, join: &[&Machine]) -> Machine {
        Machine::start_in(tempfile::tempdir().unwrap(), name, error_us, join, false).await
    }

    async fn start_in(
        folder: TempDir,
        name: &str,
        clock_error_us: i64,
        join: &[&Machine],
        trusts_clock: bool,
    ) -> Machine {
        let mut config = config(&folder);
        let mut tuning = Tuning {
            clock_error_us,
            timers: TIMERS,
            ..Tuning::default()
        };
        config.name = name.to_owned();
        config.peer = Some(PeerPort {
            address: config.listen,
            search: false,
        });
        config.join = Vec::from_iter(join.iter().map(|it| it.node.peer.unwrap().to_string()));
        tuning.health.room = "off".parse().unwrap();
        tuning.health.trusts_clock = trusts_clock;
        tuning.notify.allow = vec!["127.0.0.0/8".parse().unwrap()];
        let node = Node::start_built_in(config, tuning, &[]).await.unwrap();
        Machine { node, folder }
    }

    async fn restart(self, error_us: i64, trusts_clock: bool) -> Machine {
        self.node.stop().await;
        Machine::start_in(self.folder, "n1", error_us, &[], trusts_clock).await
    }

    async fn client(&self, fields: Value) -> Client {
        let mut client = Client::connect(self.node.listen).await;
        client.user_join(fields).await;
        client.join("ops").await;
        client
    }

    async fn member(&self, name: &str) -> Client {
        let mut client = self.client(json!({"name": name})).await;
        client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
        client
    }

    async fn shell(&self, request: Value) {
        let answer = at_shell(&self.node.shared().config.data, request).await;
        assert_ne!(answer["type"], "error", "{answer}");
    }

    fn confirm_time(&self) {
        let data = path_str(&self.node.shared().config.data);
        let command = ["machine", "confirm-time", "--yes", "--data", data];
        Workspace::new().run("chat", &command).assert_success();
    }

    /// Returns the alarms about clocks.
    async fn alarms(&self) -> Vec<Value> {
        let token = std::fs::read_to_string(self.folder.path().join("n1/admin-token")).unwrap();
        let name = format!("admin-{}", getrandom::u32().unwrap());
        let mut admin = self
            .client(json!({"name": name, "admin": token.trim()}))
            .await;
        let health = accepted(&mut admin, json!({"type": "health"})).await;
        let all = health["alarms"].as_array().unwrap().iter();
        all.filter(|it| it["kind"] == "clock").cloned().collect()
    }

    async fn wait_for_alarm(&self, words: &str) {
        wait_until(words, async || {
            json!(self.alarms().await).to_string().contains(words)
        })
        .await;
    }
}

/// Sets the clocks, and waits until the nodes follow.
async fn set_clocks(machines: &[&Machine], error_us: i64) {
    machines
        .iter()
        .for_each(|it| it.node.set_clock_error(error_us));
    wait_until("the nodes follow", async || {
        machines
            .iter()
            .all(|it| is_now(it.node.shared().now().0 - error_us))
    })
    .await;
}

fn is_now(ts: i64) -> bool {
    (ts - jiff::Timestamp::now().as_microsecond()).abs() < 60_000_000
}

async fn texts_in_ops(client: &mut Client) -> Vec<String> {
    texts(&json!({"messages": history(client, "ops").await}))
}

#[tokio::test]
async fn mentions_and_pages_arrive_after_a_step_in_either_direction() {
    for error_us in [-micros(DAY), micros(DAY)] {
        let machine = Machine::start("n1", error_us, &[]).await;
        let service = Service::start().await;
        let mut ann = machine.member("ann").await;
        let mut bob = machine.member("bob").await;
        add_topic(&mut ann, &service.url("ann")).await;
        bob.say("ops", "@ann before").await;
        assert_eq!(service.take().await.text, "@ann before");
        notify(&mut ann, json!({"pause": 1})).await;
        set_clocks(&[&machine], 0).await;
        let sent = bob.say("ops", "@ann after").await;
        assert_eq!(service.take().await.text, "@ann after");
        assert_eq!(texts_in_ops(&mut bob).await, ["@ann before", "@ann after"]);
        accepted(&mut bob, json!({"type": "urgent", "id": sent["id"]})).await;
        // The rounds also continue through a step. One page may be on its way during the step.
        for (error_us, pages) in [(0, 1), (error_us, 2)] {
            set_clocks(&[&machine], error_us).await;
            for _ in 0..pages {
                assert_eq!(service.take().await.query("priority").as_deref(), Some("5"));
            }
        }
        machine.node.stop().await;
    }
}

#[tokio::test]
async fn after_a_start_a_day_ahead_an_alarm_explains_the_dates_until_the_operator_trusts_the_clock()
{
    let machine = Machine::start("n1", micros(DAY), &[]).await;
    let service = Service::start().await;
    let mut bob = machine.member("bob").await;
    bob.say("ops", "tomorrow").await;
    add_topic(&mut machine.member("ann").await, &service.url("ann")).await;
    machine
        .shell(json!({"type": "set_group", "name": "oncall", "users": ["ann"]}))
        .await;
    let machine = machine.restart(0, false).await;
    machine.wait_for_alarm("the newest message is dated").await;
    let machine = machine.restart(0, true).await;
    wait_until("the alarm ends", async || machine.alarms().await.is_empty()).await;
    let mut bob = machine.client(json!({"token": bob.session["token"]})).await;
    assert!(is_now(
        bob.say("ops", "@oncall today").await["ts"]
            .as_i64()
            .unwrap()
    ));
    assert_eq!(service.take().await.text, "@oncall today");
    machine.node.stop().await;
}

/// Returns the page's id.
async fn page(client: &mut Client, text: &str) -> Value {
    let id = client.say("ops", text).await["id"].take();
    accepted(client, json!({"type": "urgent", "id": id})).await;
    id
}

#[tokio::test]
async fn days_later_a_page_still_rings_and_it_is_resolved_a_day_after_its_acknowledgement() {
    let machine = Machine::start("n1", 0, &[]).await;
    let service = Service::start().await;
    let mut ann = machine.member("ann").await;
    let mut bob = machine.member("bob").await;
    let token = json!({"token": ann.session["token"]});
    add_topic(&mut ann, &service.url("ann")).await;
    let id = page(&mut bob, "@ann the shop is down").await;

    let machine = machine.restart(micros(3 * DAY), false).await;
    let later = Service::start().await;
    let mut ann = machine.client(token.clone()).await;
    add_topic(&mut ann, &later.url("ann")).await;
    assert_eq!(next_page(&later).await, "@ann the shop is down");
    assert_eq!(states(&mut ann).await, ["open"]);
    accepted(&mut ann, json!({"type": "acknowledge", "id": id})).await;
    assert_eq!(states(&mut ann).await, ["acknowledged"]);

    let machine = machine.restart(micros(4 * DAY + HOUR), false).await;
    let mut ann = machine.client(token).await;
    wait_until("the page is resolved", async || {
        states(&mut ann).await == ["resolved"]
    })
    .await;
    let list = accepted(&mut ann, json!({"type": "urgent_messages"})).await;
    assert_eq!(list["messages"][0]["acknowledged_by"]["name"], "ann");
    machine.node.stop().await;
}

async fn token_answer(machine: &Machine, owner: &Client) -> Value {
    let mut client = Client::connect(machine.node.listen).await;
    sign_in(&mut client, json!({"token": owner.session["token"]})).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_of_over_a_week_deletes_nothing_even_after_a_restart_until_the_operator_confirms_it()
{
    let machine = Machine::start("n1", 0, &[]).await;
    let mut away = machine.member("bob").await;
    away.say("ops", "still needed").await;
    // After the restart, the node no longer counts bob as online.
    let machine = machine.restart(0, false).await;
    set_clocks(&[&machine], micros(40 * DAY)).await;
    machine.wait_for_alarm("chat machine confirm-time").await;
    machine
        .shell(json!({"type": "retention", "room": "ops", "days": 7, "now": true}))
        .await;
    assert_eq!(token_answer(&machine, &away).await["code"], "unavailable");

    let machine = machine.restart(micros(40 * DAY), false).await;
    // A second node on the machine is no witness.
    let beside = Machine::start("n2", micros(40 * DAY), &[&machine]).await;
    machine.wait_for_alarm("chat machine confirm-time").await;
    let mut cleo = machine.client(json!({"name": "cleo"})).await;
    assert_eq!(texts_in_ops(&mut cleo).await, ["still needed"]);

    beside.confirm_time();
    wait_until("the message expires", async || {
        texts_in_ops(&mut cleo).await.is_empty()
    })
    .await;
    wait_until("the alarm ends", async || machine.alarms().await.is_empty()).await;
    assert_eq!(token_answer(&machine, &away).await["code"], "bad_token");
    tokio::join!(machine.node.stop(), beside.node.stop());
}

#[tokio::test]
async fn an_end_date_ends_access_during_the_pause_and_the_corrected_clock_gives_it_back() {
    let machine = Machine::start("n1", 0, &[]).await;
    machine.member("olga").await;
    machine
        .shell(json!({"type": "rank", "user": "olga", "rank": "owner"}))
        .await;
    let mut vera = machine.member("vera").await;
    let until = machine.node.shared().now() + DAY;
    machine
        .shell(json!({"type": "access", "access": "closed"}))
        .await;
    machine
        .shell(json!({"type": "set_external", "user": "vera", "on": true, "until": until}))
        .await;
    set_clocks(&[&machine], micros(2 * DAY)).await;
    wait_until("her access ends", async || {
        token_answer(&machine, &vera).await["code"] == "forbidden"
    })
    .await;
    assert_eq!(vera.next("disconnect").await["reason"], "shutting_down");
    // The job that would revoke her keys and tokens runs each second. If it had, her token would not work again.
    tokio::time::sleep(Duration::from_millis(2500)).await;
    assert!(token_answer(&machine, &vera).await["retry_after_ms"].is_u64());
    set_clocks(&[&machine], 0).await;
    wait_until("she is back", async || {
        token_answer(&machine, &vera).await["type"] == "session"
    })
    .await;
    machine.node.stop().await;
}

#[tokio::test]
async fn two_nodes_that_disagree_keep_their_clocks_and_the_order_of_a_conversation() {
    for error_us in [-micros(DAY), micros(DAY)] {
        let one = Machine::start("n1", 0, &[]).await;
        let two = Machine::start("n2", error_us, &[&one]).await;
        for machine in [&one, &two] {
            machine.wait_for_alarm("no majority").await;
        }
        let mut people = [
            one.client(json!({"name": "ann"})).await,
            two.client(json!({"name": "bob"})).await,
        ];
        people[1].say("ops", "first").await;
        people[0].next_where("it", |it| it["text"] == "first").await;
        people[0].join("other").await;
        let elsewhere = people[0].say("other", "on time").await;
        assert!(is_now(elsewhere["ts"].as_i64().unwrap()));
        for (speaker, text) in [(0, "a"), (1, "b"), (0, "c"), (1, "d")] {
            people[speaker].say("ops", text).await;
            people[1 - speaker]
                .next_where(text, |it| it["text"] == text)
                .await;
        }
        assert_eq!(
            texts_in_ops(&mut people[0]).await,
            ["first", "a", "b", "c", "d"]
        );
        assert!(is_now(one.node.shared().now().0));

        two.node.stop().await;
        wait_until("the forgotten clock counts no more", async || {
            let forget = json!({"type": "forget", "node": "n2"});
            at_shell(&one.node.shared().config.data, forget).await;
            !json!(one.alarms().await)
                .to_string()
                .contains("no majority")
        })
        .await;
        one.node.stop().await;
    }
}

#[tokio::test]
async fn a_device_from_the_future_is_signed_out_with_the_others() {
    let machine = Machine::start("n1", 0, &[]).await;
    let mut ann = machine.member("ann").await;
    set_clocks(&[&machine], micros(DAY)).await;
    let other = machine
        .client(json!({"name": "ann", "password": PASSWORD}))
        .await;
    set_clocks(&[&machine], 0).await;
    wait_until("the device is listed", async || {
        accepted(&mut ann, json!({"type": "devices"})).await["devices"][1].is_object()
    })
    .await;
    accepted(&mut ann, json!({"type": "sign_out", "others": true})).await;
    let mut again = Client::connect(machine.node.listen).await;
    let answer = sign_in(&mut again, json!({"token": other.session["token"]})).await;
    assert_eq!(answer["code"], "bad_token");
    machine.node.stop().await;
}

#[tokio::test]
async fn two_nodes_that_are_set_back_keep_a_conversation_in_order() {
    let one = Machine::start("n1", micros(DAY), &[]).await;
    let two = Machine::start("n2", micros(DAY), &[&one]).await;
    let mut people = [
        one.client(json!({"name": "ann"})).await,
        two.client(json!({"name": "bob"})).await,
    ];
    let lines = [(0, "a"), (1, "b"), (1, "c"), (1, "d"), (0, "e"), (1, "f")];
    for (speaker, text) in lines {
        people[speaker].say("ops", text).await;
        people[1 - speaker]
            .next_where(text, |it| it["text"] == text)
            .await;
        set_clocks(&[&one, &two], 0).await;
    }
    assert_eq!(texts_in_ops(&mut people[0]).await, lines.map(|it| it.1));
    tokio::join!(one.node.stop(), two.node.stop());
}

#[tokio::test]
async fn of_three_clocks_the_alarm_names_only_the_wrong_one_and_ends_with_its_correction() {
    let one = Machine::start("n1", 0, &[]).await;
    let two = Machine::start("n2", 0, &[&one]).await;
    let three = Machine::start("n3", -micros(DAY), &[&one, &two]).await;
    wait_until("the alarms name n3", async || {
        let alarms = three.alarms().await;
        !alarms.is_empty() && alarms.iter().all(|it| it["subject"] == "n3")
    })
    .await;
    three.node.set_clock_error(0);
    wait_until("the alarms end", async || {
        assert!(is_now(three.node.shared().now().0));
        three.alarms().await.is_empty()
    })
    .await;
    tokio::join!(one.node.stop(), two.node.stop(), three.node.stop());
}
