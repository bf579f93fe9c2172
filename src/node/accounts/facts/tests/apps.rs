//! Tests when an app works, and in which rooms.

use chat_protocol::RoomName;
use chat_protocol::fact::TokenId;

use super::private_rooms::{room, with_room};
use super::*;

pub(super) fn public(name: &str) -> RoomName {
    RoomName::parse(name).unwrap()
}

pub(super) fn app(name: &str, rooms: &[RoomName], read: bool) -> Vec<Change> {
    vec![Change::App {
        uid: uid(name),
        token: Some(TokenId(name.to_owned())),
        rooms: rooms.to_vec(),
        read,
    }]
}

impl Cluster {
    /// Returns why the app has stopped, and whether its token works in any room.
    pub(super) fn app_state(&self, name: &str) -> (Option<AppStop>, bool) {
        let accounts = self.accounts(0);
        let uid = uid(name);
        let app = accounts.app_account(&uid).unwrap();
        (
            accounts.why_stopped(&uid, app),
            accounts.has_working_token(&uid, app),
        )
    }
}

#[test]
fn a_ban_pauses_the_bots_and_private_webhooks_of_their_creator_but_no_public_webhook() {
    let mut cluster = with_room(1);
    cluster.own(0, "bob", app("bot", &[public("ops")], true));
    cluster.own(0, "bob", app("private", &[room("r")], false));
    cluster.own(0, "bob", app("both", &[room("r"), public("ops")], false));
    cluster.own(0, "bob", app("public", &[public("ops")], false));
    let apps = ["bot", "private", "both", "public"];
    let stopped = Some(AppStop::Maker);
    cluster.by(0, "anna", removed("bob", true));
    assert_eq!(
        apps.map(|it| cluster.app_state(it)),
        [
            (stopped, false),
            (stopped, false),
            (stopped, true),
            (None, true)
        ]
    );
    cluster.by(0, "anna", removed("bob", false));
    assert_eq!(apps.map(|it| cluster.app_state(it)), [(None, true); 4]);
    assert_eq!(
        apps.map(|it| cluster.accounts(0).is_bot(&uid(it))),
        [true, false, false, false]
    );
    cluster.by(0, "anna", removed("bot", true));
    assert!(!cluster.accounts(0).is_bot(&uid("bot")));
}

#[test]
fn an_operators_app_may_post_to_a_private_room_but_not_read_it() {
    let mut cluster = with_room(1);
    cluster.at_machine(0, app("hook", &[room("r")], false));
    cluster.at_machine(0, app("bot", &[room("r")], true));
    cluster.at_machine(0, app("elsewhere", &[public("ops")], false));
    cluster.own(0, "adam", app("outsiders", &[room("r")], false));
    let has_room = |name| cluster.accounts(0).may_see(&room("r"), &uid(name));
    assert_eq!(
        ["hook", "bot", "elsewhere", "outsiders"].map(has_room),
        [true, false, false, false]
    );
}

#[test]
fn a_room_that_an_app_gains_ends_by_a_concurrent_removal_or_a_new_token() {
    let bot = uid("bot");
    let rooms = ["ops", "dev", "art"].map(public);
    let mut cluster = Cluster::with_people(2);
    cluster.own(0, "bob", app("bot", &rooms[..1], true));
    cluster.sync_all();
    let account = |cluster: &Cluster| cluster.accounts(0).app_account(&bot).unwrap().clone();
    let first = account(&cluster);
    let created = Ts(cluster.now);
    for (node, room, on) in [(0, 1, true), (1, 1, true), (0, 2, false), (1, 2, true)] {
        let change = first.room_change(&bot, &rooms[room], on);
        cluster.own(node, "bob", Vec::from_iter(change));
    }
    cluster.sync_all();
    assert_eq!(account(&cluster).rooms, rooms[..2]);
    let is_new = |since| account(&cluster).got_room_after(&rooms[1], since);
    assert!(is_new(created) && !is_new(Ts(cluster.now)));
    let replacement = Change::App {
        uid: bot.clone(),
        token: Some(TokenId("second".to_owned())),
        rooms: rooms[..1].to_vec(),
        read: true,
    };
    cluster.own(0, "bob", vec![replacement]);
    assert_eq!(account(&cluster).rooms, rooms[..1]);
}
