//! Handles the lines that a person types: a user name, a chat message or a command.

use super::line_editing::apply_edits;
use super::line_parts::{self, write_notice};
use super::{AwaitedRequest, FIRST_ROOM, HISTORY_MESSAGES, JOIN_MESSAGES, TextMode, name_claim};
use crate::protocol::accounts::{AccountRequest, NewTicket, UserRef};
use crate::protocol::limits::HISTORY_MAX;
use crate::protocol::names::{RoomRef, UserName};
use crate::protocol::text::{act, parse_topic};
use crate::protocol::{ClientFrame, HistoryRange, Text, dates};

/// The commands: how to type each one, and what it does.
const COMMANDS: &[(&str, &str)] = &[
    (
        "/join ROOM",
        "enter a room, or create a new one; /join @NAME to talk with one person",
    ),
    (
        "/create &ROOM",
        "create a private room; /add NAME lets somebody in, /expel NAME takes them out",
    ),
    ("/leave [ROOM]", "leave this room, or another"),
    ("/remove [ROOM]", "remove a room that was made by mistake"),
    ("/rooms", "list all rooms"),
    ("/who [ROOM]", "who is here, or in another room"),
    ("/msg NAME TEXT", "say something to one person"),
    ("/me TEXT", "say what you are doing"),
    ("/topic [TEXT]", "show or set this room's topic"),
    (
        "/history [N]",
        "the newest messages again; /history more for older ones",
    ),
    (
        "/search WORDS",
        "the newest messages with these words, \"phrases\", dep*, from:NAME, room:ROOM, before:2026-11-01",
    ),
    (
        "/code [CODE]",
        "a code that signs you in on another device; or sign in here with one",
    ),
    ("/nick NAME", "take another name"),
    ("/away, /back", "tell the others whether you are there"),
    ("/help", "this"),
    ("/quit", "go"),
];

/// The greeting for a person who has not chosen a name yet.
const GREETING: [&str; 2] = [
    "This is chat. Type the name you want to be known by, and press Enter: you are then in the lobby,",
    "and what you type is said there. /help lists the commands, /quit goes.",
];

pub(super) fn handle_line(mode: &mut TextMode, line: &str, out: &mut Vec<u8>) {
    let line = apply_edits(line);
    let line = line.trim_end();
    if line.trim().is_empty() {
        return;
    }
    if let Some(command) = line.strip_prefix('/') {
        match command.strip_prefix('/') {
            Some(_) if mode.user.is_some() => send_text(mode, &line[1..], out),
            Some(_) | None => self::run_command(mode, line, command, out),
        }
    } else if mode.user.is_none() {
        name_claim::handle_line(mode, line, out);
    } else {
        send_text(mode, line, out);
    }
}

fn send_text(mode: &mut TextMode, text: &str, out: &mut Vec<u8>) {
    match mode.current_room() {
        Some(room) => send(mode, room, text, out),
        None => write_notice(out, "not sent: you are in no room; /join one first"),
    }
}

fn send(mode: &mut TextMode, room: RoomRef, text: &str, out: &mut Vec<u8>) {
    match Text::parse(text) {
        Ok(text) => {
            mode.unanswered.push(text.as_str());
            mode.send(ClientFrame::Send {
                room,
                text,
                nonce: None,
                reply_to: None,
                after: None,
            });
        }
        Err(refusal) => write_notice(out, &format!("not sent: {}", refusal.message)),
    }
}

/// Runs a command; `line` is the whole line, with its slash.
fn run_command(mode: &mut TextMode, line: &str, command: &str, out: &mut Vec<u8>) {
    let (verb, rest) = command
        .split_once(char::is_whitespace)
        .unwrap_or((command, ""));
    let rest = rest.trim();
    match verb.to_lowercase().as_str() {
        "help" | "?" => show_help(mode, out),
        "quit" | "exit" | "bye" => mode.send(ClientFrame::Quit),
        "code" if mode.user.is_none() => name_claim::sign_in(mode, rest, out),
        _ if mode.user.is_none() => name_claim::handle_line(mode, line, out),
        "code" if rest.is_empty() => {
            let request = AccountRequest::Ticket(NewTicket::Device);
            mode.send(ClientFrame::Account(request));
        }
        "code" => write_notice(
            out,
            "you are signed in; /quit, and type the code after connecting",
        ),
        "join" | "j" => join(mode, rest, out),
        "query" => join(mode, &format!("@{}", rest.trim_start_matches('@')), out),
        // Ignores all words after the room's name, because IRC users put a parting message there.
        "leave" | "part" => leave(
            mode,
            rest.split_whitespace().next().unwrap_or_default(),
            out,
        ),
        "create" => create(mode, rest, out),
        "add" => set_member(mode, rest, true, out),
        "expel" => set_member(mode, rest, false, out),
        "remove" => remove(mode, rest, out),
        "who" | "names" => who(mode, rest, out),
        "away" => mode.send_and_wait(AwaitedRequest::Away(true), ClientFrame::Away { on: true }),
        "back" => mode.send_and_wait(AwaitedRequest::Away(false), ClientFrame::Away { on: false }),
        "nick" => match UserName::parse(rest) {
            Ok(name) => {
                let request = AccountRequest::Nick { name, user: None };
                mode.send(ClientFrame::Account(request));
            }
            Err(refusal) => write_notice(out, &refusal.message),
        },
        "rooms" | "list" => mode.send_and_wait(AwaitedRequest::Rooms, ClientFrame::Rooms),
        "topic" => topic(mode, rest, out),
        "msg" => direct_message(mode, rest, out),
        "me" if rest.is_empty() => show_usage("me", out),
        "me" => send_text(mode, &act(rest), out),
        "history" => history(mode, rest, out),
        "search" | "find" => search(mode, rest, out),
        _ => {
            let verb = line_parts::excerpt(verb, 32);
            write_notice(
                out,
                &format!("there is no /{verb}, and nothing was sent; /help lists the commands"),
            );
            write_notice(out, "to send a text that begins with a slash, type two: //");
        }
    }
}

pub(super) fn join(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    if name.is_empty() {
        return show_usage("join", out);
    }
    match RoomRef::parse(name.strip_prefix('#').unwrap_or(name)) {
        Ok(room @ (RoomRef::Room(_) | RoomRef::Private(_))) => mode.send_and_wait(
            AwaitedRequest::Join,
            ClientFrame::Join {
                room,
                since: None,
                limit: Some(JOIN_MESSAGES),
            },
        ),
        // Direct conversations have no join request, so `/join @bob` shows the latest messages instead.
        Ok(room @ (RoomRef::Direct(_) | RoomRef::DirectUid(_))) => mode.send_and_wait(
            AwaitedRequest::OpenDirect,
            ClientFrame::History {
                room,
                range: HistoryRange::Newest,
                limit: Some(JOIN_MESSAGES),
            },
        ),
        Err(refusal) => write_notice(out, &refusal.message),
    }
}

/// Creates a private room, and enters it.
fn create(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    match RoomRef::parse(name) {
        Ok(room @ RoomRef::Private(_)) => {
            let request = ClientFrame::Account(AccountRequest::Create { room });
            mode.send_and_wait(AwaitedRequest::Join, request);
        }
        Ok(_) => show_usage("create", out),
        Err(refusal) => write_notice(out, &refusal.message),
    }
}

/// Adds the user `name` to the current private room, or removes the user if `on` is false.
fn set_member(mode: &mut TextMode, name: &str, on: bool, out: &mut Vec<u8>) {
    let Some(room @ RoomRef::Private(_)) = mode.current_room() else {
        return write_notice(out, "go to a private room first: /create &ROOM makes one");
    };
    match UserRef::parse(name) {
        Ok(user) => {
            let manager = false;
            mode.send(ClientFrame::Account(AccountRequest::Member {
                room,
                user,
                on,
                manager,
            }));
        }
        Err(refusal) => write_notice(out, &refusal.message),
    }
}

/// Joins the lobby, after the session was opened.
pub(super) fn join_first(mode: &mut TextMode, out: &mut Vec<u8>) {
    join(mode, FIRST_ROOM, out);
}

fn leave(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    let Some(room) = room_or_current(mode, name, out) else {
        return;
    };
    match room {
        room @ (RoomRef::Room(_) | RoomRef::Private(_)) => {
            let asked = AwaitedRequest::Leave(room.to_string());
            mode.send_and_wait(asked, ClientFrame::Leave { room });
        }
        direct @ (RoomRef::Direct(_) | RoomRef::DirectUid(_)) => {
            if mode.current_room() == Some(direct) {
                let left = mode.current.take().unwrap_or_default();
                switch_room(mode, &left, out);
            } else {
                write_notice(
                    out,
                    "you cannot leave a direct conversation; /join ROOM enters a room",
                );
            }
        }
    }
}

fn remove(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    if let Some(room) = room_or_current(mode, name, out) {
        let asked = AwaitedRequest::Remove(room.to_string());
        mode.send_and_wait(asked, ClientFrame::RemoveRoom { room });
    }
}

/// Chooses a new current room after the person has left one: the lobby if the person is in it, otherwise any other
/// joined room.
pub(super) fn switch_room(mode: &mut TextMode, left: &str, out: &mut Vec<u8>) {
    let others = || mode.rooms.keys().filter(|room| *room != left);
    let next = others()
        .find(|room| *room == FIRST_ROOM)
        .or_else(|| others().next());
    mode.current = next.cloned();
    match &mode.current {
        Some(room) => write_notice(out, &format!("you have left {left}; you are in {room} now")),
        None => write_notice(
            out,
            &format!("you have left {left}; /join another room, or /quit"),
        ),
    }
}

fn who(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    if let Some(room) = room_or_current(mode, name, out) {
        mode.send_and_wait(AwaitedRequest::Who, ClientFrame::Who { room });
    }
}

fn topic(mode: &mut TextMode, topic: &str, out: &mut Vec<u8>) {
    let Some(room) = room_or_current(mode, "", out) else {
        return;
    };
    if topic.is_empty() {
        let room = mode.current.clone().unwrap_or_default();
        let topic = mode.rooms.get(&room).map_or("", String::as_str);
        return line_parts::write_topic(out, &room, topic);
    }
    match parse_topic(topic) {
        Ok(topic) => mode.send_and_wait(
            AwaitedRequest::Topic,
            ClientFrame::Topic {
                room,
                topic,
                nonce: None,
                after: None,
            },
        ),
        Err(refusal) => write_notice(out, &refusal.message),
    }
}

fn direct_message(mode: &mut TextMode, rest: &str, out: &mut Vec<u8>) {
    let Some((name, text)) = rest.split_once(char::is_whitespace) else {
        return show_usage("msg", out);
    };
    match UserName::parse(name.strip_prefix('@').unwrap_or(name)) {
        Ok(name) => send(mode, RoomRef::Direct(name), text.trim_start(), out),
        Err(refusal) => write_notice(out, &format!("not sent: {}", refusal.message)),
    }
}

fn history(mode: &mut TextMode, rest: &str, out: &mut Vec<u8>) {
    let Some(room) = room_or_current(mode, "", out) else {
        return;
    };
    let older = rest == "more";
    let before = mode
        .older_than
        .as_ref()
        .filter(|(room, _)| mode.is_current(room));
    let (range, limit) = match (older, before, rest.parse::<usize>()) {
        (true, Some((_, before)), _) => (HistoryRange::Before(*before), HISTORY_MESSAGES),
        (true, None, _) => (HistoryRange::Newest, HISTORY_MESSAGES),
        (false, _, Ok(count)) => (HistoryRange::Newest, count.clamp(1, HISTORY_MAX)),
        (false, _, Err(_)) if rest.is_empty() => (HistoryRange::Newest, HISTORY_MESSAGES),
        (false, _, Err(_)) => return show_usage("history", out),
    };
    let limit = Some(limit);
    mode.send_and_wait(
        AwaitedRequest::History { older },
        ClientFrame::History { room, range, limit },
    );
}

fn search(mode: &mut TextMode, query: &str, out: &mut Vec<u8>) {
    if query.is_empty() {
        return show_usage("search", out);
    }
    mode.send_and_wait(
        AwaitedRequest::Search,
        ClientFrame::Search {
            query: dates::in_microseconds(query, &mode.zone, mode.now),
            room: None,
            before: None,
            limit: None,
        },
    );
}

fn show_help(mode: &TextMode, out: &mut Vec<u8>) {
    if mode.user.is_none() {
        show_greeting(out);
    }
    for (typed, does) in COMMANDS {
        write_notice(out, &format!("{typed:<16} {does}"));
    }
    write_notice(
        out,
        "everything else that you type is sent to the room; // begins a text with a slash",
    );
}

pub(super) fn show_greeting(out: &mut Vec<u8>) {
    for line in GREETING {
        write_notice(out, line);
    }
}

fn show_usage(verb: &str, out: &mut Vec<u8>) {
    let command = COMMANDS
        .iter()
        .find(|(typed, _)| typed[1..].starts_with(verb));
    if let Some((typed, does)) = command {
        write_notice(out, &format!("{typed}: {does}"));
    }
}

/// Parses `name`, the room argument of a command. Returns the current room if `name` is empty.
fn room_or_current(mode: &TextMode, name: &str, out: &mut Vec<u8>) -> Option<RoomRef> {
    if name.is_empty() {
        if mode.current.is_none() {
            write_notice(out, "you are in no room; /join one first");
        }
        return mode.current_room();
    }
    match RoomRef::parse(name.strip_prefix('#').unwrap_or(name)) {
        Ok(room) => Some(room),
        Err(refusal) => {
            write_notice(out, &refusal.message);
            None
        }
    }
}
