//! Runs slash commands. Their names, arguments and help are in `src/protocol/slash_commands/table.rs`.

use chat_common::nearest_word::nearest;
use chat_protocol::slash_commands::{SlashCommand, TerminalCommand};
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
mod paging;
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

/// Runs a command. `line` is the typed text without its leading slash.
pub fn run(state: &mut State, line: &str) -> Outcome {
    let (name, arguments) = split_word(line);
    let Some(command) = TerminalCommand::find(name) else {
        return reject(unknown_command(&name.to_lowercase(), state.ssh.is_in_use));
    };
    let row = command.row();
    if arguments.split_whitespace().count() > row.words_max {
        let takes = match row.arguments {
            "" => "no words".to_owned(),
            usage => format!("only {usage}"),
        };
        return reject(format!("/{name} takes {takes}: {}", row.help));
    }
    handle(state, command, arguments)
}

fn handle(state: &mut State, command: TerminalCommand, words: &str) -> Outcome {
    match command {
        TerminalCommand::Msg => rooms::message(state, words),
        TerminalCommand::Join => rooms::join(state, words),
        TerminalCommand::Leave => rooms::leave(state, words),
        TerminalCommand::Rooms => rooms::rooms(state),
        TerminalCommand::Search => messages::search(state, words),
        TerminalCommand::Mentions => reading::mentions(state),
        TerminalCommand::Next => reading::next(state),
        TerminalCommand::Read => reading::read(state, words),
        TerminalCommand::ReadAll => reading::read_all(state),
        TerminalCommand::Unread => reading::unread(state),
        TerminalCommand::Reply => messages::reply(state, words),
        TerminalCommand::Also => messages::also(state, words),
        TerminalCommand::Thread => reading::thread(state),
        TerminalCommand::Threads => attention::threads(state),
        TerminalCommand::Follow => attention::follow(state),
        TerminalCommand::Unfollow => attention::unfollow(state),
        TerminalCommand::Replies => reading::replies(state, words),
        TerminalCommand::React => messages::react(state, words),
        TerminalCommand::Edit => messages::edit(state, words),
        TerminalCommand::Delete => messages::delete(state, words),
        TerminalCommand::Me => messages::send_action(state, words),
        TerminalCommand::Urgent => paging::page(state, words),
        TerminalCommand::Ack => paging::acknowledge(state, words),
        TerminalCommand::Resolve => paging::resolve(state, words),
        TerminalCommand::Pages => crate::admin::pages::open(state, words),
        TerminalCommand::OnCall => crate::admin::open_shifts(state, words),
        TerminalCommand::Pause => paging::pause(state, words),
        TerminalCommand::File => messages::file(state, words),
        TerminalCommand::Files => messages::files(state),
        TerminalCommand::Forward => messages::forward(state, words),
        TerminalCommand::Pin => reading::pin(state),
        TerminalCommand::Unpin => reading::unpin(state),
        TerminalCommand::Pins => reading::pins(state),
        TerminalCommand::Save => later::save(state),
        TerminalCommand::Remind => later::remind(state, words),
        TerminalCommand::Saved => later::list(state),
        TerminalCommand::Lost => crate::offline::lost_messages::command(state, words),
        TerminalCommand::Link => reading::link(state),
        TerminalCommand::Open => reading::open(state, words),
        TerminalCommand::Resend => messages::resend(state),
        TerminalCommand::Discard => messages::discard(state),
        TerminalCommand::Who => rooms::who(state),
        TerminalCommand::Whois => people::whois(state, words),
        TerminalCommand::Invite => rooms::invite(state, words),
        TerminalCommand::Group => attention::group(state, words),
        TerminalCommand::Ignore => people::ignore(state, words),
        TerminalCommand::Topic => rooms::topic(state, words),
        TerminalCommand::Create => private_rooms::create(state, words),
        TerminalCommand::Add => private_rooms::add(state, words),
        TerminalCommand::Expel => private_rooms::expel(state, words),
        TerminalCommand::Moderator => private_rooms::manager(state, words),
        TerminalCommand::Room => room_states::room(state, words),
        TerminalCommand::Remove => rooms::remove(state, words),
        TerminalCommand::Retain => retention::retain(state, words),
        TerminalCommand::Status => profile::status(state, words),
        TerminalCommand::FullName => profile::full_name(state, words),
        TerminalCommand::Picture => profile::picture(state, words),
        TerminalCommand::Away => settings::away(state),
        TerminalCommand::Back => settings::back(state),
        TerminalCommand::Notify => notifications::notify(state, words),
        TerminalCommand::Dnd => notifications::do_not_disturb(state, words),
        TerminalCommand::Favourite => settings::favourite(state, words),
        TerminalCommand::Number => crate::rooms::list::set_number(state, words),
        TerminalCommand::Mute => settings::mute(state, words),
        TerminalCommand::Quiet => notifications::quiet(state, words),
        TerminalCommand::Offline => settings::offline(state, words),
        TerminalCommand::Plain => settings::plain(state),
        TerminalCommand::Theme => settings::theme(state, words),
        TerminalCommand::Password => settings::password(state, words),
        TerminalCommand::SignIn => administration::sign_in(state, words),
        TerminalCommand::Nick => administration::nick(state, words),
        TerminalCommand::WhoAmI => people::whoami(state),
        TerminalCommand::Code => administration::code(state, words),
        TerminalCommand::Codes => administration::codes(state, words),
        TerminalCommand::Devices => account_security::devices(state),
        TerminalCommand::SignOut => account_security::sign_out(state, words),
        TerminalCommand::LogOut => account_security::log_out(state),
        TerminalCommand::TwoFactor => account_security::second_factor(state, words),
        TerminalCommand::Former => administration::former(state),
        TerminalCommand::App => administration::app(state, words),
        TerminalCommand::Hook => administration::hook(state, words),
        TerminalCommand::Admin => crate::admin::open(state, words),
        TerminalCommand::Silence => private_rooms::silence(state, words),
        TerminalCommand::Private => private_rooms::private(state, words),
        TerminalCommand::Team => administration::team(state, words),
        TerminalCommand::People => administration::people(state),
        TerminalCommand::Rename => room_states::rename(state, words),
        TerminalCommand::External => room_states::external(state, words),
        TerminalCommand::Reset => administration::reset(state, words),
        TerminalCommand::Ban => administration::ban(state, words),
        TerminalCommand::Unban => administration::unban(state, words),
        TerminalCommand::Erase => administration::erase(state, words),
        TerminalCommand::Role => administration::rank(state, words),
        TerminalCommand::Access => administration::access(state, words),
        TerminalCommand::Audit => administration::audit(state, words),
        TerminalCommand::Health => administration::health(state),
        TerminalCommand::Help => help(state, words),
        TerminalCommand::Trial => trial::run(state, words),
        TerminalCommand::Quit => settings::quit(state),
    }
}

/// Keeps the message that a half-typed command means. The client calls this after each event.
pub(crate) fn hold_target(state: &mut State) {
    let line = match &state.overlay {
        Overlay::Switcher(switcher) => switcher.list.input.text(),
        _ => state.composer().text(),
    };
    match line.trim_start().strip_prefix('/').map(split_word) {
        Some((name, arguments)) => target::hold(state, TerminalCommand::find(name), arguments),
        None => state.intent.command = None,
    }
}

/// Returns whether the line may contain a password. `/password` asks for the password in a separate field, but a user
/// may type it directly after the command.
pub fn may_contain_password(line: &str) -> bool {
    named_in(line) == Some(TerminalCommand::Password)
}

/// Returns the command that a typed line would run.
pub(crate) fn named_in(line: &str) -> Option<TerminalCommand> {
    match TypedLine::parse(line) {
        TypedLine::Command(line) => TerminalCommand::find(split_word(line).0),
        TypedLine::Message(_) => None,
    }
}

/// Returns the commands with a name that begins with `typed`, the likeliest first: the one that Enter would run, and
/// then those whose main name fits. Among these, a command leads if `typed` continues its short name, as `he` does `h`.
pub(crate) fn beginning_with(typed: &str) -> Vec<&'static SlashCommand> {
    let typed = typed.to_lowercase();
    let fits = |command: &&SlashCommand| command.names.iter().any(|name| name.starts_with(&typed));
    let mut found = Vec::from_iter(TerminalCommand::ROWS.iter().filter(fits));
    found.sort_by_key(|command| {
        let is_named = command.names.contains(&typed.as_str());
        let main_name_fits = command.name().starts_with(&typed);
        let is_continued = command.names.iter().any(|name| typed.starts_with(name));
        (!is_named, !main_name_fits, !is_continued)
    });
    found
}

fn help(state: &mut State, words: &str) -> Outcome {
    state.open_help(words.trim_start_matches('/'));
    Ok(())
}

/// Returns the error text for an unknown command, with a suggestion.
fn unknown_command(name: &str, is_over_ssh: bool) -> String {
    let over_ssh = FOREIGN_COMMANDS_OVER_SSH.iter().filter(|_| is_over_ssh);
    let mut elsewhere = over_ssh.chain(FOREIGN_COMMANDS);
    if let Some((_, instead)) = elsewhere.find(|(names, _)| names.contains(&name)) {
        return format!("there is no command /{name}: {instead}");
    }
    let names = TerminalCommand::ROWS.iter().flat_map(|row| row.names);
    match nearest(name, names.copied()) {
        Some(near) => {
            format!("there is no command /{name}. Did you mean /{near}? /help lists all commands")
        }
        None => {
            format!("there is no command /{name}: /help lists them, // begins a text with a slash")
        }
    }
}
