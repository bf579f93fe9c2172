//! Two-factor authentication.

use chat_protocol::time::DAY;

use super::*;
use crate::messages::erasing::files_with;
use crate::support::TestNode;
use crate::support::cluster::{cut_link, linked_pair};
use crate::support::people::{at_shell, data, mend, node_in_the_past, ranked, wait_agreed};
use crate::support::programs::{Workspace, path_str};
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::web::{node_and_bridge, post};

fn by_password(name: &str) -> Value {
    json!({"name": name, "password": PASSWORD})
}

async fn ann_with_app(node: SocketAddr) -> (Client, Authenticator) {
    let mut ann = member(node, "ann").await;
    let app = Authenticator::set_up(&mut ann).await;
    (ann, app)
}

#[tokio::test]
async fn a_password_needs_a_code_and_a_code_needs_the_password() {
    let node = TestNode::start().await;
    let at = node.node.listen;
    let (ann, app) = ann_with_app(at).await;
    let mut thief = node.connect().await;
    let refused = sign_in(&mut thief, by_password("ann")).await;
    assert_eq!(refused["code"], "bad_password");
    assert!(thief.next("second_factor_needed").await["setup"].is_null());

    let code = app.next_code();
    let guess = json!({"name": "ann", "password": NEW_PASSWORD});
    assert_eq!(try_with_code(at, &code, guess).await["type"], "error");
    let stale = try_with_code(at, &app.code(-120), by_password("ann")).await;
    assert_says(&stale, "that code is wrong");
    let session = try_with_code(at, &code, by_password("ann")).await;
    assert_eq!(session["uid"], ann.session["uid"]);
    connect(at, json!({"token": ann.session["token"]})).await;
}

#[tokio::test]
async fn a_code_that_two_nodes_get_at_the_same_time_works_once() {
    let (one, two) = linked_pair().await;
    let (_ann, mut app) = ann_with_app(one.node.listen).await;
    for code in [app.next_code(), app.recovery_code()] {
        let at = |node: &chat_node::Node| try_with_code(node.listen, &code, by_password("ann"));
        let answers: [Value; 2] = tokio::join!(at(&one.node), at(&two.node)).into();
        let sessions = answers.iter().filter(|it| it["type"] == "session");
        assert_eq!(sessions.count(), 1, "{answers:?}");
        assert_says(&at(&two.node).await, "used already");
    }
}

#[tokio::test]
async fn a_password_alone_at_a_node_that_is_cut_off_opens_no_other_node() {
    let (one, two) = linked_pair().await;
    let mut ann = member(one.node.listen, "ann").await;
    wait_agreed(&[&one, &two]).await;
    cut_link(&one, &two).await;
    Authenticator::set_up(&mut ann).await;
    let thief = connect(two.node.listen, by_password("ann")).await;
    mend(&one, &two).await;
    for node in [&one, &two] {
        let refused = try_join(node.node.listen, json!({"token": thief.session["token"]})).await;
        assert_says(&refused, "was not asked for a code");
        connect(node.node.listen, json!({"token": ann.session["token"]})).await;
    }
}

#[tokio::test]
async fn undoing_a_thiefs_password_removes_the_thiefs_factor_too() {
    let node = node_in_the_past(2 * DAY).await;
    let mut laptop = connect(node.node.listen, json!({"name": "ann"})).await;
    let laptop = accepted(
        &mut laptop,
        json!({"type": "password", "new": NEW_PASSWORD}),
    )
    .await;
    let own_password = json!({"name": "ann", "password": NEW_PASSWORD});
    let stolen = connect(node.node.listen, own_password.clone())
        .await
        .session;
    let node = node.restart().await;
    let at = node.node.listen;
    let mut thief = connect(at, json!({"token": stolen["token"]})).await;
    accepted(&mut thief, json!({"type": "password", "new": PASSWORD})).await;
    Authenticator::set_up(&mut thief).await;
    let mut ann = connect(at, json!({"token": laptop["token"]})).await;
    accepted(&mut ann, json!({"type": "password", "undo": true})).await;
    connect(at, own_password).await;
}

#[tokio::test]
async fn guesses_are_limited_and_the_member_is_told() {
    let node = TestNode::start().await;
    let (mut ann, mut app) = ann_with_app(node.node.listen).await;
    let off = |code: String| json!({"type": "second_factor", "action": "off", "code": code});
    let mut guesses = 0;
    while ann.error_code(off(app.code(-600))).await == "bad_password" {
        guesses += 1;
        assert!(guesses <= 11, "the guesses have no limit");
    }
    let right = off(app.recovery_code());
    assert_eq!(ann.error_code(right).await, "rate_limited");
    let is_notice = |frame: &Value| frame["text"].to_string().contains("wrong codes");
    ann.next_where("the notice", is_notice).await;
}

#[tokio::test]
async fn a_reset_link_a_lost_password_and_a_sign_on_link_need_a_code() {
    let node = TestNode::start().await;
    let at = node.node.listen;
    let (mut ann, mut app) = ann_with_app(at).await;

    let link = async |choice| ask_as_bridge(at, b's', sign_on("a1", 14, choice)).await;
    let asked = link(by_password("ann")).await;
    assert!(asked["code_needed"].is_string(), "{asked}");
    let linked = link(json!({"name": "ann", "password": PASSWORD, "code": app.recovery_code()}));
    assert!(linked.await["token"].is_string());

    let lost = ann.request(json!({"type": "password", "new": NEW_PASSWORD}));
    assert_eq!(lost.await["type"], "error");

    let reset = json!({"type": "ticket", "for": "password", "user": "ann"});
    let reset = at_shell(data(&node), reset).await["ticket"].clone();
    let reset = json!({"ticket": reset, "password": NEW_PASSWORD});
    assert_says(&try_join(at, reset.clone()).await, "two-factor");
    let session = try_with_code(at, &app.next_code(), reset).await;
    assert_eq!(session["user"], "ann", "{session}");
}

#[tokio::test]
async fn only_a_code_or_the_operator_removes_the_factor() {
    let node = TestNode::start().await;
    let at = node.node.listen;
    let mut olga = ranked(&node, "olga", "owner").await;
    let (mut ann, mut app) = ann_with_app(at).await;
    let mut off = json!({"type": "second_factor", "action": "off"});
    assert_eq!(ann.error_code(off.clone()).await, "bad_frame");
    off["code"] = json!(app.recovery_code());
    assert_eq!(accepted(&mut ann, off).await["on"], false);
    connect(at, by_password("ann")).await;

    Authenticator::set_up(&mut ann).await;
    let reset = json!({"type": "second_factor_policy", "reset": "ann"});
    assert_eq!(olga.error_code(reset.clone()).await, "forbidden");
    assert_eq!(at_shell(data(&node), reset).await["with"], 0);
    connect(at, by_password("ann")).await;
}

#[tokio::test]
async fn where_it_is_required_members_and_newcomers_set_it_up_to_get_in() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut adam = ranked(&node, "adam", "administrator").await;
    let require = json!({"type": "second_factor_policy", "required": true});
    assert_eq!(adam.error_code(require.clone()).await, "forbidden");
    let policy = accepted(&mut olga, require).await;
    assert_eq!(policy["names"], json!(["adam", "olga"]));
    let invitation = accepted(&mut olga, json!({"type": "ticket", "for": "invite"})).await;
    let invited = json!({"ticket": invitation["ticket"], "name": "dora", "password": PASSWORD});
    for (name, fields) in [("adam", by_password("adam")), ("dora", invited)] {
        let mut client = node.connect().await;
        assert_eq!(sign_in(&mut client, fields.clone()).await["type"], "error");
        let app = Authenticator::scan(&client.next("second_factor_needed").await["setup"]);
        let code = json!({"type": "one_time_code", "code": app.code(0), "setup": app.setup["id"]});
        accepted(&mut client, code).await;
        client.user_join(fields).await;
        let again = try_with_code(node.node.listen, &app.next_code(), by_password(name)).await;
        assert_eq!(again["user"], name, "{again}");
    }
}

#[tokio::test]
async fn the_data_holds_no_seed_and_no_recovery_code() {
    let node = TestNode::start().await;
    let (_ann, mut app) = ann_with_app(node.node.listen).await;
    let key = app.setup["key"].clone();
    let code = app.recovery_code();
    for secret in [key.as_str().unwrap(), &code, &code.replace('-', "")] {
        assert!(files_with(data(&node), secret).is_empty(), "{secret}");
    }
}

#[tokio::test]
async fn seeds_outlive_an_ordinary_change_of_the_secret() {
    let space = Workspace::new();
    let old = space.path("old");
    let new = space.path("new");
    std::fs::write(&old, [b'o'; 32]).unwrap();
    std::fs::write(&new, [b'n'; 32]).unwrap();
    let old = path_str(&old);
    let new = path_str(&new);
    let node = space.node("n1", &["--secret-file", old]);
    let (_, app) = ann_with_app(node.address().parse().unwrap()).await;
    node.stop();
    let node = space.node("n1", &["--secret-file", new, "--former-secret-file", old]);
    member(node.address().parse().unwrap(), "bob").await;
    node.stop();
    let node = space.node("n1", &["--secret-file", new]);
    let at = node.address().parse().unwrap();
    let session = try_with_code(at, &app.next_code(), by_password("ann")).await;
    assert_eq!(session["user"], "ann", "{session}");
}

#[tokio::test]
async fn a_client_that_polls_learns_of_the_code_and_sends_it_with_the_password() {
    let (node, bridge) = node_and_bridge().await;
    let (_ann, app) = ann_with_app(node.node.listen).await;
    let join = json!({"type": "user_join", "name": "ann", "password": PASSWORD});
    let refused = post(bridge.address, join.clone()).await.json();
    assert!(refused["second_factor_needed"].is_object(), "{refused}");
    let code = json!({"type": "one_time_code", "code": app.next_code()});
    let frames = post(bridge.address, json!([code, join])).await.frames();
    assert!(frames[1]["poll"].is_string(), "{frames:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_terminal_asks_for_the_code_again_after_a_wrong_one() {
    let node = TestNode::start().await;
    let (_ann, app) = ann_with_app(node.node.listen).await;
    let home = HomeDir::new();
    let mut terminal = Terminal::start(&home, "ann", &[node.node.listen], (80, 24));
    terminal.wait_for_text("password");
    terminal.say(PASSWORD);
    terminal.wait_for_text("authenticator app");
    terminal.say(&app.code(-600));
    terminal.wait_for_text("that code is wrong");
    terminal.say(&app.next_code());
    terminal.wait_for_text("● ann");
}
