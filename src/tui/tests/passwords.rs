//! Tests passwords in the terminal: the screen shows a dot for each character, and the password appears nowhere else.
//! Also tests sign-in codes, and the links that contain them.

use chat_client::{ClientEvent, Command};
use chat_protocol::accounts::{SessionToken, TicketCode, TicketInfo};
use chat_protocol::password::Password;
use chat_protocol::server::ErrorFrame;
use chat_protocol::time::DAY;
use chat_protocol::{ClientFrame, ErrorCode, Re, Refusal, RoomRef, ServerFrame, UserName};
use crossterm::event::KeyCode;
use insta::assert_snapshot;
use qrcodegen::{QrCode, QrCodeEcc};
use ratatui::layout::Position;
use ratatui::style::Color;

use crate::conversation;
use crate::dialogs::password_prompt;
use crate::model::event::Effect;
use crate::model::state::Overlay;
use crate::test_support::{MORNING, TestClient};
use crate::text::theme::{Ground, Theme};

const PASSWORD: &str = "sesame at four";

fn secure_client() -> TestClient {
    let mut alice = TestClient::in_lobby(80, 20, Vec::new());
    alice.state.connection.is_secure = true;
    alice
}

fn password(text: &str) -> Password {
    Password::parse(text).unwrap()
}

/// Returns the `password` request that the client has sent.
fn sent_password(client: &mut TestClient) -> Option<(i64, ClientFrame)> {
    client
        .take_asked()
        .into_iter()
        .find_map(|asked| match asked {
            (re, frame @ ClientFrame::Password { .. }) => Some((re, frame)),
            _ => None,
        })
}

fn name_refused(client: &mut TestClient, refusal: Refusal) {
    let name = UserName::parse("alice").unwrap();
    let error = ErrorFrame::from(refusal);
    client.client_event(ClientEvent::NameRefused { name, error });
}

fn member_refusal(code: ErrorCode, message: &str) -> Refusal {
    Refusal {
        suggestion: Some("alice-2".to_owned()),
        member: true,
        ..Refusal::new(code, message)
    }
}

#[test]
fn a_new_password_is_typed_into_a_field_that_shows_only_dots() {
    let mut alice = secure_client().holding(&["password"]);
    alice.submit("/password");
    alice.type_text("sesame at fourx");
    alice.press(KeyCode::Backspace);
    let screen = alice.screen();
    assert!(screen.contains("new password"), "{screen}");
    assert!(screen.contains("> ••••••••••••••"), "{screen}");
    assert!(!screen.contains("sesame"), "{screen}");
    alice.press(KeyCode::Enter);
    assert_eq!(sent_password(&mut alice), None);
    alice.submit(PASSWORD);
    let new = password(PASSWORD);
    let (re, frame) = sent_password(&mut alice).unwrap();
    assert_eq!(frame, ClientFrame::Password { new, old: None });

    let session = r#"{"type":"session","user":"alice","uid":"uidalice","guest":false,"rank":"member","role":"user","token":"T","node":"n1"}"#;
    let Ok(ServerFrame::Session(session)) = ServerFrame::decode(session) else {
        panic!("a session frame");
    };
    let re = Some(chat_protocol::Re::Number(re));
    alice.receive_answer(re, ServerFrame::Session(session));
    assert!(
        alice.screen().contains("alice is yours now"),
        "{}",
        alice.screen()
    );
    // When the user changes the password again, the client first asks for the current one.
    alice.submit("/password");
    assert!(
        alice.screen().contains("current password"),
        "{}",
        alice.screen()
    );
    alice.type_text(PASSWORD);
    alice.press(KeyCode::Enter);
    for typed in ["coffee at nine", "coffee at mine"] {
        alice.submit(typed);
    }
    assert_eq!(sent_password(&mut alice), None, "a typo was saved");
    for _ in 0..2 {
        alice.submit("coffee at nine");
    }
    let (_, frame) = sent_password(&mut alice).unwrap();
    let new = password("coffee at nine");
    let old = Some(password(PASSWORD));
    assert_eq!(frame, ClientFrame::Password { new, old });
}

#[test]
fn a_password_that_was_typed_behind_the_command_is_not_remembered() {
    let mut alice = secure_client();
    alice.submit("/password sesame at four");
    assert!(
        alice.screen().contains("new password"),
        "{}",
        alice.screen()
    );
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::Up);
    assert!(!alice.screen().contains("sesame"), "{}", alice.screen());
    let effects = format!("{:?}", alice.take_output());
    assert!(!effects.contains("sesame at four"), "{effects}");
}

#[test]
fn a_members_name_asks_for_the_password_and_offers_another_name() {
    let mut alice = secure_client();
    name_refused(&mut alice, member_refusal(ErrorCode::NameTaken, "taken"));
    let screen = alice.screen();
    assert!(
        screen.contains("alice belongs to somebody with a password"),
        "{screen}"
    );
    alice.type_text("sesame at five");
    alice.press(KeyCode::Enter);
    let name = UserName::parse("alice").unwrap();
    let sign_in = Command::SignIn {
        name,
        password: password("sesame at five"),
    };
    assert!(alice.take_commands().contains(&sign_in));

    let wrong = "alice does not sign in with this password";
    name_refused(&mut alice, member_refusal(ErrorCode::BadPassword, wrong));
    assert!(
        alice.screen().contains("does not sign in"),
        "{}",
        alice.screen()
    );
    alice.press(KeyCode::Esc);
    assert!(alice.screen().contains("> alice-2"), "{}", alice.screen());
}

#[test]
fn there_is_no_field_where_others_could_read_the_password() {
    let mut alice = secure_client();
    alice.state.connection.is_secure = false;
    alice.submit("/password");
    let screen = alice.screen();
    assert!(screen.contains("others could read a password"), "{screen}");
    assert!(!screen.contains("new password"), "{screen}");
    name_refused(&mut alice, member_refusal(ErrorCode::NameTaken, "taken"));
    assert!(alice.screen().contains("> alice-2"), "{}", alice.screen());
}

#[test]
fn an_invitation_brings_somebody_into_a_closed_chat() {
    let mut dora = TestClient::new(80, 20);
    dora.state.connection.is_secure = true;
    let closed = "this chat is closed: come in with your name and password, or by an invitation";
    name_refused(&mut dora, Refusal::new(ErrorCode::BadPassword, closed));
    assert!(
        dora.screen().contains("this chat is closed"),
        "{}",
        dora.screen()
    );
    dora.type_text("/code K7QF-2M4Z");
    dora.press(KeyCode::Enter);
    let ticket = TicketCode::parse("K7QF2M4Z").unwrap();
    let use_ticket = |password: Option<&str>| Command::UseTicket {
        ticket: ticket.clone(),
        name: UserName::parse("alice").unwrap(),
        password: password.map(self::password),
    };
    assert!(dora.take_commands().contains(&use_ticket(None)));
    let choose = "choose a password to go with the name";
    name_refused(&mut dora, Refusal::new(ErrorCode::BadPassword, choose));
    assert!(
        dora.screen().contains("choose a password"),
        "{}",
        dora.screen()
    );
    dora.submit(PASSWORD);
    dora.submit(PASSWORD);
    assert!(dora.take_commands().contains(&use_ticket(Some(PASSWORD))));
}

#[test]
fn a_guest_with_an_invitation_hears_why_their_own_name_is_refused() {
    let mut alice = secure_client();
    alice.state.sign_in.ticket = TicketCode::parse("K7QF2M4Z").ok();
    let taken = Refusal::new(ErrorCode::NameTaken, "the name alice is taken");
    name_refused(&mut alice, taken);
    let screen = alice.screen();
    assert!(
        screen.contains("makes a new account") && screen.contains("/password"),
        "{screen}"
    );
}

/// Returns alice's client after the node has answered `/code` with a link.
fn client_with_link(columns: u16, rows: u16) -> TestClient {
    let mut alice = TestClient::in_lobby(columns, rows, Vec::new()).holding(&["ticket"]);
    alice.state.theme = Theme::new(Ground::Terminal, true);
    alice.submit("/code");
    receive_link(&mut alice);
    alice.wait(1);
    alice
}

#[test]
fn a_link_with_a_code_can_be_pasted_into_the_name_prompt() {
    let mut alice = TestClient::new(80, 20);
    name_refused(
        &mut alice,
        Refusal::new(ErrorCode::NameTaken, "it is taken"),
    );
    alice.handle_event(crate::model::event::TuiEvent::Paste(LINK.to_owned()));
    alice.press(KeyCode::Enter);
    let uses_code = Command::UseTicket {
        ticket: TicketCode::parse("K7QF2M4Z").unwrap(),
        name: UserName::parse("alice").unwrap(),
        password: None,
    };
    assert!(alice.take_commands().contains(&uses_code));
}

fn receive_link(alice: &mut TestClient) {
    let answer = serde_json::json!({"type": "ticket", "for": "device", "ticket": "K7QF2M4Z", "url": LINK, "user": "alice", "expires": 1_795_338_600_000_000_i64});
    alice.answer("ticket", answer);
    alice.take_effects();
}

const LINK: &str = "https://chat.example/#code=K7QF2M4Z";

#[test]
fn a_new_code_is_shown_as_a_link_and_a_qr_code() {
    let alice = client_with_link(80, 24);
    assert_snapshot!(alice.screen());
    let code = QrCode::encode_text(LINK, QrCodeEcc::Low).unwrap();
    let buffer = alice.buffer();
    // A QR code has a dark upper left corner and a light margin, so the first dark cell on the screen is this corner.
    let is_corner = |at: &Position| {
        buffer[*at].symbol() == "▀"
            && (buffer[*at].fg, buffer[*at].bg) == (Color::Black, Color::Black)
    };
    let corner = buffer.area.positions().find(is_corner).unwrap();
    for y in 0..code.size() {
        for x in 0..code.size() {
            let column = x as u16;
            let row = y as u16 / 2;
            let cell = &buffer[(corner.x + column, corner.y + row)];
            let colour = if y % 2 == 0 { cell.fg } else { cell.bg };
            assert_eq!(colour == Color::Black, code.get_module(x, y), "{x} {y}");
        }
    }
}

#[test]
fn a_small_screen_shows_the_link_alone() {
    let screen = client_with_link(50, 12).screen();
    assert!(screen.contains(LINK) && !screen.contains('▀'), "{screen}");
}

#[test]
fn the_panel_with_a_link_does_not_take_what_the_user_types() {
    let mut alice = client_with_link(80, 24);
    alice.type_text("hi");
    assert!(matches!(alice.state.overlay, Overlay::None));
    assert_eq!(alice.state.composer().text(), "hi");
    // While the composer contains text, the client does not open the panel with the link. It only shows the link in the
    // room.
    crate::commands::run(&mut alice.state, "code").unwrap();
    let effects = alice.state.take_effects();
    alice.exchange(effects);
    receive_link(&mut alice);
    assert!(matches!(alice.state.overlay, Overlay::None));

    let mut alice = client_with_link(80, 24);
    alice.press(KeyCode::Enter);
    assert!(matches!(alice.state.overlay, Overlay::None));
    assert_eq!(alice.take_effects(), [Effect::Copy(LINK.to_owned())]);
}

/// Returns the `former_user` requests that the client has sent.
fn sent_claims(client: &mut TestClient) -> Vec<ClientFrame> {
    let effects = client.take_asked().into_iter();
    let requests = effects.filter_map(|asked| match asked {
        (_, request @ ClientFrame::FormerUser { .. }) => Some(request),
        _ => None,
    });
    requests.collect()
}

#[test]
fn a_code_takes_the_conversations_of_a_guest_along_and_the_guest_can_come_back() {
    let mut phone = TestClient::in_lobby(80, 20, Vec::new()).holding(&["ticket", "former_user"]);
    conversation::open(&mut phone.state, "@bob", None);
    let code = "K7QF2M4Z";
    let ticket = TicketCode::parse(code).unwrap();
    let use_code = |phone: &mut TestClient, line: &str| {
        phone.submit(line);
        let is_lookup = |frame: &ClientFrame| matches!(frame, ClientFrame::TicketLookup { .. });
        let re = phone.request_id(is_lookup);
        phone.receive_answer(
            re,
            ServerFrame::Ticket(TicketInfo {
                r#for: "device".to_owned(),
                id: None,
                ticket: None,
                url: None,
                user: Some("zoe".to_owned()),
                expires: MORNING,
            }),
        );
        assert!(phone.screen().contains("/former"), "{}", phone.screen());
        phone.submit(line);
        let name = UserName::parse("alice").unwrap();
        assert!(phone.take_commands().contains(&Command::UseTicket {
            ticket: ticket.clone(),
            name,
            password: None,
        }));
        phone.online_as("zoe", "n1");
    };
    use_code(&mut phone, &format!("/code {code}"));
    let token = SessionToken("token".to_owned());
    let claim = ClientFrame::FormerUser {
        token: token.clone(),
    };
    let is_claim = |frame: &ClientFrame| *frame == claim.clone();
    let Some(Re::Number(re)) = phone.request_id(is_claim) else {
        panic!("the client has requested nothing");
    };
    phone.offline();
    phone.client_event(ClientEvent::Unanswered { re });
    phone.online_as("zoe", "n1");
    assert_eq!(sent_claims(&mut phone), [claim]);

    phone.submit("/former");
    let name = UserName::parse("alice").unwrap();
    let back = Command::SignInAgain { name, token };
    assert!(phone.take_commands().contains(&back));
    phone.online("n1");
    assert!(phone.take_effects().contains(&Effect::KeepFormerUser(None)));
    phone.submit("/former");
    assert!(
        phone.screen().contains("another guest name"),
        "{}",
        phone.screen()
    );

    use_code(&mut phone, &format!("/code {code} apart"));
    assert_eq!(sent_claims(&mut phone), []);
}

#[test]
fn the_user_learns_once_that_a_lost_password_was_replaced_and_can_undo_it() {
    let replaced = r#"{"type":"password_replaced","until":1764404800000000}"#;
    let mut alice = TestClient::new(80, 20).holding(&["password"]);
    alice.online("n1");
    // On every connection, the node sends a notice that the user's lost password was reset from another device. The
    // client must show the notice exactly once, even if it arrives before the room is loaded.
    for _ in 0..2 {
        alice.receive_frame(ServerFrame::decode(replaced).unwrap());
        alice.enter_lobby(Vec::new(), false);
    }
    let screen = alice.screen();
    assert_eq!(
        screen.matches("has replaced your lost password").count(),
        1,
        "{screen}"
    );
    alice.submit("/password undo");
    let undo = ClientFrame::UndoPassword { undo: true };
    assert!(alice.request_id(|frame| *frame == undo).is_some());
}

#[test]
fn a_sign_out_during_a_lost_connection_does_not_take_the_rest_of_a_message_for_the_password() {
    let mut alice = secure_client();
    alice.state.me.as_mut().unwrap().member = true;
    alice.type_text("half a ");
    name_refused(&mut alice, member_refusal(ErrorCode::NameTaken, "taken"));
    alice.type_text("thought");
    alice.press(KeyCode::Enter);
    alice.type_text(PASSWORD);
    alice.press(KeyCode::Enter);
    let mut effects = alice.take_commands();
    effects.retain(|command| matches!(command, Command::SignIn { .. }));
    let sign_in = Command::SignIn {
        name: UserName::parse("alice").unwrap(),
        password: password(PASSWORD),
    };
    assert_eq!(effects, [sign_in]);
}

#[test]
fn a_person_signs_in_with_nick_if_the_name_belongs_to_a_member() {
    let mut alice = secure_client().holding(&["nick"]);
    // A code that was looked up and not used makes no difference.
    alice.state.sign_in.ticket = TicketCode::parse("K7QF2M4Z").ok();
    alice.submit("/nick bob");
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Nick { .. }));
    let taken = member_refusal(ErrorCode::NameTaken, "taken");
    alice.receive_answer(re, taken.into());
    let screen = alice.screen();
    assert!(screen.contains("bob belongs to somebody"), "{screen}");
    alice.type_text("sesame at five");
    alice.press(KeyCode::Enter);
    let sign_in = Command::SignIn {
        name: UserName::parse("bob").unwrap(),
        password: password("sesame at five"),
    };
    assert!(alice.take_commands().contains(&sign_in));
}

#[test]
fn a_member_only_hears_that_a_name_is_taken() {
    let mut alice = secure_client().holding(&["nick"]);
    alice.state.me.as_mut().unwrap().member = true;
    alice.submit("/nick bob");
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Nick { .. }));
    alice.receive_answer(re, member_refusal(ErrorCode::NameTaken, "taken").into());
    assert!(!alice.state.has_dialog());
    assert!(alice.flash().starts_with("the name bob is taken"));
}

#[test]
fn cancelling_after_a_wrong_password_returns_to_the_session_that_the_attempt_has_ended() {
    let mut alice = secure_client();
    alice.submit("/signin bob");
    alice.submit(PASSWORD);
    alice.client_event(ClientEvent::NameRefused {
        name: UserName::parse("bob").unwrap(),
        error: member_refusal(ErrorCode::BadPassword, "wrong").into(),
    });
    alice.take_commands();
    alice.press(KeyCode::Esc);
    assert!(!alice.state.has_dialog());
    let own_name = Command::Name(UserName::parse("alice").unwrap());
    assert_eq!(alice.take_commands(), [own_name]);
}

#[test]
fn a_password_is_not_sent_after_a_reconnect_to_where_others_could_read_it() {
    let mut alice = secure_client().holding(&["password"]);
    alice.submit("/password");
    alice.submit(PASSWORD);
    alice.offline();
    alice.state.connection.is_secure = false;
    alice.online("n2");
    alice.submit(PASSWORD);
    assert_eq!(sent_password(&mut alice), None);
    alice.sees("others could read a password");
}

#[test]
fn a_password_prompt_of_another_account_gives_way_to_a_notice_that_takes_the_keys() {
    let mut alice = secure_client();
    alice.submit("/password");
    alice.offline();
    alice.online_as("zoe", "n1");
    alice.submit(PASSWORD);
    alice.sees("You are signed in as zoe now");
    assert_eq!(alice.sent_writes(), []);
}

#[test]
fn a_code_that_is_typed_as_a_name_signs_in_and_does_not_become_public() {
    let mut alice = secure_client();
    let taken = Refusal::new(ErrorCode::NameTaken, "the name alice is taken");
    name_refused(&mut alice, taken);
    for _ in 0..10 {
        alice.press(KeyCode::Backspace);
    }
    alice.type_text("K7QF2M4Z");
    alice.press(KeyCode::Enter);
    let effects = alice.take_commands();
    let uses_code = |command: &Command| matches!(command, Command::UseTicket { ticket, .. } if ticket.as_str() == "K7QF2M4Z");
    assert!(effects.iter().any(uses_code), "{effects:?}");
}

#[test]
fn the_code_of_a_link_signs_in_a_user_whose_former_sign_in_does_not_count_any_more() {
    let mut alice = TestClient::new(80, 20);
    let ticket = TicketCode::parse("K7QF2M4Z").unwrap();
    let name = UserName::parse("alice").unwrap();
    password_prompt::use_code_at_start(&mut alice.state, ticket.clone(), name.clone());
    assert_eq!(alice.state.effects, []);
    name_refused(
        &mut alice,
        Refusal::new(ErrorCode::BadToken, "sign in again"),
    );
    let password = None;
    let uses_code = Command::UseTicket {
        ticket,
        name,
        password,
    };
    assert!(alice.take_commands().contains(&uses_code));
}

#[test]
fn the_way_back_to_a_former_user_ends_after_30_days() {
    for (days, is_open) in [(29, true), (31, false)] {
        let mut phone =
            TestClient::in_lobby(80, 20, Vec::new()).holding(&["ticket", "former_user"]);
        let line = "/code K7QF2M4Z";
        phone.submit(line);
        let re = phone.request_id(|frame| matches!(frame, ClientFrame::TicketLookup { .. }));
        phone.receive_answer(
            re,
            ServerFrame::Ticket(TicketInfo {
                r#for: "device".to_owned(),
                id: None,
                ticket: None,
                url: None,
                user: Some("zoe".to_owned()),
                expires: MORNING,
            }),
        );
        phone.submit(line);
        phone.online_as("zoe", "n1");
        phone.state.now += days * DAY;
        phone.wait(1);
        phone.take_effects();
        phone.submit("/former");
        let goes_back = |command: &Command| matches!(command, Command::SignInAgain { .. });
        assert_eq!(
            phone.take_commands().iter().any(goes_back),
            is_open,
            "{days}"
        );
    }
}

#[test]
fn a_room_that_was_refused_is_joined_again_after_signing_in_as_somebody_else() {
    let mut guest = TestClient::in_lobby(80, 20, Vec::new());
    let lobby = RoomRef::parse("lobby").unwrap();
    let closed = Refusal::new(ErrorCode::Forbidden, "this chat is closed");
    guest.client_event(ClientEvent::JoinRefused {
        room: lobby.clone(),
        error: ErrorFrame::from(closed),
    });
    guest.take_effects();
    guest.online_as("zoe", "n1");
    let joins_lobby =
        |command: &Command| matches!(command, Command::Join { room, .. } if *room == lobby);
    assert!(guest.take_commands().iter().any(joins_lobby));
}

#[test]
fn the_next_user_does_not_see_the_direct_messages_of_the_previous_one() {
    let mut client = secure_client();
    let mut secret = crate::test_support::message(1, "carol", "for alice alone");
    secret.room = "@carol".to_owned();
    client.receive_message(secret);
    client.submit("/msg carol");
    assert!(client.screen().contains("for alice alone"));
    // Zoe has no conversation with carol.
    client.node.rooms.remove("@carol");
    client.online_as("zoe", "n1");
    assert!(!client.screen().contains("for alice alone"));
}
