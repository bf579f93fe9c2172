//! The commands about pages.

use serde_json::json;

use super::*;

fn listed(hosts: &[&str], next: Option<&str>) -> ServerFrame {
    let page = |host: &&str| {
        json!({
            "room": "ops", "id": format!("bbbb.{host}"), "from": "bob", "text": host, "people": [], "since": 1,
            "state": "acknowledged", "round": 0, "acknowledged_by": {"name": "cy", "uid": "cccc"},
        })
    };
    let messages = Vec::from_iter(hosts.iter().map(page));
    let frame = json!({"type": "urgent_messages", "messages": messages, "next": next});
    Response::decode(&frame.to_string()).unwrap().frame
}

#[test]
fn a_page_beyond_the_first_answer_is_listed_and_can_be_resolved() {
    let mut person = TestTerminal::in_lobby();
    person.requests();
    person.receive_answer(paging::WATCHING_RE, listed(&["db1"], Some("-")));
    let further = ClientFrame::UrgentMessages {
        after: Some("-".to_owned()),
        resolved: None,
    };
    assert_eq!(person.requests(), [further]);
    person.receive_answer(paging::WATCHING_RE, listed(&["db1", "db2"], None));
    person.type_line("/pages");
    assert_eq!(
        person.screen(),
        [
            "-- acknowledged by cy: db1 (bob in ops)",
            "-- acknowledged by cy: db2 (bob in ops)"
        ]
    );
    person.type_line("/resolve db2");
    let resolve = ClientFrame::Urgent {
        id: MessageId::parse("bbbb.db2").unwrap(),
        on: Some(false),
        continued: None,
    };
    assert_eq!(person.requests(), [resolve]);
}

#[test]
fn a_page_that_mentions_nobody_is_not_sent() {
    let mut person = TestTerminal::in_lobby();
    person.requests();
    person.type_line("/urgent the shop is down");
    assert_eq!(person.requests(), []);
    assert_eq!(
        person.screen(),
        ["-- not sent: a page must mention a person or a group with @"]
    );
}
