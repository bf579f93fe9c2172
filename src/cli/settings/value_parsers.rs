//! Parsers that check the values of options.

use std::net::Ipv4Addr;

use chat_protocol::accounts::UserRef;
use chat_protocol::dates::parse_time;
use chat_protocol::files::FileLink;
use chat_protocol::{RoomName, RoomRef, Ts, is_name_char};
use encoding_rs::Encoding;
use tracing_subscriber::EnvFilter;

use super::address::QUOTES;
pub(crate) use super::address::{address, listen_address, node_or_bridge_address, peer_address};

/// Maximum number of characters of a node's name. The name must be short because every event contains it, as the prefix
/// of the event's log id.
const NODE_NAME_CHARS_MAX: usize = 32;

/// A node with this placeholder as its name is named after the host, so that all machines can use the same
/// configuration file.
const HOST_NAME: &str = "$HOSTNAME";

/// Parses a port number for listening on 127.0.0.1; 0 means any free port.
pub(crate) fn port(text: &str) -> Result<u16, String> {
    match listen_address(text.trim().trim_start_matches(':')) {
        Ok(socket) if socket.ip() == Ipv4Addr::LOCALHOST => Ok(socket.port()),
        Ok(socket) => Err(format!(
            "a port alone means 127.0.0.1; for another address, use chat-node --listen {socket}"
        )),
        Err(_) => Err("a port is a number from 1 to 65535, or 0 for any that is free".to_owned()),
    }
}

/// Parses a room as people write it: `#ops` is `ops`.
pub(crate) fn room(text: &str) -> Result<RoomRef, String> {
    let name = text.trim().trim_matches(QUOTES);
    let name = name.strip_prefix(['#', '＃']).unwrap_or(name);
    RoomRef::parse(name).map_err(|refusal| refusal.message)
}

/// Parses the name of a room. A direct conversation (`@name`) is an error.
pub(crate) fn room_name(text: &str) -> Result<RoomName, String> {
    match room(text)? {
        RoomRef::Room(name) => Ok(name),
        RoomRef::Private(_) => Err("that works with public rooms only".to_owned()),
        RoomRef::Direct(_) | RoomRef::DirectUid(_) => {
            Err("that is a person, not a room".to_owned())
        }
    }
}

/// Parses a user name, or a user id in the form `=ID`.
pub(crate) fn user(text: &str) -> Result<UserRef, String> {
    UserRef::parse(text.trim().trim_matches(QUOTES)).map_err(|refusal| refusal.message)
}

/// Parses a node's name, which is also the name of its folder.
pub(crate) fn node_name(text: &str) -> Result<String, String> {
    if text == HOST_NAME {
        let host = nix::unistd::gethostname().unwrap_or_default();
        return name_from_host(&host.to_string_lossy())
            .ok_or_else(|| "this machine has no name: write one for the node".to_owned());
    }
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-';
    let begins = text.starts_with(|c: char| c.is_ascii_alphanumeric());
    if begins && text.len() <= NODE_NAME_CHARS_MAX && text.chars().all(allowed) {
        Ok(text.to_owned())
    } else {
        Err(format!(
            "a node's name has 1 to {NODE_NAME_CHARS_MAX} letters, digits and \"-\", a letter or digit first"
        ))
    }
}

/// Derives a node's name from a host name: drops the domain, and replaces characters that are not allowed with `-`.
fn name_from_host(host: &str) -> Option<String> {
    let short = host.split('.').next().unwrap_or_default();
    let name: String = short
        .chars()
        .map(|c| if c.is_ascii_alphanumeric() { c } else { '-' })
        .skip_while(|c| *c == '-')
        .take(NODE_NAME_CHARS_MAX)
        .collect();
    (!name.is_empty()).then_some(name)
}

/// Parses a word that the terminal client highlights in messages. It may contain only characters that are allowed in
/// user names.
pub(crate) fn highlight(text: &str) -> Result<String, String> {
    match text.trim_start_matches(['@', '#']) {
        word if !word.is_empty() && word.chars().all(is_name_char) => Ok(word.to_owned()),
        _ => Err("a word has letters, digits, \"_\", \"-\" and \".\" only".to_owned()),
    }
}

/// Parses the origin of a web page that may use the web bridge: scheme and host, and nothing after them.
pub(crate) fn origin(text: &str) -> Result<String, String> {
    let trimmed = text.trim_end_matches('/');
    let host = trimmed
        .strip_prefix("https://")
        .or_else(|| trimmed.strip_prefix("http://"));
    match host {
        Some(host) if !host.is_empty() && !host.contains(['/', '?', '#', '@', ' ']) => {
            Ok(trimmed.to_owned())
        }
        Some(_) | None => Err("an origin is https://host or http://host:port".to_owned()),
    }
}

/// Parses a case-insensitive log level, or a filter with module names such as `chat::node=debug`.
pub(crate) fn log_filter(text: &str) -> Result<String, String> {
    let levels = ["error", "warn", "info", "debug", "trace", "off"];
    let text = text.trim();
    let lower = text.to_ascii_lowercase();
    let text = match lower.as_str() {
        "warning" => "warn",
        "none" => "off",
        level if levels.contains(&level) => level,
        _ => text,
    };
    // Refuses a single word that is not a level. `EnvFilter` would take it for a module name, and log nothing.
    let is_word = text.bytes().all(|b| b.is_ascii_alphanumeric());
    if is_word && !levels.contains(&text) {
        return Err(format!("a level is one of {}", levels.join(", ")));
    }
    EnvFilter::try_new(text)
        .map(|_| text.to_owned())
        .map_err(|error| error.to_string())
}

/// Parses a day such as `2026-11-01`, `today` or `yesterday`, in this machine's time zone.
pub(crate) fn date(text: &str) -> Result<Ts, String> {
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let parsed = parse_time(text.trim(), &jiff::tz::TimeZone::system(), now);
    parsed.ok_or_else(|| "not a day, such as 2026-11-01".to_owned())
}

pub(crate) fn file_link(text: &str) -> Result<FileLink, &'static str> {
    let mut links = FileLink::all_in(text);
    match (links.next(), links.next()) {
        (Some(link), None) => Ok(link),
        (Some(_), Some(_)) => Err("that has several links: give one at a time"),
        (None, _) => {
            Err("that is not a link to a file; such a link ends with files/MESSAGE/FILE/NAME")
        }
    }
}

/// Returns the encoding for a WHATWG label, such as `windows-1252`.
pub(crate) fn parse_encoding(name: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label(name.as_bytes()).ok_or_else(|| {
        "no encoding has that name; there are utf-8, utf-16le, windows-1252, iso-8859-15, shift_jis, gb18030, and \
         others that web pages use"
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_room_name_may_be_typed_with_a_leading_hash_sign() {
        for (typed, expected) in [("#ops", "ops"), (" Ops ", "ops"), ("@bob", "@bob")] {
            assert_eq!(room(typed).unwrap().to_string(), expected);
        }
        assert!(room("#").is_err() && room("two words").is_err());
    }

    #[test]
    fn a_port_option_refuses_an_ip_address_and_suggests_the_listen_option() {
        for (typed, expected) in [
            ("9001", 9001),
            ("0", 0),
            (":9001", 9001),
            ("localhost:1", 1),
        ] {
            assert_eq!(port(typed), Ok(expected), "{typed}");
        }
        assert!(
            port("10.0.0.1:9001")
                .unwrap_err()
                .contains("--listen 10.0.0.1:9001")
        );
        assert!(port("99999").unwrap_err().contains("65535"));
    }

    #[test]
    fn a_nodes_name_is_a_safe_name_for_a_folder() {
        assert!(node_name("n1").is_ok() && node_name(&"x".repeat(32)).is_ok());
        for bad in ["", "-n", "../n", "n 1", "n_1", "é", &"x".repeat(33)] {
            assert!(node_name(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_node_can_be_named_after_its_machine() {
        let long = "x".repeat(40);
        for (host, expected) in [
            ("kiwi", Some("kiwi")),
            ("kiwi.office.example", Some("kiwi")),
            ("web_01", Some("web-01")),
            ("_dmz", Some("dmz")),
            (&long, Some(&long[..32])),
            ("", None),
        ] {
            assert_eq!(name_from_host(host).as_deref(), expected, "{host}");
        }
        let name = node_name(HOST_NAME).unwrap();
        assert_eq!(node_name(&name), Ok(name.clone()));
    }

    #[test]
    fn a_highlight_word_must_be_a_single_word() {
        assert_eq!(highlight("@oncall"), Ok("oncall".to_owned()));
        assert!(highlight("on call").is_err() && highlight("").is_err());
    }

    #[test]
    fn origins_with_a_path_and_unknown_log_levels_are_refused() {
        assert_eq!(
            origin("https://chat.example/"),
            Ok("https://chat.example".to_owned())
        );
        assert!(origin("chat.example").is_err() && origin("https://a/b").is_err());
        assert!(log_filter("info").is_ok() && log_filter("warn,chat::node=debug").is_ok());
        for (typed, level) in [("INFO", "info"), (" Warning", "warn"), ("None", "off")] {
            assert_eq!(log_filter(typed).as_deref(), Ok(level));
        }
        assert!(log_filter("loud").is_err() && log_filter("chat=loud").is_err());
    }
}
