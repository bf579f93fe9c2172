use chat_protocol::UserName;
use chat_protocol::accounts::TicketCode;
use chat_protocol::fact::Rank;

use super::*;

fn acme() -> Value {
    json!({"type": "team", "name": "Acme", "rooms": []})
}

#[test]
fn the_teams_name_heads_the_rooms_and_is_in_the_title() {
    let mut alice = in_team(&["lobby"]).holding(&["team"]).started(Vec::new());
    alice.answer("team", acme());
    assert!(alice.screen().starts_with(" Acme"), "{}", alice.screen());
    assert_eq!(alice.state.window.title, "#lobby · Acme");
    alice.does_not_see("Set up your team");

    alice.hear(with(acme(), "name", json!("Acme\u{1b}[2J Labs")));
    assert!(
        alice.state.window.title.ends_with("Labs") && !alice.state.window.title.contains('\u{1b}')
    );
}

#[test]
fn the_owners_first_screen_leads_to_rooms_the_invitation_and_notifications() {
    let mut alice = connected(&["lobby"]).holding(&["admin_change"]);
    alice.state.rank = Rank::Owner;
    alice.hear(with(acme(), "welcome", json!(true)));
    alice.joined("lobby", Vec::new(), false);
    for step in ["You own Acme", "/team rooms", "/team invite", "/notify"] {
        alice.sees(step);
    }

    alice.submit("/team invite");
    let url = "https://chat.example/#code=K7QF2M4Z";
    let link = json!({"label": "Link", "value": "K7QF2M4Z", "path": "#code=K7QF2M4Z", "url": url});
    let report = json!({"type": "admin_report", "lines": ["Everybody can join."], "credentials": [link], "actions": []});
    alice.answer("admin_change", report);
    alice.sees("Everybody can join.");
    alice.confirm();
    assert!(alice.take_effects().contains(&Effect::Copy(url.to_owned())));
}

#[test]
fn the_owners_first_steps_take_one_row_each() {
    for columns in 80..=140 {
        let mut alice = TestClient::in_lobby(columns, 24, Vec::new());
        alice.hear(with(acme(), "welcome", json!(true)));
        let steps = alice.last_rows(4);
        assert!(
            steps.lines().all(|row| row.starts_with("│ /")),
            "{columns}:\n{steps}"
        );
    }
}

#[test]
fn an_administrator_is_warned_of_an_open_chat_once() {
    let mut alice = in_team(&["lobby"]).holding(&["team"]).started(Vec::new());
    alice.answer("team", with(acme(), "exposed", json!(true)));
    alice.hear(with(acme(), "exposed", json!(true)));
    assert_eq!(alice.screen().matches("This chat is open").count(), 1);
}

#[test]
fn an_invited_person_who_types_a_full_name_gets_a_proposal_and_keeps_the_full_name() {
    let mut client = TestClient::new(80, 24).holding(&["profile"]);
    client.state.sign_in.ticket = Some(TicketCode::parse("K7QF2M4Z").unwrap());
    client.state.ask_name("", "Your name");
    client.submit("Noor Haddad");
    let screen = client.screen();
    assert!(
        screen.contains("Names can't have spaces. Use noor.haddad?"),
        "{screen}"
    );

    client.press(KeyCode::Enter);
    let noor = UserName::parse("noor.haddad").unwrap();
    let is_noor =
        |command: &Command| matches!(command, Command::UseTicket { name, .. } if *name == noor);
    assert!(client.take_commands().iter().any(is_noor));

    let session = json!({"user": noor, "uid": uid("noor"), "guest": false, "role": "user", "token": "t", "node": "n1"});
    let session = serde_json::from_value(session).unwrap();
    let address = "127.0.0.1:9001".to_owned();
    client.client_event(ClientEvent::Online { session, address });

    let profile = client.request("profile").unwrap();
    assert_eq!(profile["full_name"], "Noor Haddad");
}
