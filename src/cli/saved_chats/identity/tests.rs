use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_client::keyring::Keyring;
use chat_common::private_file;
use tempfile::TempDir;

use super::*;
use crate::cli::saved_chats::folders;

/// Returns a token of the user `uid`. Old tokens name no chat.
fn token(uid: &str, chat: Option<&str>) -> String {
    let payload = serde_json::json!({"uid": uid, "name": "x", "issued": 1, "chat": chat});
    format!("{}.c2ln", URL_SAFE_NO_PAD.encode(payload.to_string()))
}

fn server(address: &str, keys: &[&str]) -> Server {
    Server {
        address: address.to_owned(),
        keys: keys.iter().map(|it| (*it).to_owned()).collect(),
    }
}

struct Home(TempDir);

impl Home {
    fn new() -> Home {
        Home(tempfile::tempdir().unwrap())
    }

    fn write(&self, file: &str, text: &str) {
        private_file::replace(&self.0.path().join(file), text).unwrap();
    }

    fn start(&self, name: &str, address: &str) -> SavedIdentity {
        let name = UserName::parse(name).unwrap();
        let login = UserName::parse("tom").ok();
        SavedIdentity::find_for_login(Some(self.0.path()), name, login, &[address.to_owned()])
    }

    /// Returns the token that a program would send to the server.
    fn sent_to(&self, server: &Server) -> Option<String> {
        let tom = self.start("tom", &server.address);
        tom.saved_token(server)
            .or(tom.token.clone())
            .filter(|token| tom.may_send(token, server))
    }

    fn sign_in(&self, server: &Server, token: &str) {
        let mut tom = self.start("tom", &server.address);
        tom.saved_token(server);
        tom.issued(token, server);
        tom.store_token(token).unwrap();
    }

    fn folder(&self, server: &Server, earlier: &[String]) -> PathBuf {
        folders::find(
            self.0.path(),
            Some(server),
            std::slice::from_ref(&server.address),
            earlier,
        )
    }
}

#[test]
fn a_token_goes_where_its_key_is_proved_and_where_it_has_worked() {
    for chat in [Some("A"), None] {
        let home = Home::new();
        let token = token("aaaa", chat);
        home.sign_in(&server("a:1", &["A"]), &token);
        home.sign_in(&server("https://own", &["A"]), &token);
        for allowed in [
            server("https://a", &["A"]),
            server("a:2", &["new", "A"]),
            server("https://own", &[]),
        ] {
            assert_eq!(home.sent_to(&allowed).as_ref(), Some(&token), "{allowed:?}");
        }
        for other in [
            server("a:1", &["B"]),
            server("a:1", &[]),
            server("https://b", &[]),
        ] {
            assert_eq!(home.sent_to(&other), None, "{other:?}");
        }
    }
}

#[test]
fn a_server_gains_nothing_by_issuing_a_token_that_names_another_chat_and_its_user() {
    let home = Home::new();
    let real = token("aaaa", Some("A"));
    let own = server("a:1", &["A"]);
    let other = server("https://b", &[]);
    let forged = real.clone() + "x";
    home.write("tokens/tom", &real);
    for _ in 0..2 {
        home.sign_in(&other, &forged);
        assert_eq!(home.sent_to(&own).as_ref(), Some(&real));
        home.sign_in(&own, &real);
        assert_eq!(home.sent_to(&other).as_ref(), Some(&forged));
    }
}

#[test]
fn a_token_that_is_copied_over_another_does_not_inherit_its_addresses() {
    let home = Home::new();
    let bridge = server("https://b", &[]);
    home.sign_in(&bridge, &token("bbbb", Some("B")));
    home.write("tokens/tom", &token("aaaa", Some("A")));
    assert_eq!(home.sent_to(&bridge), None);
}

#[test]
fn a_sign_in_at_a_second_bridge_without_proof_leaves_the_first_signed_in() {
    let home = Home::new();
    let bridges = ["https://one", "https://two"].map(|it| server(it, &[]));
    bridges
        .iter()
        .for_each(|it| home.sign_in(it, &token("aaaa", None)));
    assert!(bridges.iter().all(|it| home.sent_to(it).is_some()));
}

#[test]
fn after_a_rotation_the_previous_key_alone_gets_no_token() {
    let home = Home::new();
    home.sign_in(&server("a:1", &["old"]), &token("aaaa", Some("old")));
    home.sign_in(&server("a:1", &["new", "old"]), &token("aaaa", Some("new")));
    assert_eq!(home.sent_to(&server("a:1", &["old"])), None);
    assert_eq!(KnownChats::read(home.0.path()).0.len(), 1);
}

#[test]
fn two_records_of_version_0_4_become_one_without_losing_a_name_or_an_unsent_message() {
    let home = Home::new();
    let token = token("aaaa", None);
    home.write("tokens/tom", &token);
    home.write("token_issuers", "aaaa https://two\n");
    home.write("chats/index", "https://one .\nhttps://two chats/2\n");
    home.write(
        "chats/names",
        "acme ./ tom https://one\nacme-2 ./chats/2 tom https://two\n",
    );
    home.write("unsent/tom", "first\n");
    home.write("chats/2/unsent/tom", "second\n");
    assert_eq!(home.sent_to(&server("https://other", &["B"])), None);
    for address in ["https://two", "https://one"] {
        assert_eq!(
            home.sent_to(&server(address, &["A"])).as_ref(),
            Some(&token)
        );
        home.sign_in(&server(address, &["A"]), &token);
    }
    let folder = home.folder(&server("https://one", &["A"]), &[]);
    assert_eq!(
        std::fs::read_to_string(folder.join("unsent/tom")).unwrap(),
        "second\nfirst\n"
    );
    assert!(matches!(&KnownChats::read(home.0.path()).0[..], [chat] if chat.names.len() == 2));
}

#[test]
fn the_files_of_version_0_3_stay_with_the_usual_chat() {
    let home = Home::new();
    let usual = ["a:1".to_owned()];
    assert_ne!(home.folder(&server("b:1", &["B"]), &usual), home.0.path());
    assert_eq!(home.folder(&server("a:1", &["A"]), &usual), home.0.path());
}

#[test]
fn a_saved_token_is_found_under_the_file_names_of_earlier_versions() {
    let home = Home::new();
    let here = token("aaaa", None);
    let there = token("bbbb", None);
    home.write("tokens/torn", &here);
    assert_eq!(home.sent_to(&server("a:1", &[])).as_ref(), Some(&here));
    home.sign_in(&server("a:1", &[]), &here);
    home.write("tokens/tom@b:1", &there);
    assert_eq!(home.sent_to(&server("a:1", &[])), Some(here));
    assert_eq!(home.sent_to(&server("b:1", &[])), Some(there));
    assert_eq!(home.sent_to(&server("c:1", &[])), None);
}

fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn a_copied_token_is_the_same_whatever_an_editor_or_a_shell_made_of_it() {
    let home = Home::new();
    let token = token("aaaa", None);
    home.write("tokens/Alice", "");
    for copy in [
        format!("\u{feff}{token}").into_bytes(),
        format!("  \"{token}\"\r\n").into_bytes(),
        format!("{}\n{}", &token[..9], &token[9..]).into_bytes(),
        utf16(&format!("\u{feff}{token}\r\n")),
    ] {
        std::fs::write(home.0.path().join("tokens/Alice"), copy).unwrap();
        assert_eq!(home.start("Alice", "a:1").token.as_ref(), Some(&token));
    }
}

#[test]
fn a_token_file_that_is_not_text_is_reported_and_never_overwritten() {
    let copied = token("aaaa", None);
    for (content, cause) in [
        (utf16(&copied), "UTF-16 without a byte order mark"),
        ([copied.as_bytes(), b"\xa0"].concat(), "not valid UTF-8"),
    ] {
        let home = Home::new();
        home.write("tokens/tom", "");
        let file = home.0.path().join("tokens/tom");
        std::fs::write(&file, &content).unwrap();
        let error = home.start("tom", "a:1").check_files().unwrap_err();
        assert!(error.contains(cause), "{error}");
        // The login's file may hold the token of a name that was chosen at the prompt.
        assert!(home.start("bob", "a:1").check_files().is_err());
        home.write("tokens/bob", &token("cccc", None));
        assert_eq!(home.start("bob", "a:1").check_files(), Ok(()));
        home.sign_in(&server("a:1", &["A"]), &token("bbbb", Some("A")));
        assert_eq!(std::fs::read(&file).unwrap(), content);
    }
}

#[test]
fn a_name_that_was_chosen_at_the_prompt_finds_the_token_of_the_login() {
    let home = Home::new();
    let token = token("aaaa", None);
    home.sign_in(&server("a:1", &[]), &token);
    assert_eq!(home.start("X", "a:1").token, Some(token));
    assert_eq!(home.start("x", "a:1").saved_as.as_str(), "tom");
    assert_eq!(home.start("bob", "a:1").token, None);
}

#[test]
fn a_new_token_replaces_one_that_the_chat_has_rejected() {
    let home = Home::new();
    let node = server("a:1", &["A"]);
    home.sign_in(&node, &token("aaaa", Some("A")));
    home.sign_in(&node, &token("bbbb", Some("A")));
    assert_eq!(
        read_token(&home.0.path().join("tokens/tom")),
        Some(token("bbbb", Some("A")))
    );
}

#[test]
fn when_two_programs_save_tokens_at_once_the_first_token_stays() {
    let home = Home::new();
    let node = server("a:1", &["A"]);
    let mut slower = home.start("tom", "a:1");
    let first = token("aaaa", Some("A"));
    let second = token("bbbb", Some("A"));
    home.sign_in(&node, &first);
    slower.issued(&second, &node);
    slower.store_token(&second).unwrap();
    assert_eq!(home.sent_to(&node), Some(first));
}

#[test]
fn another_chat_that_takes_over_a_bridges_address_does_not_replace_the_token() {
    for (before, after) in [(&["A"][..], &[][..]), (&[], &[]), (&[], &["B"])] {
        let home = Home::new();
        let own = token("aaaa", Some("A"));
        home.sign_in(&server("http://localhost:8080", before), &own);
        home.sign_in(
            &server("http://localhost:8080", after),
            &token("bbbb", None),
        );
        assert_eq!(home.sent_to(&server("a:1", &["A"])), Some(own));
    }
}

#[test]
fn the_token_of_a_former_guest_stays_with_its_chat() {
    let home = Home::new();
    let own = server("a:1", &["A"]);
    let other = server("a:1", &[]);
    home.sign_in(&own, &token("aaaa", Some("A")));
    let tom = home.start("tom", "a:1");
    let former = token("ffff", Some("A"));
    tom.issued(&token("bbbb", None), &other);
    assert!(tom.may_send(&former, &own) && !tom.may_send(&former, &other));
}

#[test]
fn a_copied_token_that_its_chat_rejects_is_replaced() {
    let home = Home::new();
    let node = server("a:1", &["A"]);
    let new = token("bbbb", Some("A"));
    home.write("tokens/tom", &token("aaaa", Some("A")));
    home.sign_in(&node, &new);
    assert_eq!(home.sent_to(&node), Some(new));
}
