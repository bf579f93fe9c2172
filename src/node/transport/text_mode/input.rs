//! Handles the lines that a person types: a user name, a chat message or a command.

use chat_protocol::accounts::{NewTicket, UserRef};
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::names::{RoomRef, UserName};
use chat_protocol::slash_commands::TelnetCommand;
use chat_protocol::text::{act, parse_topic};
use chat_protocol::typed_line::{TypedLine, words_of};
use chat_protocol::{ClientFrame, HistoryRange, Refusal, Text, dates};

use super::line_editing::apply_edits;
use super::line_parts::{self, write_notice};
use super::{AwaitedRequest, FIRST_ROOM, HISTORY_MESSAGES, JOIN_MESSAGES, TextMode, name_claim};

/// Why a typed line has no effect: the text of the notice for the person.
struct InputError(String);

impl From<Refusal> for InputError {
    fn from(refusal: Refusal) -> InputError {
        InputError(refusal.message)
    }
}

impl From<&str> for InputError {
    fn from(why: &str) -> InputError {
        InputError(why.to_owned())
    }
}

pub(super) fn handle_line(mode: &mut TextMode, line: &str, out: &mut Vec<u8>) {
    let line = apply_edits(line);
    let line = line.trim_end();
    if line.trim().is_empty() {
        return;
    }
    let done = match TypedLine::parse(line) {
        TypedLine::Command(command) => run_command(mode, line.trim_start(), command, out),
        TypedLine::Message(_) if mode.user.is_none() => {
            return name_claim::handle_line(mode, line, out);
        }
        TypedLine::Message(text) => send_text(mode, text),
    };
    if let Err(InputError(why)) = done {
        write_notice(out, &why);
    }
}

/// Joins a room that the person has not typed, such as the lobby after the session was opened.
pub(super) fn auto_join(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) {
    if let Err(InputError(why)) = join(mode, name) {
        write_notice(out, &why);
    }
}

fn send_text(mode: &mut TextMode, text: &str) -> Result<(), InputError> {
    let room = mode.current_room();
    send(
        mode,
        room.ok_or("not sent: you are in no room; /join one first")?,
        text,
    )
}

fn send(mode: &mut TextMode, room: RoomRef, text: &str) -> Result<(), InputError> {
    let text = Text::parse(text).map_err(not_sent)?;
    mode.unanswered.push(text.as_str());
    mode.send(ClientFrame::Send {
        room,
        text,
        nonce: None,
        reply_to: None,
        after: None,
    });
    Ok(())
}

fn not_sent(refusal: Refusal) -> InputError {
    InputError(format!("not sent: {}", refusal.message))
}

/// Runs a command; `line` is the whole line, with its slash.
fn run_command(
    mode: &mut TextMode,
    line: &str,
    typed: &str,
    out: &mut Vec<u8>,
) -> Result<(), InputError> {
    let (verb, rest) = typed.split_once(char::is_whitespace).unwrap_or((typed, ""));
    let rest = rest.trim();
    let Some(command) = TelnetCommand::find(verb) else {
        if mode.user.is_none() {
            name_claim::handle_line(mode, line, out);
        } else {
            show_unknown_command(verb, out);
        }
        return Ok(());
    };
    let row = command.row();
    let takes_no_words = row.words_max == 0 && row.arguments.is_empty();
    if takes_no_words && !rest.is_empty() {
        return Err(usage(command));
    }
    match command {
        TelnetCommand::Help => show_help(mode, out),
        TelnetCommand::Quit => mode.send(ClientFrame::Quit {}),
        TelnetCommand::Code if mode.user.is_none() => name_claim::sign_in(mode, rest, out),
        _ if mode.user.is_none() => name_claim::handle_line(mode, line, out),
        TelnetCommand::Code if rest.is_empty() => {
            mode.send(ClientFrame::CreateTicket {
                purpose: NewTicket::Device,
            });
        }
        TelnetCommand::Code => {
            return Err("you are signed in; /quit, and type the code after connecting".into());
        }
        TelnetCommand::Join => join(mode, rest)?,
        TelnetCommand::Query => join(mode, &format!("@{}", rest.trim_start_matches('@')))?,
        // Ignores all words after the room's name, because IRC users put a parting message there.
        TelnetCommand::Leave => leave(
            mode,
            rest.split_whitespace().next().unwrap_or_default(),
            out,
        )?,
        TelnetCommand::Create => create(mode, rest)?,
        TelnetCommand::Add => set_members(mode, rest, true)?,
        TelnetCommand::Expel => set_members(mode, rest, false)?,
        TelnetCommand::Remove => remove(mode, rest)?,
        TelnetCommand::Who => {
            let room = room_or_current(mode, rest)?;
            mode.send_and_wait(AwaitedRequest::Who, ClientFrame::Who { room });
        }
        TelnetCommand::Away => {
            mode.send_and_wait(AwaitedRequest::Away(true), ClientFrame::Away { on: true })
        }
        TelnetCommand::Back => {
            mode.send_and_wait(AwaitedRequest::Away(false), ClientFrame::Away { on: false })
        }
        TelnetCommand::Nick => {
            let name = UserName::parse(rest)?;
            mode.send(ClientFrame::Nick { name });
        }
        TelnetCommand::Rooms => mode.send_and_wait(AwaitedRequest::Rooms, ClientFrame::Rooms {}),
        TelnetCommand::Topic => topic(mode, rest, out)?,
        TelnetCommand::Msg => direct_message(mode, rest)?,
        TelnetCommand::Me if rest.is_empty() => return Err(usage(command)),
        TelnetCommand::Me => send_text(mode, &act(rest))?,
        TelnetCommand::Urgent if rest.is_empty() => return Err(usage(command)),
        TelnetCommand::Urgent if mode.would_page_nobody(rest) => {
            return Err("not sent: a page must mention a person or a group with @".into());
        }
        TelnetCommand::Urgent => {
            send_text(mode, rest)?;
            mode.make_urgent()?;
        }
        TelnetCommand::Ack => mode.acknowledge(rest, out),
        TelnetCommand::Resolve => mode.resolve(rest, out),
        TelnetCommand::Pages => mode.list_pages(rest, out),
        TelnetCommand::Group => mode.group(rest)?,
        TelnetCommand::Pins => {
            let room = room_or_current(mode, "")?;
            mode.send_and_wait(
                AwaitedRequest::Pins,
                ClientFrame::Pins { room, before: None },
            );
        }
        TelnetCommand::History => history(mode, rest)?,
        TelnetCommand::Search if rest.is_empty() => return Err(usage(command)),
        TelnetCommand::Search => search(mode, rest),
    }
    Ok(())
}

fn join(mode: &mut TextMode, name: &str) -> Result<(), InputError> {
    if name.is_empty() {
        return Err(usage(TelnetCommand::Join));
    }
    let limit = Some(JOIN_MESSAGES);
    match room_or_current(mode, name)? {
        room @ (RoomRef::Room(_) | RoomRef::Private(_)) => mode.send_and_wait(
            AwaitedRequest::Join,
            ClientFrame::Join {
                room,
                since: None,
                limit,
                short_read: false,
            },
        ),
        // Direct conversations have no join request, so `/join @bob` shows the latest messages instead.
        room @ (RoomRef::Direct(_) | RoomRef::DirectUid(_)) => mode.send_and_wait(
            AwaitedRequest::OpenDirect,
            ClientFrame::History {
                room,
                range: HistoryRange::Newest,
                limit,
            },
        ),
    }
    Ok(())
}

/// Creates a private room, and enters it.
fn create(mode: &mut TextMode, name: &str) -> Result<(), InputError> {
    let room @ RoomRef::Private(_) = RoomRef::parse(name)? else {
        return Err(usage(TelnetCommand::Create));
    };
    let request = ClientFrame::Create { room };
    mode.send_and_wait(AwaitedRequest::Join, request);
    Ok(())
}

/// Adds these people to the current private room, or removes them if `on` is false.
fn set_members(mode: &mut TextMode, names: &str, on: bool) -> Result<(), InputError> {
    let Some(room @ RoomRef::Private(_)) = mode.current_room() else {
        return Err("go to a private room first: /create &ROOM creates one".into());
    };
    let people = words_of(names).into_iter().map(UserRef::parse);
    let people = people.collect::<Result<Vec<_>, _>>()?;
    if people.is_empty() {
        let command = if on {
            TelnetCommand::Add
        } else {
            TelnetCommand::Expel
        };
        return Err(usage(command));
    }
    for user in people {
        mode.send(ClientFrame::Member {
            room: room.clone(),
            user,
            on,
            manager: false,
        });
    }
    Ok(())
}

fn leave(mode: &mut TextMode, name: &str, out: &mut Vec<u8>) -> Result<(), InputError> {
    let room = room_or_current(mode, name)?;
    if !room.is_direct() {
        let asked = AwaitedRequest::Leave(room.to_string());
        mode.send_and_wait(asked, ClientFrame::Leave { room });
    } else if mode.current_room() == Some(room) {
        let left = mode.current.take().unwrap_or_default();
        switch_room(mode, &left, out);
    } else {
        return Err("you cannot leave a direct conversation; /join ROOM enters a room".into());
    }
    Ok(())
}

fn remove(mode: &mut TextMode, name: &str) -> Result<(), InputError> {
    let room = room_or_current(mode, name)?;
    let asked = AwaitedRequest::Remove(room.to_string());
    mode.send_and_wait(asked, ClientFrame::RemoveRoom { room });
    Ok(())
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

fn topic(mode: &mut TextMode, topic: &str, out: &mut Vec<u8>) -> Result<(), InputError> {
    let room = room_or_current(mode, "")?;
    if topic.is_empty() {
        let room = mode.current.clone().unwrap_or_default();
        let topic = mode.rooms.get(&room).map_or("", String::as_str);
        line_parts::write_topic(out, &room, topic);
        return Ok(());
    }
    let request = ClientFrame::Topic {
        room,
        topic: parse_topic(topic)?,
        nonce: None,
        after: None,
    };
    mode.send_and_wait(AwaitedRequest::Topic, request);
    Ok(())
}

fn direct_message(mode: &mut TextMode, rest: &str) -> Result<(), InputError> {
    let (name, text) = rest
        .split_once(char::is_whitespace)
        .ok_or_else(|| usage(TelnetCommand::Msg))?;
    let name = UserName::parse(name.strip_prefix('@').unwrap_or(name)).map_err(not_sent)?;
    send(mode, RoomRef::Direct(name), text.trim_start())
}

fn history(mode: &mut TextMode, rest: &str) -> Result<(), InputError> {
    let room = room_or_current(mode, "")?;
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
        (false, _, Err(_)) => return Err(usage(TelnetCommand::History)),
    };
    let limit = Some(limit);
    mode.send_and_wait(
        AwaitedRequest::History { older },
        ClientFrame::History { room, range, limit },
    );
    Ok(())
}

fn search(mode: &mut TextMode, query: &str) {
    let query = dates::in_microseconds(query, &mode.zone, mode.now);
    mode.send_and_wait(
        AwaitedRequest::Search,
        ClientFrame::Find {
            query,
            exclude: None,
            room: None,
            before: None,
            limit: None,
        },
    );
}

fn show_unknown_command(verb: &str, out: &mut Vec<u8>) {
    let verb = line_parts::excerpt(verb, 32);
    write_notice(
        out,
        &format!("there is no /{verb}, and nothing was sent; /help lists the commands"),
    );
    write_notice(out, "to send a text that begins with a slash, type two: //");
}

fn show_help(mode: &TextMode, out: &mut Vec<u8>) {
    if mode.user.is_none() {
        super::greeting::show_greeting(mode, out);
    }
    let listed = TelnetCommand::ROWS
        .iter()
        .filter(|row| row.has_line_in_help);
    for row in listed {
        write_notice(out, &format!("/{:<15} {}", row.usage(), row.help));
    }
    write_notice(
        out,
        "everything else that you type is sent to the room; // begins a text with a slash",
    );
}

fn usage(command: TelnetCommand) -> InputError {
    let row = command.row();
    InputError(format!("/{}: {}", row.usage(), row.help))
}

/// Parses `name`, the room argument of a command. Returns the current room if `name` is empty.
fn room_or_current(mode: &TextMode, name: &str) -> Result<RoomRef, InputError> {
    Ok(match name {
        "" => mode
            .current_room()
            .ok_or("you are in no room; /join one first")?,
        name => RoomRef::parse(name.strip_prefix('#').unwrap_or(name))?,
    })
}
