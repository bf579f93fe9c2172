//! The table of slash commands.

use chat_common::nearest_word::nearest;
use chat_protocol::typed_line::TypedLine;

use self::support::{reject, split_word};
use crate::model::outcome::Outcome;
use crate::model::state::{Overlay, State};
mod account_security;

pub(crate) mod administration;
mod attention;
mod later;
mod messages;
mod notifications;
pub(super) mod people;
mod private_rooms;
mod profile;
mod reading;
mod retention;
mod room_states;
mod rooms;
pub(crate) mod settings;
mod support;
mod target;
mod trial;

pub struct SlashCommand {
    /// The names that the user can type after the slash. Help shows only the first one.
    pub names: &'static [&'static str],
    /// The arguments as help shows them, such as `NAME [TEXT]`.
    pub arguments: &'static str,
    pub help: &'static str,
    handler: Handler,
    /// More words are refused, so that no command acts on something other than what was typed.
    words_max: usize,
}

enum Handler {
    WithoutWords(fn(&mut State) -> Outcome),
    WithWords(fn(&mut State, &str) -> Outcome),
}

/// All commands, in the order in which help shows them.
#[rustfmt::skip]
pub const COMMANDS: &[SlashCommand] = &[
    command(&["msg", "query", "q", "m", "dm"], "NAME[,NAME…] [TEXT]", "direct message to one person, to several, or to yourself", rooms::message),
    command(&["join", "j"], "ROOM", "join a room (channel), or create one with this name", rooms::join),
    command(&["leave", "part", "close"], "[ROOM]", "leave a room, or close a conversation", rooms::leave).at_most(1),
    without_words(&["rooms", "list"], "all rooms (channels)", rooms::rooms),
    command(&["search", "find", "s", "lastlog"], "[WORDS]", "search messages; filters: from: in: has: on: before: after:", messages::search),
    without_words(&["mentions"], "mentions and replies in all rooms", reading::mentions),
    without_words(&["next"], "next unread room or thread, mentions first", reading::next),
    command(&["read"], "[ROOM]", "mark a room as read", reading::read).at_most(1),
    without_words(&["readall"], "mark all rooms as read", reading::read_all),
    without_words(&["unread"], "mark the newest message as unread", reading::unread),
    command(&["reply", "r"], "TEXT", "reply to the marked message, or to the newest of somebody else", messages::reply),
    command(&["also"], "[TEXT]", "reply, and also send the reply to the room; without a text, your last reply", messages::also),
    without_words(&["thread"], "open the newest thread", reading::thread),
    without_words(&["threads"], "the threads that you follow", attention::threads),
    without_words(&["follow"], "follow this thread: each reply notifies you", attention::follow),
    without_words(&["unfollow"], "stop following this thread", attention::unfollow),
    command(&["replies"], "[fold|show]", "fold replies into their threads, or show them", reading::replies).at_most(1),
    command(&["react"], "EMOJI", "react to the newest message, or remove your reaction", messages::react),
    command(&["edit", "e"], "[TEXT]", "edit your last message", messages::edit),
    command(&["delete"], "[NAME]", "delete your last message, or a person's", messages::delete).at_most(1),
    command(&["me"], "TEXT", "say what you are doing, in italics", messages::send_action),
    command(&["urgent"], "TEXT", "page the mentioned people repeatedly, until one acknowledges", attention::urgent),
    command(&["ack"], "[WORDS|all]", "acknowledge the page that is shown, the one with these words, or all", attention::acknowledge),
    command(&["resolve"], "[WORDS]", "resolve the page that you have sent or acknowledged, or the one with these words", attention::resolve),
    command(&["pages"], "[WORDS]", "list the open and the acknowledged pages", attention::pages),
    command(&["oncall"], "[WORDS]", "the on-call schedule, with its rotations and escalations; cover (override, swap) a shift", crate::admin::open_shifts),
    command(&["file", "attach", "upload"], "PATH", "attach a file to your next message", messages::file),
    without_words(&["files"], "the files of this room", messages::files),
    command(&["forward"], "ROOM", "forward the newest message with its files to a room, or to @NAME", messages::forward).at_most(1),
    without_words(&["pin"], "pin the newest message", reading::pin),
    without_words(&["unpin"], "unpin the newest pinned message", reading::unpin),
    without_words(&["pins"], "pinned messages of this room", reading::pins),
    without_words(&["save"], "save the newest message for later, or unsave it", later::save),
    command(&["remind"], "WHEN [TEXT]", "be reminded of the text, or of the newest message: 30m, in 2 hours, 14:00, tomorrow or monday 09:00", later::remind),
    without_words(&["saved"], "your saved messages and reminders", later::list),
    command(&["lost"], "[resend|dismiss]", "the messages that a restore from a backup has lost; send yours again", crate::offline::lost_messages::command).at_most(1),
    without_words(&["link"], "copy a link (URL) to the newest message", reading::link),
    command(&["open"], "[LINK]", "go to the message that a link leads to", reading::open).at_most(1),
    without_words(&["resend"], "send failed messages again", messages::resend),
    without_words(&["discard"], "discard failed messages", messages::discard),
    without_words(&["who", "names", "members"], "the members of this room, online or not", rooms::who),
    command(&["whois", "whowas"], "NAME", "a person's card: who they are, and when they last wrote", people::whois).at_most(1),
    command(&["invite"], "[NAME…|ROOM…]", "bring people into this room; with rooms or nothing: an invitation to the chat; add external [until DATE] for an outsider", rooms::invite),
    command(&["group"], "[NAME [PERSON…|off]]", "groups such as @oncall; for administrators: create one or set its people; off deletes it", attention::group),
    command(&["ignore"], "[NAME]", "hide a person's messages, or show them again", people::ignore).at_most(1),
    command(&["topic"], "[TEXT]", "show or set the room's topic; - clears it", rooms::topic),
    command(&["create"], "&ROOM [NAME…]", "create a private room, which only you and these people see", private_rooms::create),
    command(&["add"], "NAME…", "add people to this private room; they can read its history", private_rooms::add),
    command(&["expel", "kick"], "NAME…", "remove somebody, or yourself, from this private room", private_rooms::expel),
    command(&["moderator", "manager"], "NAME…", "make a member a moderator of this private room", private_rooms::manager),
    command(&["room"], "rename NEW|archive|unarchive|archived", "rename or archive this room (channel), bring it back, or list the archived rooms", room_states::room),
    command(&["remove"], "[ROOM]", "remove an empty room", rooms::remove).at_most(1),
    command(&["retain", "retention"], "[DAYS|forever]", "show or set how long the room keeps messages; add everywhere for the whole chat", retention::retain),
    command(&["status"], "[--for WHEN] [TEXT]", "show or set your status, with --for until that time; - clears it", profile::status),
    command(&["fullname"], "[TEXT]", "show or set your full name; - clears it", profile::full_name),
    command(&["picture"], "[PATH|off]", "set or remove your profile picture", profile::picture),
    without_words(&["away"], "mark yourself away; /status TEXT tells others why", settings::away),
    without_words(&["back"], "clear your away status", settings::back),
    command(&["notify"], "[all|mentions|none]", "show notification settings and phones, or set this room's level; words WORD…: keywords that highlight and notify; ntfy URL, mail ADDRESS: push and pages on your phone; test; names on|off: your name without @ notifies you; urgent on|off, alarms on|off: these notify in quiet hours", notifications::notify),
    command(&["dnd"], "[1h|off]", "do not disturb: pause (snooze) notifications on all your devices", notifications::do_not_disturb),
    command(&["favourite", "star"], "[ROOM]", "add a room to your favourites, or remove it", settings::favourite).at_most(1),
    command(&["number"], "1-9", "give this room a number, on this device", crate::rooms::list::set_number).at_most(1),
    command(&["mute"], "[ROOM]", "mute or unmute a room: only mentions count as unread", settings::mute),
    command(&["quiet"], "[HH:MM-HH:MM]", "hours without bell and notifications, or off", notifications::quiet),
    command(&["offline"], "[on|off|delete]", "keep recent, pinned and saved messages on this device, for outages", settings::offline).at_most(1),
    without_words(&["plain"], "turn Markdown formatting off or on", settings::plain),
    command(&["theme"], "[THEME]", "dark, light, or terminal: the terminal's own", settings::theme).at_most(1),
    command(&["password", "passwd"], "[undo]", "set a password, so that you have an account", settings::password),
    command(&["signin", "login"], "NAME", "sign in to your account", administration::sign_in).at_most(1),
    command(&["nick"], "NAME", "change your name", administration::nick),
    without_words(&["whoami"], "your name, your node and the connection", people::whoami),
    command(&["code"], "[CODE]", "a QR code that signs you in on another device; with a code, use it here", administration::code),
    command(&["codes"], "[off ID]", "list sign-in codes and invitations, or revoke one", administration::codes).at_most(2),
    without_words(&["devices"], "where you are signed in", account_security::devices),
    command(&["signout"], "NUMBER|others|all", "sign out one of /devices or all others; all also revokes your tokens", account_security::sign_out).at_most(1),
    without_words(&["logout"], "sign out here, and delete what this device has stored", account_security::log_out),
    command(&["2fa"], "[on|off]", "two-factor authentication; owners: /2fa required", account_security::second_factor).at_most(1),
    without_words(&["former"], "switch back to the guest that you were before /code", administration::former),
    command(&["app", "apps"], "[NAME ROOM…]", "list your apps, or create a token with which a script sends to these rooms; --read creates a bot, /app NAME off revokes it", administration::app),
    command(&["hook", "webhook"], "NAME", "a webhook: a URL with which other tools post to this room", administration::hook).at_most(1),
    command(&["admin", "administration"], "[LIST]", "administration: people, invitations, rooms, groups, apps, audit log, team and status", crate::admin::open),
    command(&["silence"], "NAME MINUTES [REASON]", "for moderators: stop somebody from writing; 0 minutes undoes it", private_rooms::silence),
    command(&["private"], "[NAME…]", "for administrators: make this public room private for these people", private_rooms::private),
    command(&["team"], "[name|rooms|invite]", "for administrators: the team's name, first rooms and invitation link", administration::team),
    without_words(&["people"], "for administrators: everybody of the last 30 days", administration::people),
    command(&["rename"], "NAME NEWNAME [keep|free]", "for administrators: give somebody another name; the old one stays theirs, unless you add free", room_states::rename).at_most(3),
    command(&["external"], "[NAME add|remove ROOM…]", "for administrators: list the external members, or change one; also NAME until DATE, NAME off", room_states::external),
    command(&["reset"], "NAME", "for administrators: a code with which somebody chooses a new password", administration::reset).at_most(1),
    command(&["ban", "deactivate"], "NAME [REASON]", "for administrators: ban (deactivate) an account", administration::ban),
    command(&["unban"], "NAME", "for administrators: lift a ban", administration::unban).at_most(1),
    command(&["erase"], "NAME", "for owners: ban somebody, and erase all that they wrote; asks first", administration::erase).at_most(2),
    command(&["role", "rank"], "NAME ROLE", "for owners: set a person's role: administrator or member", administration::rank).at_most(2),
    command(&["access"], "[open|invite-only]", "for owners: let everybody in, or make the chat invite-only", administration::access),
    command(&["audit"], "[older]", "for administrators: the audit log", administration::audit).at_most(1),
    without_words(&["health"], "for administrators: alarms, nodes and bridges", administration::health),
    command(&["help", "h", "?"], "[WORD]", "keys and commands", help),
    command(&["trial"], "[stop|alert|runbook]", "the steps of the trial: a failover, an alert, and reading offline", trial::run).at_most(1),
    without_words(&["quit", "exit"], "quit; unsent messages are kept", settings::quit),
];

/// The commands that delete something or change somebody's access. They run only after a typed slash, so that no
/// sentence in the switcher can pick them.
#[rustfmt::skip]
pub(crate) const GUARDED_COMMANDS: &[&str] = &[
    "access", "add", "app", "ban", "delete", "discard", "erase", "expel", "external", "moderator", "private",
    "remove", "rename", "reset", "retain", "role", "room", "signout", "silence", "unban",
    "also", "logout", "lost", "resolve", "save", "unfollow", "unpin",
];

/// The headings under which help lists the commands, each with the first command below it.
pub(crate) const COMMAND_SECTIONS: &[(&str, &str)] = &[
    ("msg", "Commands (// begins a text with a slash)"),
    ("mentions", "Catching up"),
    ("reply", "Messages, files, threads and pins"),
    ("who", "People and rooms"),
    ("status", "Status, notifications and looks"),
    ("password", "Account and devices"),
    ("app", "Apps and webhooks"),
    ("admin", "Administration and moderation"),
    ("help", "Help and quitting"),
];

/// Commands that exist only in other chat programs, each with a hint at what to use here.
#[rustfmt::skip]
const FOREIGN_COMMANDS: &[(&[&str], &str)] = &[
    (&["unignore"], "/ignore NAME again shows them"),
    (&["op", "mode"], "rooms are open to everybody; /role makes somebody an administrator"),
    (&["archive", "unarchive"], "/room archive and /room unarchive do that"),
    (&["clear"], "a room's history cannot be cleared"),
    (&["set"], "settings are in ~/.config/chat/config.toml"),
    (&["window", "win", "buffer"], "/join ROOM goes to a room; /help lists the keys that do"),
    (&["connect", "server", "reconnect"], "a lost connection comes back by itself; chat-tui ADDR:PORT starts elsewhere"),
];

/// The hints that take the place of those in [`FOREIGN_COMMANDS`] over SSH.
#[rustfmt::skip]
const FOREIGN_COMMANDS_OVER_SSH: &[(&[&str], &str)] = &[
    (&["set"], "the settings file is off over SSH"),
    (&["connect", "server", "reconnect"], "other servers are off over SSH; a lost connection comes back by itself"),
];

const fn command(
    names: &'static [&'static str],
    arguments: &'static str,
    help: &'static str,
    run: fn(&mut State, &str) -> Outcome,
) -> SlashCommand {
    SlashCommand {
        names,
        arguments,
        help,
        handler: Handler::WithWords(run),
        words_max: usize::MAX,
    }
}

const fn without_words(
    names: &'static [&'static str],
    help: &'static str,
    run: fn(&mut State) -> Outcome,
) -> SlashCommand {
    SlashCommand {
        names,
        arguments: "",
        help,
        handler: Handler::WithoutWords(run),
        words_max: 0,
    }
}

impl SlashCommand {
    const fn at_most(self, words_max: usize) -> SlashCommand {
        SlashCommand { words_max, ..self }
    }
}

/// Runs a command. `line` is the typed text without its leading slash.
pub fn run(state: &mut State, line: &str) -> Outcome {
    let (name, arguments) = split_word(line);
    let Some(command) = find(name) else {
        return reject(unknown_command(&name.to_lowercase(), state.ssh.is_in_use));
    };
    if arguments.split_whitespace().count() > command.words_max {
        let takes = match command.arguments {
            "" => "no words".to_owned(),
            usage => format!("only {usage}"),
        };
        return reject(format!("/{name} takes {takes}: {}", command.help));
    }
    match command.handler {
        Handler::WithoutWords(run) => run(state),
        Handler::WithWords(run) => run(state, arguments),
    }
}

/// Keeps the message that a half-typed command means. The client calls this after each event.
pub(crate) fn hold_target(state: &mut State) {
    let line = match &state.overlay {
        Overlay::Switcher(switcher) => switcher.list.input.text(),
        _ => state.composer().text(),
    };
    match line.trim_start().strip_prefix('/').map(split_word) {
        Some((name, arguments)) => {
            target::hold(state, find(name).map(|command| command.names[0]), arguments)
        }
        None => state.intent.command = None,
    }
}

/// Returns whether the line may contain a password. `/password` asks for the password in a separate field, but a user
/// may type it directly after the command.
pub fn may_contain_password(line: &str) -> bool {
    named_in(line).is_some_and(|command| command.names.contains(&"password"))
}

/// Returns the command that a typed line would run.
pub(crate) fn named_in(line: &str) -> Option<&'static SlashCommand> {
    match TypedLine::parse(line) {
        TypedLine::Command(line) => find(split_word(line).0),
        TypedLine::Message(_) => None,
    }
}

fn help(state: &mut State, words: &str) -> Outcome {
    state.open_help(words.trim_start_matches('/'));
    Ok(Vec::new())
}

/// Finds a command by its name without the slash, ignoring case.
pub fn find(typed: &str) -> Option<&'static SlashCommand> {
    let typed = typed.to_lowercase();
    let mut commands = COMMANDS.iter();
    commands.find(|command| command.names.contains(&typed.as_str()))
}

/// Returns the error text for an unknown command, with a suggestion.
fn unknown_command(name: &str, is_over_ssh: bool) -> String {
    let over_ssh = FOREIGN_COMMANDS_OVER_SSH.iter().filter(|_| is_over_ssh);
    let mut elsewhere = over_ssh.chain(FOREIGN_COMMANDS);
    if let Some((_, instead)) = elsewhere.find(|(names, _)| names.contains(&name)) {
        return format!("there is no command /{name}: {instead}");
    }
    let names = COMMANDS.iter().flat_map(|command| command.names);
    match nearest(name, names.copied()) {
        Some(near) => {
            format!("there is no command /{name}. Did you mean /{near}? /help lists all commands")
        }
        None => {
            format!("there is no command /{name}: /help lists them, // begins a text with a slash")
        }
    }
}
