//! The commands that people guess, each with the command that does what they mean.

use chat_common::nearest_word::nearest;
use clap::{Arg, Command, CommandFactory};

use crate::cli::commands::Chat;

/// Returns what to run in place of a command line that failed, if its first two words are a common guess.
#[rustfmt::skip]
pub(in crate::cli) fn advice_for(noun: &str, verb: &str) -> Option<&'static str> {
    Some(match (noun, verb) {
        ("user", "add" | "create" | "invite") => "chat invitation create",
        ("people", _) => "chat user list",
        ("owner", _) => "chat user role NAME owner; to take the role away, chat user role NAME member; for a link, chat invitation create --owner",
        ("ban" | "remove", _) => "chat user ban NAME; to lift a ban, chat user unban NAME",
        ("reset-password" | "reset", _) => "chat user reset-password",
        ("external", _) => "chat user external NAME; chat user list --role external; for a full member, chat user role NAME member",
        ("2fa", _) => "chat user list --2fa off; chat user reset-2fa; chat team set --2fa",
        ("invite" | "invitations" | "codes", _) => "chat invitation create; chat invitation list; chat invitation revoke",
        ("user", "remove" | "delete" | "rm" | "disable") => "chat user ban NAME; to delete their messages too, chat user erase NAME",
        ("user", "promote" | "demote") => "chat user role NAME ROLE",
        ("user", "2fa") => "chat user list --2fa off",
        ("room", "delete" | "remove" | "rm") => "chat room archive ROOM",
        ("room", "archived") => "chat room list --archived",
        ("room", "set" | "edit") => "chat room retention; chat room rename; chat room members",
        ("group", "remove") => "chat group drop GROUP PERSON; chat group delete GROUP",
        ("unban", _) => "chat user unban",
        ("erase", _) => "chat user erase",
        ("retention" | "retain", _) => "chat room retention; chat team set --retention",
        ("open", _) => "chat tui; to let everybody in, chat team set --access open",
        ("invite-only" | "close", _) => "chat team set --access invite-only",
        ("end-access", _) => "chat team sign-out-all",
        ("team", "name" | "rooms") => "chat team set --name NAME; chat team set --rooms ROOM,…",
        ("team", "invite") => "chat invitation create --team; for a new link, add --replace; chat invitation revoke ID",
        ("signon", "--unlink" | "--move") => "chat signon unlink NAME; chat signon move FROM TO",
        ("audit", _) => "chat audit-log",
        ("claim", _) => "chat import claim",
        ("import", "--undo") => "chat import list; chat import undo ID",
        ("channel" | "channels", _) => "chat room",
        ("member" | "members" | "who" | "whois" | "online", _) => "chat user",
        ("history" | "read" | "messages" | "follow" | "watch", _) => "chat tail ROOM",
        ("dm" | "msg" | "message" | "tell", _) => "chat send @NAME TEXT",
        ("say" | "post" | "write" | "notify", _) => "chat send ROOM TEXT",
        ("snooze", _) | ("page", "snooze") => "chat page ack --for 30m",
        ("page", "handover" | "hand-over" | "reassign") => "chat page ack --to NAME",
        ("maintenance" | "pause", _) | ("page", "pause") => "chat app pause APP 2h",
        ("page", verb) if is_meant_as_verb(noun, verb) => return None,
        ("page" | "urgent" | "alert", _) => "chat send ROOM --page '@NAME TEXT'",
        ("ack" | "acknowledge", _) => "chat page ack",
        ("resolve", _) => "chat page resolve",
        ("join" | "connect" | "pins", _) => "chat tui",
        ("mentions" | "inbox", _) => "chat unread",
        ("reply", _) => "chat send ROOM TEXT --reply-to LINK",
        ("approve" | "confirm", _) => "chat ask ROOM QUESTION --to NAME",
        ("upload" | "attach", _) => "chat send ROOM --file FILE",
        ("download", _) => "chat get LINK",
        ("find" | "grep", _) => "chat search WORDS",
        ("health" | "ping" | "check", _) => "chat status; chat doctor",
        ("nodes" | "cluster" | "servers", _) | ("node", "list" | "ls") => "chat machine list",
        ("forget" | "forget-node", _) => "chat machine forget",
        ("files", _) => "chat machine files",
        ("test-mail", _) => "chat doctor --mail",
        ("start" | "serve" | "run", _) => "chat up",
        ("signin" | "auth", _) => "chat login URL",
        ("signout", _) => "chat logout",
        ("version", _) => "chat --version",
        ("bot" | "bots" | "token", _) => "chat app",
        ("app", verb) if is_meant_as_verb(noun, verb) => return None,
        ("app", _) => "chat app create NAME --room ROOM; chat app revoke NAME",
        ("webhook" | "hook", _) => "chat app create NAME --room ROOM --webhook; chat app list",
        ("forward", _) => "chat app create NAME --room ROOM --post-to URL; chat app list; chat app revoke NAME --outgoing",
        _ => return None,
    })
}

/// Returns whether the command takes the common options of the nouns.
pub(in crate::cli) fn is_noun(name: &str) -> bool {
    let has_common_options = |command: &Command| command.get_arguments().any(Arg::is_global_set);
    Chat::command()
        .find_subcommand(name)
        .is_some_and(has_common_options)
}

/// Returns the verbs of a noun, with their aliases.
pub(super) fn verbs(noun: &str) -> Vec<String> {
    let chat = Chat::command();
    let verbs = chat
        .find_subcommand(noun)
        .into_iter()
        .flat_map(Command::get_subcommands);
    let names = verbs.flat_map(|verb| verb.get_all_aliases().chain([verb.get_name()]));
    names.map(str::to_owned).collect()
}

/// After an option, a verb or a mistyped verb, clap's own error says more than a hint.
fn is_meant_as_verb(noun: &str, word: &str) -> bool {
    word.starts_with('-') || nearest(word, verbs(noun).iter().map(String::as_str)).is_some()
}
