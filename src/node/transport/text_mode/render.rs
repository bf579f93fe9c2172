//! Shows the server's frames to a person, as text.

use chat_protocol::fact::Rank;
use chat_protocol::requests::OPEN_WARNING;
use chat_protocol::server::{
    CloseReason, Disconnect, ErrorFrame, History, Message, MessageUpdate, Renamed, Room, RoomInfo,
    Session, TopicChanged, UserLeft, UserListUpdate,
};
use chat_protocol::{ClientFrame, ErrorCode, Re, Response, ServerFrame, account_text, counted};
use unicode_width::UnicodeWidthStr;

use super::line_parts::{self, write_notice};
use super::links::spell_out;
use super::paging::WATCHING_RE;
use super::room_states::MOVING_RE;
use super::{
    AWAITED_RE, AwaitedRequest, COMMAND_RE, CurrentUser, FIRST_ROOM, TEXT_RE, TextMode,
    WHO_USERS_MAX, input, name_claim,
};

/// Columns for a room's name in the list of rooms.
const ROOM_COLUMNS: usize = 16;

pub(super) fn frame(mode: &mut TextMode, response: &Response, out: &mut Vec<u8>) {
    let re = match &response.re {
        Some(Re::Text(re)) => Some(re.as_str()),
        _ => None,
    };
    match &response.frame {
        ServerFrame::Session(session) => session_opened(mode, session, out),
        ServerFrame::Room(room) if re == Some(MOVING_RE) => {
            mode.moved(room, out);
        }
        ServerFrame::Room(room) => room_entered(mode, room, out),
        ServerFrame::Ok(_) => request_done(mode, out),
        ServerFrame::UserJoin(joined) => {
            room_notice(
                mode,
                &joined.room,
                &format!("{} joined", joined.user.name),
                out,
            );
        }
        ServerFrame::UserLeave(left) => room_notice(mode, &left.room, &why_left(left), out),
        ServerFrame::UserListUpdate(update) => user_list(mode, update, out),
        ServerFrame::Away(away) => {
            let state = if away.on { "away" } else { "back" };
            room_notice(mode, &away.room, &format!("{} is {state}", away.user), out);
        }
        ServerFrame::Renamed(renamed) => self::renamed(mode, renamed, out),
        ServerFrame::Rooms(list) => rooms(mode, &list.rooms, out),
        ServerFrame::Topic(topic) => topic_changed(mode, topic, re, out),
        ServerFrame::NewMessage(message) => new_message(mode, message, out),
        ServerFrame::MessageUpdate(update) => message_updated(mode, update, out),
        ServerFrame::History(history) => self::history(mode, history, out),
        ServerFrame::Found {
            messages,
            more,
            indexed,
            notes,
        } => {
            notes
                .iter()
                .flatten()
                .for_each(|note| write_notice(out, note));
            results(mode, messages, *more, *indexed, out);
        }
        ServerFrame::Pins { messages, more, .. } => pins(mode, messages, *more, out),
        ServerFrame::Gap(gap) => {
            mode.recent.forget_texts(Some(&gap.room), None);
            let text = "some messages are missing here; /history shows the newest";
            room_notice(mode, &gap.room, text, out);
        }
        ServerFrame::RoomState(told) => mode.take_room_state(told.clone(), out),
        ServerFrame::Expired { room, before } => {
            mode.recent.forget_texts(room.as_deref(), Some(*before))
        }
        // An import was undone, for example.
        ServerFrame::HistoryChanged {} => mode.recent.forget_texts(None, None),
        ServerFrame::UrgentMessages { messages, next } if re == Some(WATCHING_RE) => {
            mode.take_listed_urgent(messages, next.clone(), out);
        }
        ServerFrame::UrgentMessages { messages, .. } => {
            if re == Some(COMMAND_RE) {
                write_lines(mode, &response.frame, out);
            }
            mode.show_urgent(messages, out);
        }
        ServerFrame::Expelled { room, now } => {
            let is_told = lose_room(mode, room, now.as_deref(), out);
            if !is_told {
                write_lines(mode, &response.frame, out);
            }
        }
        ServerFrame::SignOnDue { until, .. } => {
            // The node repeats a limit whenever one of the user's devices connects.
            let known = std::mem::replace(&mut mode.sign_on_until, *until);
            if known != *until {
                write_lines(mode, &response.frame, out);
            }
        }
        ServerFrame::Disconnect(disconnect) => disconnected(disconnect, out),
        ServerFrame::Error(error) => self::error(mode, error, re, out),
        // Shows nothing, because the sender also gets the message itself, like everybody in the room.
        ServerFrame::Sent(_) => {
            mode.unanswered.pop_answered();
        }
        notice @ (ServerFrame::Rank { .. }
        | ServerFrame::SignedIn { .. }
        | ServerFrame::Invited { .. }
        | ServerFrame::Joined { .. }
        | ServerFrame::Kept {}
        | ServerFrame::Muted { .. }
        | ServerFrame::Successor { .. }
        | ServerFrame::PasswordReplaced { .. }
        | ServerFrame::Retention { .. }
        | ServerFrame::Uncalled { .. }) => write_lines(mode, notice, out),
        answer if re == Some(COMMAND_RE) => write_lines(mode, answer, out),
        // The other notices would only clutter the screen.
        _ => {}
    }
}

fn write_lines(mode: &TextMode, frame: &ServerFrame, out: &mut Vec<u8>) {
    for line in frame.lines(|ts| line_parts::date_time(ts, &mode.zone)) {
        write_notice(out, &line);
    }
}

fn session_opened(mode: &mut TextMode, session: &Session, out: &mut Vec<u8>) {
    mode.awaited = None;
    mode.user = Some(CurrentUser {
        name: session.user.clone(),
        uid: session.uid.clone(),
    });
    if let Some(name) = mode.name_claim.denied_name(&session.user) {
        let text = format!("the name {name} is taken, so you are {}", session.user);
        write_notice(out, &text);
    }
    let team = mode.team.name.as_ref();
    let team = team.map_or(String::new(), |team| format!(" to {team}"));
    let welcome = format!(
        "welcome{team}, {}; /help lists the commands, /quit exits",
        session.user
    );
    write_notice(out, &welcome);
    if mode.team.exposed && session.rank >= Rank::Administrator {
        write_notice(out, OPEN_WARNING);
    }
    if mode.is_external(&session.uid) {
        mode.send_and_wait(AwaitedRequest::FirstRoom, ClientFrame::Rooms {});
    } else {
        input::auto_join(mode, FIRST_ROOM, out);
    }
    mode.watch_urgent(None);
}

fn room_entered(mode: &mut TextMode, room: &Room, out: &mut Vec<u8>) {
    mode.awaited = None;
    mode.current = Some(room.room.clone());
    mode.rooms.insert(room.room.clone(), room.topic.clone());
    let people = line_parts::user_list(&room.users, room.users.len(), room.total, |user| {
        mode.is_external(&user.uid)
    });
    let topic = match room.topic.as_str() {
        "" => String::new(),
        topic => format!(": {topic}"),
    };
    let new = if room.created && room.room != FIRST_ROOM {
        ", a new room"
    } else {
        ""
    };
    let kept = room.retention.map_or(String::new(), |days| {
        format!(" (messages are {})", account_text::kept_for(days))
    });
    write_notice(out, &format!("you are in {}{new}{kept}{topic}", room.room));
    write_notice(out, &format!("{} here: {people}", room.total));
    message_block(mode, &room.room, &room.messages, room.more, out);
    mode.take_early_states(Some(&room.room), out);
}

/// Forgets a room to which the person has lost access. If it was the current room, text mode does not switch to another
/// room, because the next typed lines may still be meant for the lost one.
///
/// `now` is the room's new name, if the room has become private and the person is one of its members. The function then
/// rejoins the room under that name and returns true, provided that it was the current room and no response is pending.
fn lose_room(mode: &mut TextMode, room: &str, now: Option<&str>, out: &mut Vec<u8>) -> bool {
    // The session has joined a renamed room by a second name, and the answer follows.
    if let Some(now) = now.filter(|now| now.starts_with('&') == room.starts_with('&'))
        && (mode.awaited == Some(AwaitedRequest::Join) || !mode.rooms.contains_key(room))
    {
        mode.rename_room(room, now, out);
        return true;
    }
    mode.rooms.remove(room);
    mode.recent.forget_texts(Some(room), None);
    if !mode.is_current(room) {
        return false;
    }
    mode.current = None;
    let Some(now) = now.filter(|_| mode.awaited.is_none()) else {
        return false;
    };
    let text = if room.starts_with('&') {
        format!("{room} was renamed to {now}")
    } else {
        format!("{room} is private now, and is named {now}")
    };
    write_notice(out, &text);
    input::auto_join(mode, now, out);
    true
}

fn request_done(mode: &mut TextMode, out: &mut Vec<u8>) {
    let room = match mode.awaited.take() {
        Some(AwaitedRequest::Leave(room)) => room,
        Some(AwaitedRequest::Remove(room)) => {
            write_notice(out, &format!("{room} is removed"));
            room
        }
        Some(AwaitedRequest::Away(true)) => {
            return write_notice(out, "you are marked as away");
        }
        Some(AwaitedRequest::Away(false)) => {
            return write_notice(out, "you are no longer marked as away");
        }
        _ => return,
    };
    let was_in = mode.rooms.remove(&room).is_some();
    mode.recent.forget_texts(Some(&room), None);
    if mode.is_current(&room) {
        input::switch_room(mode, &room, out);
    } else if was_in {
        write_notice(out, &format!("you have left {room}"));
    }
}

fn why_left(left: &UserLeft) -> String {
    let how = match left.reason.as_str() {
        "leave" => "left",
        "lost" => "went offline (connection lost)",
        "kicked" => "was kicked",
        "banned" => "was banned",
        "flood" => "was disconnected (sent too many messages)",
        _ => "went offline",
    };
    format!("{} {how}", left.user)
}

fn user_list(mode: &mut TextMode, update: &UserListUpdate, out: &mut Vec<u8>) {
    let Some(users) = &update.users else {
        // The frame does not tell leaving from going offline.
        let changes = [
            (update.joined.len(), "joined"),
            (update.left.len(), "left or went offline"),
        ];
        let changes = changes.iter().filter(|(count, _)| *count > 0);
        let changes: Vec<String> = changes
            .map(|(count, how)| format!("{count} {how}"))
            .collect();
        if changes.is_empty() {
            // Only the list of members has changed, which text mode does not show.
            return;
        }
        let text = format!("{}, {} here", changes.join(", "), update.total);
        return room_notice(mode, &update.room, &text, out);
    };
    if mode.awaited == Some(AwaitedRequest::Who) {
        mode.awaited = None;
    }
    let people = line_parts::user_list(users, WHO_USERS_MAX, update.total, |user| {
        mode.is_external(&user.uid)
    });
    write_notice(
        out,
        &format!("{} in {}: {people}", update.total, update.room),
    );
}

fn renamed(mode: &mut TextMode, renamed: &Renamed, out: &mut Vec<u8>) {
    let said = Some((renamed.uid.clone(), renamed.to.clone()));
    if mode.last_renamed == said {
        return;
    }
    mode.last_renamed = said;
    let from = format!("@{}", renamed.from);
    let to = format!("@{}", renamed.to);
    if mode.is_current(&from) {
        mode.current = Some(to);
    }
    match &mut mode.user {
        Some(user) if user.uid == renamed.uid => {
            user.name.clone_from(&renamed.to);
            let from = &renamed.from;
            let to = &renamed.to;
            // If two people have taken the same name on two nodes, the later one is renamed with a numeric suffix, such
            // as `alice-2`.
            let has_new_number = to
                .strip_prefix(&**from)
                .is_some_and(|end| end.starts_with('-'));
            let reason = if has_new_number {
                format!(": the name {from} was somebody else's first")
            } else {
                String::new()
            };
            write_notice(out, &format!("you are {to} now{reason}"));
        }
        Some(_) | None => write_notice(out, &format!("{} is {} now", renamed.from, renamed.to)),
    }
}

fn rooms(mode: &mut TextMode, rooms: &[RoomInfo], out: &mut Vec<u8>) {
    if mode.awaited.take() == Some(AwaitedRequest::FirstRoom) {
        return mode.enter_first_room(rooms, out);
    }
    write_notice(
        out,
        &format!("{} (* you are in it)", counted(rooms.len(), "room")),
    );
    for room in rooms {
        let mark = if room.joined { '*' } else { ' ' };
        let padding = ROOM_COLUMNS.saturating_sub(room.room.width());
        let here = match room.total {
            0 => String::new(),
            total => format!("{total} here"),
        };
        // A joined room shows no unread count, because its messages have already been printed.
        let unread = match room.unread {
            unread if unread > 0 && !room.joined => format!("{unread} unread"),
            _ => String::new(),
        };
        let room_line = format!(
            "{mark} {}{:padding$} {here:>8} {unread:>11}  {}",
            room.room,
            "",
            line_parts::excerpt(&room.topic, 60)
        );
        write_notice(out, room_line.trim_end());
    }
}

fn topic_changed(mode: &mut TextMode, topic: &TopicChanged, re: Option<&str>, out: &mut Vec<u8>) {
    if mode.awaited == Some(AwaitedRequest::Topic) && re.is_some() {
        mode.awaited = None;
    }
    let known = mode.rooms.get_mut(&topic.room);
    // The user who set the topic gets this frame twice: as the response to the request, and as a notice to everybody in
    // the room. The screen shows the new topic only once.
    if let Some(known) = known
        && std::mem::replace(known, topic.topic.clone()) == topic.topic
    {
        return;
    }
    let text = match topic.topic.as_str() {
        "" => format!("{} cleared the topic", topic.user),
        set => format!("{} set the topic: {set}", topic.user),
    };
    room_notice(mode, &topic.room, &text, out);
}

pub(super) fn new_message(mode: &mut TextMode, message: &Message, out: &mut Vec<u8>) {
    // The server may send a message again: in a response, or because the message's position in the room's history has
    // changed. The screen shows it only once.
    if mode.recent.insert(message) {
        self::message(mode, message, out);
    }
}

fn message_updated(mode: &mut TextMode, update: &MessageUpdate, out: &mut Vec<u8>) {
    if update.deleted {
        mode.recent.set_text(&update.id, None);
    }
    let shown = mode.recent.get(&update.id).cloned();
    let which = match &shown {
        Some(shown) => match &shown.excerpt {
            Some(excerpt) => format!("{}'s \"{excerpt}\"", shown.from),
            None => format!(
                "{}'s message of {}",
                shown.from,
                line_parts::time(shown.ts, &mode.zone)
            ),
        },
        None => "an older message".to_owned(),
    };
    if update.deleted {
        room_notice(mode, &update.room, &format!("{which} was deleted"), out);
    } else if let Some(text) = &update.text {
        mode.recent.set_text(&update.id, Some(text));
        room_notice(
            mode,
            &update.room,
            &format!("{which} was edited: {}", spell_out(text)),
            out,
        );
    } else if let Some(reactions) = &update.reactions
        && shown.is_some()
    {
        let text = match line_parts::reactions(reactions) {
            none if none.is_empty() => format!("{which} has no reactions any more"),
            reactions => format!("{which} got {reactions}"),
        };
        room_notice(mode, &update.room, &text, out);
    }
}

fn history(mode: &mut TextMode, history: &History, out: &mut Vec<u8>) {
    match mode.awaited.take() {
        Some(AwaitedRequest::OpenDirect) => {
            mode.current = Some(history.room.clone());
            write_notice(out, &format!("what you type goes to {} now", history.room));
        }
        Some(AwaitedRequest::History { older: true }) if history.messages.is_empty() => {
            return write_notice(out, "there is nothing older");
        }
        _ => {}
    }
    message_block(mode, &history.room, &history.messages, history.more, out);
}

/// Shows old messages of one room as a block, with a notice before and after it, so that nobody
/// takes them for new ones.
fn message_block(
    mode: &mut TextMode,
    room: &str,
    messages: &[Message],
    more: bool,
    out: &mut Vec<u8>,
) {
    let Some(first) = messages.first() else {
        return write_notice(out, "no messages yet");
    };
    mode.older_than = Some((room.to_owned(), first.ts));
    let older = if more {
        " (/history more for older ones)"
    } else {
        ""
    };
    write_notice(
        out,
        &format!("{}{older}:", counted(messages.len(), "message")),
    );
    for message in messages {
        mode.recent.insert(message);
        self::message(mode, message, out);
    }
    write_notice(out, "end");
}

/// Shows search results from the oldest to the newest, like everything on the screen.
fn results(
    mode: &mut TextMode,
    messages: &[Message],
    more: bool,
    is_indexed: bool,
    out: &mut Vec<u8>,
) {
    if mode.awaited == Some(AwaitedRequest::Search) {
        mode.awaited = None;
    }
    if !is_indexed {
        write_notice(
            out,
            "the search does not cover all messages yet; try again later",
        );
    }
    if messages.is_empty() {
        return write_notice(out, "nothing was found");
    }
    let newest = if more { ", the newest" } else { "" };
    write_notice(
        out,
        &format!("{} found{newest}:", counted(messages.len(), "message")),
    );
    for message in messages.iter().rev() {
        self::message(mode, message, out);
    }
    write_notice(out, "end");
}

/// Shows pinned messages, which arrive with the newest first.
fn pins(mode: &mut TextMode, messages: &[Message], more: bool, out: &mut Vec<u8>) {
    mode.awaited
        .take_if(|awaited| *awaited == AwaitedRequest::Pins);
    if messages.is_empty() {
        return write_notice(out, "no pinned messages");
    }
    let count = counted(messages.len(), "pinned message");
    let older = if more {
        " (older pins are not shown)"
    } else {
        ""
    };
    write_notice(out, &format!("{count}{older}:"));
    for message in messages.iter().rev() {
        self::message(mode, message, out);
    }
    write_notice(out, "end");
}

/// Shows a message as `12:04 alice: hello`, with the room if it is not the current one.
fn message(mode: &mut TextMode, message: &Message, out: &mut Vec<u8>) {
    day_change(mode, message, out);
    let time = line_parts::time(message.ts, &mode.zone);
    let room = room_prefix(mode, &message.room);
    let reply_to = message.reply_to.as_ref().map(|id| mode.recent.get(id));
    let to = match reply_to {
        None => String::new(),
        Some(None) => " (in reply)".to_owned(),
        Some(Some(shown)) => match &shown.excerpt {
            Some(excerpt) => format!(" (to {}: {excerpt})", shown.from),
            None => format!(" (to {})", shown.from),
        },
    };
    let text = match &message.text {
        Some(text) if !message.deleted => spell_out(text),
        Some(_) | None => "(deleted)".to_owned(),
    };
    let mark = if mode.is_external(&message.uid) {
        " (external)"
    } else {
        ""
    };
    let mut line = format!("{time} {room}{}{mark}{to}: {text}", message.from);
    if message.edited.is_some() && !message.deleted {
        line.push_str(" (edited)");
    }
    if message.late {
        line.push_str(" (came late)");
    }
    let reactions = line_parts::reactions(&message.reactions);
    if !reactions.is_empty() {
        line.push_str(&format!(" [{reactions}]"));
    }
    line_parts::write_line(out, &line);
}

fn day_change(mode: &mut TextMode, message: &Message, out: &mut Vec<u8>) {
    let date = line_parts::date(message.ts, &mode.zone);
    if date != mode.last_day
        && let Some(date) = date
    {
        write_notice(out, &line_parts::day(date));
        mode.last_day = Some(date);
    }
}

fn disconnected(disconnect: &Disconnect, out: &mut Vec<u8>) {
    match disconnect.reason {
        CloseReason::Quit => write_notice(out, "good-bye"),
        CloseReason::ShuttingDown
        | CloseReason::Kicked
        | CloseReason::Banned
        | CloseReason::Flood
        | CloseReason::TooManyConnections
        | CloseReason::Replaced => write_notice(out, &format!("closed: {}", disconnect.message)),
    }
}

fn error(mode: &mut TextMode, error: &ErrorFrame, re: Option<&str>, out: &mut Vec<u8>) {
    let asked = mode.awaited.take_if(|_| re == Some(AWAITED_RE));
    let is_text = re == Some(TEXT_RE);
    match (&error.code, &error.suggestion) {
        (ErrorCode::NameTaken, Some(free)) if asked == Some(AwaitedRequest::ClaimName) => {
            name_claim::handle_taken(mode, free);
        }
        (ErrorCode::NotJoined, _) => write_notice(out, "no name was typed in time; connect again"),
        (ErrorCode::BadPassword, _) if asked == Some(AwaitedRequest::ClaimName) => {
            let why = format!(
                "{}. Telnet takes no passwords: get a sign-in code with /code on another device, and type /code CODE here",
                error.message
            );
            name_claim::handle_failure(mode, &why, out);
        }
        _ if asked == Some(AwaitedRequest::ClaimName) => {
            name_claim::handle_failure(mode, &error.message, out)
        }
        _ if asked == Some(AwaitedRequest::Search) => {
            write_notice(out, error.message.trim_start_matches("field \"query\": "))
        }
        _ if is_text => match mode.unanswered.pop_answered() {
            Some(start) => write_notice(out, &format!("not sent: {} (\"{start}\")", error.message)),
            None => write_notice(out, &format!("not sent: {}", error.message)),
        },
        _ => write_notice(out, &error.message),
    }
    mode.take_early_states(None, out);
}

fn room_notice(mode: &TextMode, room: &str, text: &str, out: &mut Vec<u8>) {
    write_notice(out, &format!("{}{text}", room_prefix(mode, room)));
}

/// Returns `[ops] ` for a room that is not the current one.
fn room_prefix(mode: &TextMode, room: &str) -> String {
    if mode.is_current(room) {
        String::new()
    } else {
        format!("[{room}] ")
    }
}
