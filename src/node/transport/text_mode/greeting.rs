//! The greeting that a person at `telnet` reads before signing in.

use chat_protocol::accounts::Access;
use chat_protocol::server::Connect;
use serde::Serialize;

use super::TextMode;
use super::line_parts::write_notice;

/// The hint in the `connect` frame, the only text that a person sees before typing the first line. With the beginning of
/// the frame, it fits a row of 80 columns.
pub const HINT: &str = "Type a name and press Enter to chat; /help says more";

const INVITE_ONLY_HINT: &str = "Invite-only: type /code and a sign-in code, or /help";

const GREETING: [&str; 2] = [
    "This is chat. Type your name and press Enter to join the lobby.",
    "What you type next is sent there. /help lists the commands, /quit exits.",
];

const INVITE_ONLY_GREETING: [&str; 2] = [
    "This chat is invite-only. Get a code with /code in chat-tui or the browser,",
    "and sign in here, as in /code K7QF2M4Z. /help lists the commands.",
];

pub(crate) fn hint(access: Access, team: Option<&str>) -> String {
    let hint = match access {
        Access::Open => HINT,
        Access::Closed => INVITE_ONLY_HINT,
    };
    team.map_or(hint.to_owned(), |team| format!("{hint}. This is {team}"))
}

/// Appends the `connect` frame with its hint before the other fields, where a person sees it.
pub(crate) fn write_connect(mut connect: Connect, out: &mut Vec<u8>) {
    #[derive(Serialize)]
    struct HintFirst {
        r#type: &'static str,
        #[serde(skip_serializing_if = "Option::is_none")]
        hint: Option<String>,
        #[serde(flatten)]
        others: Connect,
    }
    let frame = HintFirst {
        r#type: "connect",
        hint: connect.hint.take(),
        others: connect,
    };
    serde_json::to_writer(&mut *out, &frame).expect("plain data always becomes JSON");
    out.push(b'\n');
}

pub(super) fn show_greeting(mode: &TextMode, out: &mut Vec<u8>) {
    if let Some(team) = &mode.team.name {
        write_notice(out, &format!("Welcome to {team}."));
    }
    let lines = match mode.access {
        Access::Open => GREETING,
        Access::Closed => INVITE_ONLY_GREETING,
    };
    for line in lines {
        write_notice(out, line);
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::limits::Limits;
    use chat_protocol::{ServerFrame, Ts};

    use super::*;

    #[test]
    fn the_first_row_of_a_terminal_has_the_hint_and_programs_read_the_same_frame() {
        for (access, words) in [
            (Access::Open, "Type a name"),
            (Access::Closed, "type /code"),
        ] {
            let connect = Connect {
                protocol: 1,
                server: "chat/0.8.0".to_owned(),
                node: "n1".to_owned(),
                time: Ts(1),
                limits: Limits::CURRENT,
                secure: true,
                access,
                tls: None,
                hint: Some(hint(access, Some("Acme"))),
            };
            let mut line = Vec::new();
            write_connect(connect.clone(), &mut line);
            let line = String::from_utf8(line).unwrap();
            assert!(
                line[..80].contains(&hint(access, None)) && line.contains(words),
                "{line}"
            );
            assert_eq!(
                ServerFrame::decode(&line).unwrap(),
                ServerFrame::Connect(connect)
            );
        }
    }
}
