//! Changes of a person's standing take effect on time, and hold no surprises.

use super::*;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::programs::{Workspace, path_str};
use crate::support::sick_disk::SickDisk;

/// An invite-only chat. Olga owns it, and Bob works with the external Cleo in `design`.
struct Team {
    chat: Chat,
    disk: SickDisk,
    at: SocketAddr,
    olga: Client,
    bob: Client,
    cleo: Client,
}

impl Team {
    async fn start() -> Team {
        let space = Workspace::new();
        let (node, disk) = SickDisk::node(
            &space,
            "n1",
            &[
                "--secret-file",
                &secret_file(&space, b's'),
                "--notify-waits",
                "reminders=100",
            ],
        );
        let at = node.address().parse().unwrap();
        let (chat, [mut olga, bob]) = ChatBuilder::default()
            .running_node(space, node)
            .owner("olga", &["design"])
            .member("bob", &["design"])
            .invite_only()
            .start_with_people()
            .await;
        let cleo = connect(
            at,
            invitation(&mut olga, "cleo", for_external("design")).await,
        )
        .await;
        Team {
            chat,
            disk,
            at,
            olga,
            bob,
            cleo,
        }
    }

    fn run(&self, words: &[&str]) -> ProgramOutput {
        let data = self.chat.data();
        let arguments = [words, &["--data", path_str(&data)]].concat();
        self.chat.space.run("chat", &arguments)
    }
}

fn delete(sent: &Value) -> Value {
    json!({"type": "delete", "room": sent["room"], "id": sent["id"]})
}

#[tokio::test]
async fn an_end_date_ends_an_open_session_while_the_disk_hangs() {
    let mut team = Team::start().await;
    accepted(&mut team.olga, set_end_date("cleo", 3)).await;
    team.disk.hang();
    assert_says(&team.cleo.next("disconnect").await, "end date has passed");
    assert_says(
        &try_join(team.at, by_token(&team.cleo)).await,
        "end date has passed",
    );
    team.disk.heal();
}

#[tokio::test]
async fn an_external_member_stays_marked_after_losing_access() {
    let mut team = Team::start().await;
    team.run(&["user", "ban", "cleo"]).assert_success();
    let people = team.run(&["user", "list"]).assert_success();
    assert!(
        people
            .lines()
            .all(|line| line.starts_with("cleo") == line.contains(" external ")),
        "{people}"
    );
    let directory = accepted(&mut team.bob, json!({"type": "directory"})).await;
    let mut listed = directory["people"].as_array().unwrap().iter();
    assert!(listed.any(|it| it["external"] == true && it["presence"] == "removed"));
}

#[tokio::test]
async fn removing_a_room_demotes_no_full_member_and_a_demotion_says_what_it_costs() {
    let mut team = Team::start().await;
    team.run(&["user", "external", "bob", "--remove", "design"])
        .assert_error(1, &["bob is a full member"]);
    team.bob.join("ops").await;
    accepted(
        &mut team.bob,
        json!({"type": "app", "name": "ci", "rooms": ["ops"]}),
    )
    .await;
    crate::support::people::room_with(&mut team.bob, &["olga"]).await;
    let said = team
        .run(&["user", "external", "bob", "--add", "design"])
        .err;
    assert!(
        said.contains("have stopped: ci") && said.contains("stop moderating private rooms"),
        "{said}"
    );
}

#[tokio::test]
async fn people_delete_their_messages_where_they_may_no_longer_write() {
    let mut team = Team::start().await;
    team.bob.join("launch").await;
    let own = team.bob.say("launch", "a password").await;
    let other = team.bob.say("launch", "another").await;
    let direct = team.cleo.say("@bob", "a password").await;
    team.run(&["room", "archive", "launch"]).assert_success();
    accepted(
        &mut team.olga,
        json!({"type": "mute", "user": "bob", "minutes": 5}),
    )
    .await;
    accepted(&mut team.bob, delete(&own)).await;
    team.olga.join("launch").await;
    accepted(&mut team.olga, delete(&other)).await;

    accepted(&mut team.bob, json!({"type": "leave", "room": "design"})).await;
    let send = json!({"type": "send", "room": "@bob", "text": "still there?"});
    wait_until("Cleo may not write to Bob", async || {
        team.cleo.request(send.clone()).await["code"] == "forbidden"
    })
    .await;
    accepted(&mut team.cleo, delete(&direct)).await;
}

#[tokio::test]
async fn a_room_is_not_removed_while_an_outsider_would_get_its_successor() {
    let mut team = Team::start().await;
    team.olga.join("deal").await;
    let remove = json!({"type": "remove_room", "room": "deal"});
    let invited = invitation(&mut team.olga, "dan", for_external("deal")).await;
    assert_says(&team.olga.request(remove.clone()).await, "external members");
    connect(team.at, invited).await;
    assert_says(&team.olga.request(remove.clone()).await, "external members");
    team.run(&["user", "external", "dan", "--remove", "deal"])
        .assert_success();
    accepted(&mut team.olga, remove).await;
}

#[tokio::test]
async fn nobody_takes_the_name_of_a_group() {
    let mut team = Team::start().await;
    team.run(&["group", "set", "oncall", "bob"])
        .assert_success();
    assert_says(
        &team
            .cleo
            .request(json!({"type": "nick", "name": "OnCall"}))
            .await,
        "is a group",
    );
}

#[tokio::test]
async fn a_member_is_told_when_their_second_factor_is_turned_off_or_reset() {
    let mut team = Team::start().await;
    let code = Authenticator::set_up(&mut team.bob).await.recovery_code();
    accepted(
        &mut team.bob,
        json!({"type": "second_factor", "action": "off", "code": code}),
    )
    .await;
    is_told(&mut team.bob, "was turned off").await;
    Authenticator::set_up(&mut team.bob).await;
    team.run(&["user", "reset-2fa", "bob"]).assert_success();
    is_told(&mut team.bob, "has reset").await;
}

#[tokio::test]
async fn a_password_alone_links_no_sign_on_while_a_second_factor_is_required() {
    let team = Team::start().await;
    team.run(&["team", "set", "--2fa", "required"])
        .assert_success();
    let link = sign_on("somebody", 14, json!({"name": "bob", "password": PASSWORD}));
    assert_says(
        &ask_as_bridge(team.at, b's', link).await,
        "requires two-factor",
    );
}

#[tokio::test]
async fn a_ban_outlasts_an_unlink_or_an_erasure_and_a_new_secret() {
    let team = Team::start().await;
    for (name, then) in [
        ("una", ["signon", "unlink", "una"].as_slice()),
        ("eric", &["user", "erase", "eric", "--yes"]),
    ] {
        ask_as_bridge(team.at, b's', sign_on(name, 14, json!({"name": name}))).await;
        team.run(&["user", "ban", name]).assert_success();
        team.run(then).assert_success();
    }
    team.chat.node.stop();
    let space = &team.chat.space;
    let node = space.node("n1", &["--secret-file", &secret_file(space, b'n')]);
    let returns = |subject| {
        ask_as_bridge(
            node.address().parse().unwrap(),
            b'n',
            sign_on(subject, 14, json!({"name": "again"})),
        )
    };
    assert_says(&returns("una").await, "banned you");
    assert_says(&returns("eric").await, "banned you");
    assert!(returns("newcomer").await["token"].is_string());
}

#[tokio::test]
async fn banning_the_only_owner_prints_a_warning() {
    let team = Team::start().await;
    assert!(!team.run(&["user", "ban", "bob"]).err.contains("no owner"));
    assert!(
        team.run(&["user", "ban", "olga"])
            .err
            .contains("no owner now")
    );
}

#[tokio::test]
async fn a_reminder_does_not_name_a_room_that_its_reader_has_lost() {
    let mut team = Team::start().await;
    let task = team.bob.say("design", "please review").await;
    let soon = jiff::Timestamp::now().as_microsecond() + 5_000_000;
    accepted(
        &mut team.cleo,
        json!({"type": "save", "id": task["id"], "remind_at": soon}),
    )
    .await;
    accepted(
        &mut team.olga,
        json!({"type": "set_external", "user": "cleo", "remove": ["design"]}),
    )
    .await;
    is_told(&mut team.cleo, "Reminder of a message that you have saved").await;
}
