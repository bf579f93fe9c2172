//! Tests what the stories cannot show: the node's counters and subscriptions, and the operator's own commands.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::{Body, Event, NameKey, Nonce, Origin, Text, Ts, UserName};
use serde_json::{from_value, json};

use super::grown_chat::ops;
use super::small_team::{SmallTeam, uid};
use crate::features::sign_in::{
    self, move_issuer, password_change_key, sign_on, sign_out_everybody,
};

impl SmallTeam {
    /// Makes the request as the last of the ten free tries, and returns whether they are used up.
    async fn counts_as_guess(&mut self, key: &NameKey, who: &str, request: &str) -> bool {
        sign_in::end_sign_in(&self.node.shared, key);
        (0..9).for_each(|_| sign_in::begin_sign_in(&self.node.shared, key).unwrap());
        self.ask(who, request).await;
        sign_in::has_used_free_tries(&self.node.shared, key)
    }
}

#[tokio::test]
async fn a_wrong_password_or_code_counts_as_a_guess_and_the_right_one_ends_the_count() {
    let mut team = SmallTeam::start().await;
    let gus = uid("gus");
    team.ask("gus", r#"password "new":"rye bread and radishes""#)
        .await;
    team.ask("gus", r#"second_factor "action":"begin""#).await;
    let name = UserName::parse("gus").unwrap().key();
    let change = password_change_key(&gus);
    let turn_on = r#"second_factor "action":"on","setup":"$SETUP","code":"$TOTP","password":"#;
    for (key, who, start) in [
        (&change, "gus", r#"password "new":"#),
        (&change, "gus", turn_on),
        (&change, "gus", r#"password "new":"#),
        (&name, "visitor", r#"user_join "name":"gus","password":"#),
    ] {
        for (food, is_wrong) in [("radishes", false), ("turnips", true)] {
            let request = format!(r#"{start}"rye bread and {food}""#);
            let counts = team.counts_as_guess(key, who, &request).await;
            assert_eq!(counts, is_wrong, "{request}");
        }
    }
    let accounts = &team.node.shared.accounts;
    let salt = accounts.read(|it| it.second_factor(&gus).unwrap().salt.clone());
    let codes = NameKey::from(format!("={gus} {salt}"));
    for (code, is_wrong) in [("none", true), ("$TOTP", true), ("$RECOVERY", false)] {
        let request = format!(r#"second_factor "action":"off","code":"{code}""#);
        let counts = team.counts_as_guess(&codes, "gus", &request).await;
        assert_eq!(counts, is_wrong, "{request}");
    }
    team.stop().await;
}

#[tokio::test]
async fn a_full_page_of_mentions_ends_after_5000_messages_of_a_room() {
    let mut team = SmallTeam::start().await;
    let begins = team.node.shared.now().0;
    let events = (1..=5_001).map(|seq| {
        let text = Text::parse(if seq % 100 == 1 { "@bob" } else { "." }).unwrap();
        Arc::new(Event {
            origin: Origin::parse("n2-busy").unwrap(),
            seq,
            ts: Ts(begins + seq as i64),
            room: ops(),
            uid: uid("cleo"),
            name: UserName::parse("cleo").unwrap(),
            nonce: Nonce::parse(&seq.to_string()).unwrap(),
            body: Body::Message {
                text,
                reply_to: None,
            },
        })
    });
    team.node
        .shared
        .store
        .ingest(events.collect())
        .await
        .unwrap();
    let page = team.ask("bob", "mentions").await;
    assert_eq!(page["messages"].as_array().unwrap().len(), 50);
    assert_eq!(page["next"], begins + 2);
    let rest = team
        .ask("bob", &format!(r#"mentions "before":{}"#, page["next"]))
        .await;
    assert_eq!(rest["messages"][0]["id"], "cleoid.1");
    team.stop().await;
}

#[tokio::test]
async fn asking_for_the_fitness_subscribes_the_session_to_its_changes() {
    let mut team = SmallTeam::start().await;
    assert!(team.session("bob", true).told_fitness.is_none());
    team.ask("bob", "fitness").await;
    assert!(team.session("bob", true).told_fitness.is_some());
    team.stop().await;
}

#[tokio::test]
async fn a_change_of_somebodys_access_names_the_node_that_has_not_confirmed_it() {
    let mut team = SmallTeam::start().await;
    team.peer.is_down.store(true, Relaxed);
    for action in ["sign_out", "ban", "unban", "erase"] {
        let change = json!({"action": action, "user": "bob"});
        let request = format!(r#"admin_change "confirm":true,"change":{change}"#);
        let answer = team.ask("shell", &request).await;
        assert!(
            answer["type"] != "error" && answer.to_string().contains(": n2"),
            "{action}: {answer}"
        );
    }
    team.stop().await;
}

#[tokio::test]
async fn before_signing_everybody_out_the_operator_learns_who_administers_the_chat() {
    let team = SmallTeam::start().await;
    let ended = sign_out_everybody(&team.node.shared, true).await.unwrap();
    let mut names = Vec::from_iter(ended.administrators.iter().map(UserName::as_str));
    names.sort_unstable();
    assert_eq!((names, ended.members), (vec!["adam", "olga"], 5));
    team.stop().await;
}

#[tokio::test]
async fn sign_ons_move_only_to_a_valid_issuer() {
    let team = SmallTeam::start().await;
    let shared = &team.node.shared;
    let person = json!({"issuer": "a", "subject": "b", "days": 0, "address": "127.0.0.1", "secure": true, "choice": {"name": "dana"}});
    sign_on(shared, &from_value(person).unwrap()).await.unwrap();
    for wrong in ["", "a/", "two words", &"x".repeat(10_000)] {
        assert!(move_issuer(shared, "a", wrong).await.is_err(), "{wrong}");
    }
    move_issuer(shared, "a", "b").await.unwrap();
    team.stop().await;
}
