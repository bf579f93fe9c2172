//! After a network partition the stricter outcome holds, also at a node that joins later. With `$CHAT_PREVIOUS`, that node
//! runs the previous version.

use super::*;
use crate::support::cluster::{ClusterNode, cut_link, linked_pair};
use crate::support::people::{at_shell, mend, wait_agreed};
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::test_secret_text;

/// An invite-only chat. Its owner Olga is at the first node, and the administrator Adam at the second.
struct Split {
    one: ClusterNode,
    two: ClusterNode,
    olga: Client,
    adam: Client,
    third: Option<(RunningProgram, Workspace)>,
}

impl Split {
    async fn start() -> Split {
        let (one, two) = linked_pair().await;
        let mut olga = member(one.node.listen, "olga").await;
        let mut adam = member(two.node.listen, "adam").await;
        shell(&one, rank("olga", "owner")).await;
        shell(&two, rank("adam", "administrator")).await;
        for room in ["design", "finance"] {
            for client in [&mut olga, &mut adam] {
                client.join(room).await;
                client.say(room, "hello").await;
            }
        }
        wait_agreed(&[&one, &two]).await;
        accepted(&mut olga, set_access("closed")).await;
        // The first use of an external member or a second factor needs all nodes.
        let unused = invitation(&mut olga, "nobody", for_external("design")).await;
        accepted(
            &mut olga,
            json!({"type": "tickets", "revoke": unused["ticket"]}),
        )
        .await;
        Split {
            one,
            two,
            olga,
            adam,
            third: None,
        }
    }

    async fn cut(&self) {
        wait_agreed(&[&self.one, &self.two]).await;
        cut_link(&self.one, &self.two).await;
    }

    async fn heal(&self) {
        mend(&self.one, &self.two).await;
    }

    /// Waits until an outcome is stored for this reason, and starts a third node. Returns the addresses of all three.
    async fn nodes_after(&mut self, reason: &str) -> [SocketAddr; 3] {
        let facts = || {
            self.one
                .node
                .shared()
                .accounts
                .facts_before(chat_protocol::Ts(i64::MAX))
        };
        wait_until(reason, async || {
            facts().iter().any(|it| it.why.contains(reason))
        })
        .await;
        wait_agreed(&[&self.one, &self.two]).await;
        let space = Workspace::new();
        let mut command = space.node_command("n3", &["--join", &self.one.peer_address()]);
        if let Some(previous) = std::env::var_os("CHAT_PREVIOUS") {
            let today = std::mem::replace(&mut command, Command::new(previous));
            command
                .arg("node")
                .args(today.get_args())
                .env("HOME", space.path(""))
                .stdout(std::process::Stdio::piped())
                .stderr(std::process::Stdio::piped());
        }
        command.env("CHAT_SECRET_KEY", test_secret_text(b's'));
        let node = tokio::task::spawn_blocking(move || RunningProgram::new(&mut command));
        let third = self
            .third
            .insert((node.await.unwrap(), space))
            .0
            .address()
            .parse()
            .unwrap();
        wait_until("the third node serves", async || {
            reads(third, by_token(&self.olga), "finance").await
        })
        .await;
        [self.one.node.listen, self.two.node.listen, third]
    }
}

async fn shell(node: &ClusterNode, request: Value) {
    let answer = at_shell(&node.node.shared().config.data, request).await;
    assert_ne!(answer["type"], "error", "{answer}");
}

fn rank(user: &str, rank: &str) -> Value {
    json!({"type": "rank", "user": user, "rank": rank})
}

async fn reads(node: SocketAddr, fields: Value, room: &str) -> bool {
    let mut client = Client::connect(node).await;
    sign_in(&mut client, fields).await["type"] == "session"
        && client.request(json!({"type": "join", "room": room})).await["type"] == "room"
}

#[tokio::test]
async fn a_void_invitation_and_a_second_password_make_no_full_member() {
    for request in [for_external("design"), for_member()] {
        let mut chat = Split::start().await;
        chat.cut().await;
        accepted(&mut chat.olga, rank("adam", "member")).await;
        let mut cleo = connect(
            chat.two.node.listen,
            invitation(&mut chat.adam, "cleo", request).await,
        )
        .await;
        cleo.session = accepted(
            &mut cleo,
            json!({"type": "password", "old": PASSWORD, "new": NEW_PASSWORD}),
        )
        .await;
        chat.heal().await;
        for node in chat.nodes_after("invitation was not valid").await {
            assert!(!reads(node, by_token(&cleo), "finance").await);
        }
        is_told(&mut chat.olga, "/external cleo off").await;
        accepted(
            &mut chat.olga,
            json!({"type": "set_external", "user": "cleo", "on": false}),
        )
        .await;
        assert!(reads(chat.one.node.listen, by_token(&cleo), "finance").await);
    }
}

#[tokio::test]
async fn a_chat_stays_invite_only_if_an_external_member_joins_while_it_is_opened() {
    let mut chat = Split::start().await;
    chat.cut().await;
    let cleo = connect(
        chat.two.node.listen,
        invitation(&mut chat.adam, "cleo", for_external("design")).await,
    )
    .await;
    accepted(&mut chat.olga, set_access("open")).await;
    chat.heal().await;
    for node in chat.nodes_after("opened the chat").await {
        assert!(!reads(node, json!({"name": "stranger"}), "finance").await);
        assert!(reads(node, by_token(&cleo), "design").await);
    }
    is_told(&mut chat.olga, "invite-only again").await;
}

#[tokio::test]
async fn opening_the_chat_brings_no_invitation_back() {
    let mut chat = Split::start().await;
    accepted(&mut chat.olga, set_access("open")).await;
    let guest = Client::connect(chat.one.node.listen)
        .await
        .user_join(json!({"name": "gus"}))
        .await;
    accepted(&mut chat.olga, set_access("closed")).await;
    let invited = invitation(&mut chat.olga, "cleo", for_external("design")).await;
    // Keeping one more guest closes the chat anew, which ends the invitation.
    let keep = format!("={}", guest["uid"].as_str().unwrap());
    accepted(
        &mut chat.olga,
        json!({"type": "access", "access": "closed", "keep": [keep]}),
    )
    .await;
    accepted(&mut chat.olga, set_access("open")).await;
    for node in chat.nodes_after("must not work again").await {
        assert_eq!(try_join(node, invited.clone()).await["code"], "bad_token");
    }
}

#[tokio::test]
async fn an_invitation_stays_revoked_if_its_revoker_was_demoted_meanwhile() {
    let mut chat = Split::start().await;
    let invited = invitation(&mut chat.olga, "bob", for_member()).await;
    chat.cut().await;
    accepted(&mut chat.olga, rank("adam", "member")).await;
    let listed = accepted(&mut chat.adam, json!({"type": "tickets"})).await;
    accepted(
        &mut chat.adam,
        json!({"type": "tickets", "revoke": listed["tickets"][0]["id"]}),
    )
    .await;
    chat.heal().await;
    for node in chat.nodes_after("stays revoked").await {
        assert_eq!(try_join(node, invited.clone()).await["code"], "bad_token");
    }
}

#[tokio::test]
async fn a_void_invitation_leaves_no_bot_behind() {
    let mut chat = Split::start().await;
    chat.cut().await;
    accepted(&mut chat.olga, rank("adam", "member")).await;
    let invited = invitation(&mut chat.adam, "bob", for_member()).await;
    let mut bob = connect(chat.two.node.listen, invited).await;
    let bot = accepted(
        &mut bob,
        json!({"type": "app", "name": "ci", "rooms": ["finance"], "read": true}),
    )
    .await;
    chat.heal().await;
    for node in chat.nodes_after("not a member").await {
        assert_says(
            &try_join(node, json!({"token": bot["token"]})).await,
            "revoked",
        );
    }
}

#[tokio::test]
async fn a_required_second_factor_wins_against_a_later_concurrent_decision() {
    let mut chat = Split::start().await;
    let require = |on| json!({"type": "second_factor_policy", "required": on});
    chat.cut().await;
    shell(&chat.one, require(true)).await;
    shell(&chat.two, require(true)).await;
    shell(&chat.two, require(false)).await;
    chat.heal().await;
    for node in chat.nodes_after("required it").await {
        assert_says(
            &try_join(node, json!({"name": "adam", "password": PASSWORD})).await,
            "requires two-factor",
        );
    }
}

#[tokio::test]
async fn a_session_that_skipped_the_second_factor_ends_with_all_that_it_has_added() {
    let mut chat = Split::start().await;
    let cut_off = chat.two.node.listen;
    let password = json!({"name": "olga", "password": PASSWORD});
    chat.cut().await;
    Authenticator::set_up(&mut chat.olga).await;
    let mut thief = connect(cut_off, password.clone()).await;
    let code = accepted(&mut thief, json!({"type": "ticket", "for": "device"})).await;
    let key = format!("SHA256:{}", "A".repeat(43));
    ask_as_bridge(
        cut_off,
        b's',
        json!({"ask": "ssh_key", "key": key, "token": thief.session["token"]}),
    )
    .await;
    assert!(
        ask_as_bridge(cut_off, b's', sign_on("thief", 14, password)).await["token"].is_string()
    );
    // A factor of the thief's own does not pass for the real one.
    Authenticator::set_up(&mut thief).await;
    chat.heal().await;
    assert_says(&thief.next("disconnect").await, "was not asked for a code");
    for node in chat.nodes_after("not asked for the second factor").await {
        assert!(!reads(node, json!({"ticket": code["ticket"]}), "finance").await);
        for question in [
            json!({"ask": "ssh_key", "key": key}),
            sign_on("thief", 14, Value::Null),
        ] {
            assert!(ask_as_bridge(node, b's', question).await["token"].is_null());
        }
    }
    chat.olga.say("finance", "my own session goes on").await;
}

#[tokio::test]
async fn a_new_end_date_lifts_no_ban_at_any_node() {
    let mut chat = Split::start().await;
    let cleo = connect(
        chat.one.node.listen,
        invitation(&mut chat.olga, "cleo", for_external("design")).await,
    )
    .await;
    accepted(&mut chat.olga, set_end_date("cleo", 3)).await;
    let log = json!({"type": "audit_log"});
    wait_until("the end is stored", async || {
        chat.olga
            .request(log.clone())
            .await
            .to_string()
            .contains("end date has come")
    })
    .await;
    accepted(&mut chat.olga, json!({"type": "ban", "user": "cleo"})).await;
    for node in chat
        .nodes_after("does not lift the ban")
        .await
        .into_iter()
        .rev()
    {
        accepted(
            &mut connect(node, by_token(&chat.olga)).await,
            set_end_date("cleo", 3600),
        )
        .await;
        assert_says(
            &try_join(node, by_token(&cleo)).await,
            "an administrator has",
        );
    }
}

/// Creates a reset link for Vera, and returns the fields with which she signs in by it.
async fn reset_vera(by: &mut Client, password: &str) -> Value {
    let reset = json!({"type": "ticket", "for": "password", "user": "vera"});
    json!({"ticket": accepted(by, reset).await["ticket"], "password": password})
}

#[tokio::test]
async fn a_void_reset_link_and_a_second_password_take_over_no_account() {
    const THIEFS_PASSWORD: &str = "chosen by a thief";
    let mut chat = Split::start().await;
    connect(
        chat.one.node.listen,
        invitation(&mut chat.olga, "vera", for_member()).await,
    )
    .await;
    chat.cut().await;
    accepted(&mut chat.olga, rank("adam", "member")).await;
    let mut thief = connect(
        chat.two.node.listen,
        reset_vera(&mut chat.adam, THIEFS_PASSWORD).await,
    )
    .await;
    thief.session = accepted(
        &mut thief,
        json!({"type": "password", "old": THIEFS_PASSWORD, "new": NEW_PASSWORD}),
    )
    .await;
    chat.heal().await;
    for node in chat.nodes_after("reset link was not valid").await {
        assert!(!reads(node, by_token(&thief), "finance").await);
    }
    is_told(&mut chat.olga, "/reset vera").await;
    assert!(
        reads(
            chat.one.node.listen,
            reset_vera(&mut chat.olga, NEW_PASSWORD).await,
            "finance"
        )
        .await
    );
}

#[tokio::test]
async fn a_void_reset_link_leaves_no_sign_on_link_and_no_second_factor_behind() {
    let mut chat = Split::start().await;
    let one = chat.one.node.listen;
    let two = chat.two.node.listen;
    let mut vera = invitation(&mut chat.olga, "vera", for_member()).await;
    vera["password"] = json!("only vera knows it");
    connect(one, vera).await;
    chat.cut().await;
    accepted(&mut chat.olga, rank("adam", "member")).await;
    let mut thief = connect(two, reset_vera(&mut chat.adam, PASSWORD).await).await;
    let link = sign_on("thief", 14, json!({"name": "vera", "password": PASSWORD}));
    assert!(ask_as_bridge(two, b's', link).await["token"].is_string());
    Authenticator::set_up(&mut thief).await;
    chat.heal().await;
    for node in chat.nodes_after("reset link was not valid").await {
        let answer = ask_as_bridge(node, b's', sign_on("thief", 14, Value::Null)).await;
        assert!(answer["token"].is_null());
    }
    assert!(
        reads(
            one,
            reset_vera(&mut chat.olga, NEW_PASSWORD).await,
            "finance"
        )
        .await
    );
}
