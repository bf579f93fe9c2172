//! The table of slash commands.

use self::support::{reject, split_word};
pub use crate::deprecated_aliases::shared_type_names::commands::*;
use crate::nearest_word::nearest;
pub use crate::tui::model::outcome::Outcome;
use crate::tui::model::state::State;

mod administration;
mod messages;
pub(super) mod people;
mod private_rooms;
mod retention;
mod rooms;
mod settings;
mod support;

pub struct SlashCommand {
    /// The names that the user can type after the slash. Help shows only the first one.
    pub names: &'static [&'static str],
    /// The arguments as help shows them, such as `NAME [TEXT]`.
    pub arguments: &'static str,
    pub help: &'static str,
    run: fn(&mut State, &str) -> Outcome,
}

/// All commands, in the order in which help shows them.
#[rustfmt::skip]
pub const COMMANDS: &[SlashCommand] = &[
    command(&["join", "j"], "ROOM", "enter a room, or create one with this name", rooms::join),
    command(&["leave", "part", "close"], "[ROOM]", "leave a room, or close a conversation", rooms::leave),
    command(&["create"], "&ROOM [NAME…]", "create a private room, which only you and these people see", private_rooms::create),
    command(&["add"], "NAME…", "add people to this private room; they see all that was said", private_rooms::add),
    command(&["expel", "kick"], "NAME", "take somebody out of this private room; your own name: leave for good", private_rooms::expel),
    command(&["manager"], "NAME", "let a member add people to this private room too", private_rooms::manager),
    command(&["remove"], "[ROOM]", "remove an empty room", rooms::remove),
    command(&["msg", "query", "q", "m"], "NAME [TEXT]", "talk to one person", rooms::message),
    command(&["rooms", "list"], "", "all rooms", rooms::rooms),
    command(&["who", "names"], "", "who is in the room", rooms::who),
    command(&["whois", "whowas"], "NAME", "where a person is, and when they last wrote", people::whois),
    command(&["whoami"], "", "your name, and how the connection is protected", people::whoami),
    command(&["ignore"], "[NAME]", "hide a person's messages; again: show them", people::ignore),
    command(&["topic"], "[TEXT]", "show or set the room's topic; - clears it", rooms::topic),
    command(&["retain"], "[DAYS|forever]", "show or set how long the room keeps messages; add everywhere for the whole chat", retention::retain),
    command(&["password", "passwd"], "[undo]", "choose a password, so that your name stays yours", settings::password),
    command(&["nick"], "NAME", "take another name, or sign in with yours", administration::nick),
    command(&["code"], "[CODE]", "a code that signs you in on another device; with a code, use it here", administration::code),
    command(&["away"], "", "mark yourself away", settings::away),
    command(&["back"], "", "you are here again", settings::back),
    command(&["me"], "TEXT", "say what you are doing, in italics", messages::send_action),
    command(&["reply", "r"], "TEXT", "reply to the newest message of somebody else", messages::reply),
    command(&["edit", "e"], "[TEXT]", "change your last message", messages::edit),
    command(&["delete"], "[NAME]", "delete your last message, or a person's", messages::delete),
    command(&["react"], "EMOJI", "react to the newest message, or take it back", messages::react),
    command(&["resend"], "", "send failed messages again", messages::resend),
    command(&["discard"], "", "drop failed messages", messages::discard),
    command(&["quiet"], "[HH:MM-HH:MM]", "hours without bell and notifications, or off", settings::quiet),
    command(&["rename"], "NAME NEWNAME", "for administrators: give somebody another name", administration::rename),
    command(&["mute"], "[ROOM]", "count only mentions in a room; again: all of it", settings::mute),
    command(&["plain"], "", "show texts as they were typed; again: formatted", settings::plain),
    command(&["search", "find", "s", "lastlog"], "[WORDS]", "search what was said; from: in: before: after:", messages::search),
    command(&["codes"], "[off ID]", "codes and invitations that are valid; off ends one", administration::codes),
    command(&["former"], "", "be the guest again that you were before /code", administration::former),
    command(&["devices"], "", "where you are signed in", administration::devices),
    command(&["signout"], "NUMBER|others", "sign out a device of /devices, or all others", administration::sign_out),
    command(&["app"], "NAME ROOM…", "a token with which a script sends to these rooms; /app NAME off revokes it", administration::app),
    command(&["hook"], "NAME", "a webhook: an address with which other tools post to this room", administration::hook),
    command(&["invite"], "[ROOM…]", "for administrators: a code that lets somebody in", administration::invite),
    command(&["people"], "", "for administrators: everybody of the last 30 days", administration::people),
    command(&["ban"], "NAME [REASON]", "for administrators: keep somebody out of the chat", administration::ban),
    command(&["unban"], "NAME", "for administrators: let somebody in again", administration::unban),
    command(&["erase"], "NAME", "for owners: remove somebody, and erase all that they wrote; asks first", administration::erase),
    command(&["reset"], "NAME", "for administrators: a code with which somebody chooses a new password", administration::reset),
    command(&["rank"], "NAME RANK", "for owners: make somebody administrator, or member again", administration::rank),
    command(&["access"], "[open|closed]", "for owners: let everybody in, or only people with a password", administration::access),
    command(&["audit"], "[older]", "for administrators: who decided what", administration::audit),
    command(&["private"], "[NAME…]", "for administrators: make this open room private for these people", private_rooms::private),
    command(&["silence"], "NAME MINUTES [REASON]", "for administrators and managers: let somebody only read; 0 ends it", private_rooms::silence),
    command(&["theme"], "[THEME]", "dark, light, or terminal: the terminal's own", settings::theme),
    command(&["help", "h", "?"], "", "keys and commands", settings::help),
    command(&["quit", "exit"], "", "quit; unsent messages are kept", settings::quit),
];

/// Commands that exist only in other chat programs, each with a hint at what to use here.
#[rustfmt::skip]
const FOREIGN_COMMANDS: &[(&[&str], &str)] = &[
    (&["unignore"], "/ignore NAME again shows them"),
    (&["op", "mode"], "rooms are open to everybody; /rank makes somebody an administrator"),
    (&["clear"], "what was said stays in its room"),
    (&["set"], "settings are in ~/.config/chat/config.toml"),
    (&["window", "win", "buffer"], "/join ROOM goes to a room; /help lists the keys that do"),
    (&["connect", "server", "reconnect"], "a lost connection comes back by itself; chat-tui ADDR:PORT starts elsewhere"),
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
        run,
    }
}

/// Runs a command. `line` is the typed text without its leading slash.
pub fn run(state: &mut State, line: &str) -> Outcome {
    let (name, arguments) = split_word(line);
    match find(name) {
        Some(command) => (command.run)(state, arguments),
        None => reject(unknown_command(&name.to_lowercase())),
    }
}

/// Returns whether the line may contain a password. `/password` asks for the password in a separate field, but a user
/// may type it directly after the command.
pub fn may_contain_password(line: &str) -> bool {
    let name = line
        .strip_prefix('/')
        .and_then(|line| line.split_whitespace().next());
    name.is_some_and(|name| find(name).is_some_and(|command| command.names.contains(&"password")))
}

/// Finds a command by its name without the slash, ignoring case.
pub fn find(typed: &str) -> Option<&'static SlashCommand> {
    let typed = typed.to_lowercase();
    let mut commands = COMMANDS.iter();
    commands.find(|command| command.names.contains(&typed.as_str()))
}

/// Returns the error text for an unknown command, with a suggestion.
fn unknown_command(name: &str) -> String {
    let mut elsewhere = FOREIGN_COMMANDS.iter();
    if let Some((_, instead)) = elsewhere.find(|(names, _)| names.contains(&name)) {
        return format!("there is no command /{name}: {instead}");
    }
    let names = COMMANDS.iter().flat_map(|command| command.names);
    match nearest(name, names.copied()) {
        Some(near) => format!("there is no command /{name}, but /{near}; /help lists them"),
        None => {
            format!("there is no command /{name}: /help lists them, // begins a text with a slash")
        }
    }
}
