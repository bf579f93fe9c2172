//! Tests renamed and archived rooms, and external members.

use super::*;

impl TestTerminal {
    fn hear_state(&mut self, room: &str, former: &[&str], archived: bool) {
        let frame = serde_json::json!({"type": "room_state", "room": room, "former": former, "archived": archived});
        self.mode
            .frame_line(frame.to_string().as_bytes(), &mut self.out);
    }

    fn text(&self) -> String {
        String::from_utf8_lossy(&self.out).into_owned()
    }
}

#[test]
fn a_former_name_leads_to_the_present_one_even_if_the_state_comes_first() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/join desgin");
    person.requests();
    person.hear_state("design", &["desgin"], true);
    person.receive(&room("desgin", "", vec![]));
    assert!(person.text().contains("desgin was renamed to design"));
    assert!(person.text().contains("design is archived"));
    assert!(
        matches!(&person.requests()[..], [ClientFrame::Join { room, .. }] if room.to_string() == "design")
    );
    assert!(person.mode.is_current("design"));
}

#[test]
fn an_external_member_without_rooms_gets_a_sentence_and_not_the_lobby() {
    let mut person = TestTerminal::new();
    person.mode = person.mode.with_external_check(|_| true);
    person.type_line("alice");
    person.requests();
    person.receive(&session("alice"));
    assert_eq!(
        person.requests(),
        [
            ClientFrame::Rooms {},
            chat_protocol::request::UrgentMessages::default().into()
        ]
    );
    let rooms = Vec::new();
    person.receive(&ServerFrame::Rooms(RoomList { rooms }));
    assert!(person.text().contains("you are in no room yet"));
    assert!(!person.mode.is_waiting());
}
