//! Walks all lists and viewers, and checks that each follows the changes of a message.

use super::*;
use crate::input::keys::Action;
use crate::model::message_list::ListKind;
use crate::model::panel::Panel;
use crate::model::state::Overlay;
use crate::test_support::MORNING;

/// The word that each list shows of the message.
const WORD: &str = "turnip";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum List {
    Search,
    Mentions,
    Saved,
    Pins,
    Files,
    Threads,
    Links,
    Text,
    Image,
}

const LISTS: [List; 9] = [
    List::Search,
    List::Mentions,
    List::Saved,
    List::Pins,
    List::Files,
    List::Threads,
    List::Links,
    List::Text,
    List::Image,
];

/// Names each dialog, so that a new one does not compile until it is in `LISTS`, or is known to show no messages.
fn open_list(alice: &TestClient) -> Option<List> {
    match &alice.state.overlay {
        Overlay::Search => return Some(List::Search),
        Overlay::None
        | Overlay::Help { .. }
        | Overlay::LostRoom { .. }
        | Overlay::Link(_)
        | Overlay::Name { .. }
        | Overlay::Password(_)
        | Overlay::Switcher(_)
        | Overlay::Reactions(_) => {}
    }
    match alice.state.panel.as_ref()? {
        Panel::Messages(list) => match list.kind {
            ListKind::Mentions => Some(List::Mentions),
            ListKind::Saved => Some(List::Saved),
            ListKind::Pins(_) => Some(List::Pins),
            ListKind::Files(_) => Some(List::Files),
            // No node has these messages, so none changes.
            ListKind::Lost => None,
        },
        Panel::Threads(_) => Some(List::Threads),
        Panel::Links(_) => Some(List::Links),
        Panel::Text(..) => Some(List::Text),
        Panel::Image(_) => Some(List::Image),
        Panel::Admin(_) | Panel::Card(_) | Panel::KeyQuestion(..) | Panel::SecondFactor(_) => None,
    }
}

/// Returns a message that belongs in every list. Its text, link and image have `word` in their names.
fn listed(word: &str) -> Message {
    let plain = message(1, "bob", "");
    let hash = if word == WORD { "9f" } else { "0a" };
    let file = format!("{hash}2c4e0a7d3b92c68e15f0a4b7d6c392-48213-1280x720");
    let image = format!("https://chat.example/files/{}/{file}/{word}.png", plain.id);
    Message {
        text: Some(format!(
            "@alice {word} https://{word}.example/\n[{word}.png]({image})"
        )),
        reactions: [("📌".to_owned(), vec!["bob".to_owned()])].into(),
        ..plain
    }
}

impl List {
    fn request(self) -> &'static str {
        match self {
            List::Search => "find",
            List::Mentions => "mentions",
            List::Saved => "saved",
            List::Pins => "pins",
            List::Files => "room_files",
            List::Threads => "followed_threads",
            List::Links | List::Text | List::Image => "linked_message",
        }
    }

    fn is_viewer(self) -> bool {
        self.request() == "linked_message"
    }

    /// Returns the node's answer if it has these messages.
    fn answer(self, messages: &[Message]) -> Value {
        let page = |kind: &str| json!({"type": kind, "room": "lobby", "messages": messages, "more": false, "indexed": true, "unread": []});
        match (self, messages) {
            (List::Search, _) => page("found"),
            (List::Mentions | List::Pins | List::Files, _) => page(self.request()),
            (List::Saved, _) => {
                let entries = messages
                    .iter()
                    .map(|message| json!({"message": message, "saved_at": 1}));
                json!({"type": "saved", "entries": Value::from_iter(entries)})
            }
            (List::Threads, _) => {
                let threads = messages.iter().map(|root| {
                    json!({"room": root.room, "id": root.id, "from": "bob", "text": root.text, "replies": 1,
                        "last": root.ts, "following": true, "unread": 0})
                });
                json!({"type": "followed_threads", "threads": Value::from_iter(threads)})
            }
            (List::Links | List::Text | List::Image, [message, ..]) => {
                json!({"type": "linked_message", "message": message})
            }
            (List::Links | List::Text | List::Image, []) => {
                json!({"type": "error", "code": "no_such_message", "message": "no such message"})
            }
        }
    }

    /// Returns a client that has asked for this list.
    fn asked_for(self) -> TestClient {
        let mut alice = in_lobby(vec![listed(WORD)]);
        alice.state.files.previews.graphics = crate::model::files::previews::Graphics::Blocks;
        alice.hold(&[self.request()]);
        let mut select_and_press = |key| {
            alice.alt(KeyCode::Char('m'));
            let key = alice.state.keys.first(key).unwrap();
            alice.type_text(&key);
        };
        match self {
            List::Links => select_and_press(Action::Open),
            List::Text => select_and_press(Action::Bare),
            List::Image => select_and_press(Action::View),
            List::Search => alice.submit("/search alice"),
            List::Mentions => alice.submit("/mentions"),
            List::Saved => alice.submit("/saved"),
            List::Pins => alice.submit("/pins"),
            List::Files => alice.submit("/files"),
            List::Threads => alice.submit("/threads"),
        }
        assert_eq!(open_list(&alice), Some(self), "{}", alice.screen());
        alice
    }

    fn opened(self) -> TestClient {
        let mut alice = self.asked_for();
        if !self.is_viewer() {
            alice.answer(self.request(), self.answer(&[listed(WORD)]));
        }
        assert!(self.shows(&alice, WORD), "{self:?}\n{}", alice.screen());
        alice
    }

    /// The room behind the list does not count.
    fn shows(self, alice: &TestClient, word: &str) -> bool {
        let mut without_room = alice.clone();
        without_room.state.rooms.clear();
        without_room.state.selection = None;
        open_list(alice) == Some(self) && without_room.screen().contains(word)
    }

    /// Answers all requests for this list.
    fn serve(self, alice: &mut TestClient, messages: &[Message]) {
        while let Some(request) = alice.request(self.request()) {
            alice.hear(with(self.answer(messages), "re", request["re"].clone()));
        }
    }
}

fn deletion() -> Value {
    update(&listed(WORD), 9, "deleted", json!(true))
}

#[test]
fn an_edit_reaches_every_list_at_once() {
    for list in LISTS {
        let mut alice = list.opened();
        alice.hear(update(
            &listed(WORD),
            9,
            "text",
            json!(listed("radish").text),
        ));
        assert!(!list.shows(&alice, WORD), "{list:?}");
        // The image has left the message.
        assert_eq!(
            list.shows(&alice, "radish"),
            list != List::Image,
            "{list:?}"
        );
    }
}

#[test]
fn a_deleted_expired_or_forbidden_message_leaves_every_list_at_once() {
    let expired = json!({"type": "expired", "before": MORNING + chat_protocol::time::DAY});
    let expelled = json!({"type": "expelled", "room": "lobby"});
    for list in LISTS {
        for frame in [deletion(), expired.clone(), expelled.clone()] {
            let mut alice = list.opened();
            alice.hear(frame.clone());
            assert!(!list.shows(&alice, WORD), "{list:?} {frame}");
        }
    }
}

#[test]
fn every_list_is_loaded_again_after_erasing_a_gap_or_a_new_connection() {
    let causes: [fn(&mut TestClient); 3] = [
        |alice| alice.hear(json!({"type": "history_changed"})),
        |alice| alice.hear(json!({"type": "gap", "room": "lobby", "since": {}})),
        |alice| {
            alice.offline();
            alice.online("n1");
            alice.rejoin_lobby(Default::default());
        },
    ];
    for list in LISTS {
        for (number, cause) in causes.iter().enumerate() {
            let mut alice = list.opened();
            cause(&mut alice);
            list.serve(&mut alice, &[]);
            assert!(!list.shows(&alice, WORD), "{list:?}, cause {number}");
        }
    }
}

#[test]
fn an_answer_that_a_deletion_has_overtaken_is_requested_again() {
    for list in LISTS.into_iter().filter(|list| !list.is_viewer()) {
        let mut alice = list.asked_for();
        alice.hear(deletion());
        alice.answer(list.request(), list.answer(&[listed(WORD)]));
        list.serve(&mut alice, &[]);
        assert!(!list.shows(&alice, WORD), "{list:?}");
    }
}

#[test]
fn a_list_that_a_busy_node_has_not_sent_again_is_requested_later() {
    for list in LISTS {
        let mut alice = list.opened();
        alice.hear(json!({"type": "history_changed"}));
        alice.refuse(list.request(), "rate_limited", "busy");
        assert!(list.shows(&alice, WORD), "{list:?}");
        alice.wait(6);
        list.serve(&mut alice, &[]);
        assert!(!list.shows(&alice, WORD), "{list:?}");
    }
}

#[test]
fn only_a_list_with_messages_of_other_rooms_asks_from_time_to_time() {
    for (room, asks) in [("lobby", false), ("ops", true)] {
        let mut alice = List::Saved.asked_for();
        alice.answer("saved", List::Saved.answer(&[in_room(room, listed(WORD))]));
        alice.wait(31);
        assert_eq!(alice.request("saved").is_some(), asks, "{room}");
    }
}

#[test]
fn a_message_that_is_deleted_while_the_search_is_closed_is_gone_when_it_opens() {
    let mut alice = List::Search.opened();
    alice.press(KeyCode::Esc);
    alice.hear(deletion());
    alice.submit("/search");
    assert!(!List::Search.shows(&alice, WORD));
}

#[test]
fn a_message_joins_the_open_list_and_the_selection_stays_on_its_entry() {
    let new = Message {
        reactions: listed(WORD).reactions,
        ..message(2, "bob", "@alice radish")
    };
    for (list, frame) in [
        (List::Saved, json!({"type": "saved_changed"})),
        (
            List::Pins,
            update(&new, 9, "reactions", json!(new.reactions)),
        ),
        (
            List::Mentions,
            with(json!(new), "type", json!("new_message")),
        ),
    ] {
        let mut alice = list.opened();
        alice.hear(frame);
        list.serve(&mut alice, &[new.clone(), listed(WORD)]);
        assert!(list.shows(&alice, "radish"), "{list:?}");
        let Some(Panel::Messages(shown)) = &alice.state.panel else {
            panic!("{list:?} is closed");
        };
        assert_eq!(shown.list.chosen(), Some(&listed(WORD)), "{list:?}");
    }
}

#[test]
fn a_member_is_online_without_having_the_private_room_open() {
    let mut alice = in_lobby(Vec::new());
    let members = json!([named("alice"), named("bob"), named("ivo")]);
    let room = &mut alice.state.rooms[0];
    room.members = serde_json::from_value(members).unwrap();
    room.details.members.clear();
    room.people.replace(vec![user("alice")], 1);
    alice.sees("2 of 3 here");
    alice.sees("● bob");
    alice.sees("○ ivo");
}

#[test]
fn the_topic_of_an_erased_person_leaves_the_screen() {
    let mut alice = in_lobby(Vec::new());
    for (seq, topic) in [(5, "my phone is 555"), (6, ""), (7, "")] {
        alice.hear(json!({"type": "topic", "room": "lobby", "topic": topic, "user": "bob", "ts": 0, "origin": "n1-a", "seq": seq}));
    }
    alice.does_not_see("555");
    assert_eq!(alice.screen().matches("the topic was cleared").count(), 1);
}
