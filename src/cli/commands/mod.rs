//! The commands of the form `chat NOUN VERB`. Each noun has a file with its verbs, their help and their handler. Most only
//! name a list or an action of `chat_protocol::admin`; the node supplies the columns, the question and the result.
//!
//! 1. A noun alone lists. It changes nothing.
//! 2. What cannot be undone, or widens access, says what will happen and asks at a terminal. `--yes` skips the question.
//!    A change that destroys messages, or shows them to people whom the command does not name, needs it without a terminal too.
//! 3. Setting what is set already changes nothing.
//! 4. The value goes to standard output, and advice to standard error. Every list has a heading and `--json`.
//! 5. `--chat NAME` chooses a known chat.
//! 6. Settings and variables configure the connection, never the arguments of an action.
//!
//! [`routing`] tells these commands from the spellings of earlier versions, which the rules do not bind.
//!
//! A released spelling of a command must keep its output.

mod app;
mod ask;
mod audit_log;
mod context;
mod group;
pub(super) mod help;
mod import;
mod invitation;
mod login;
mod logout;
mod machine;
#[cfg(test)]
mod manual;
mod mcp;
mod output;
mod page;
mod prompt;
mod reading;
#[cfg(test)]
mod reference;
pub(super) mod released;
mod room;
pub(super) mod routing;
mod search;
mod signon;
mod team;
mod thread;
mod unread;
mod user;
mod whoami;

use std::path::PathBuf;

use clap::{Args, Subcommand};

use self::context::Context;
use super::exit_error::ExitError;

#[derive(Debug, Subcommand)]
pub(super) enum Noun {
    #[command(alias = "users")]
    User(user::Arguments),
    #[command(alias = "rooms")]
    Room(room::Arguments),
    #[command(alias = "groups")]
    Group(group::Arguments),
    Invitation(invitation::Arguments),
    #[command(aliases = ["apps", "webhooks"])]
    App(app::Arguments),
    Team(team::Arguments),
    AuditLog(audit_log::Arguments),
    Signon(signon::Arguments),
    Import(import::Arguments),
    Machine(machine::Arguments),
    Search(search::Arguments),
    Unread(unread::Arguments),
    Thread(thread::Arguments),
    Ask(ask::Arguments),
    Mcp(mcp::Arguments),
    #[command(alias = "pages")]
    Page(page::Arguments),
    Login(login::Arguments),
    /// Sign out of a chat on this machine
    ///
    /// The terminal client shares this sign-in, so it is signed out too. This deletes the account's token, offline copy and drafts, also without a server. If no server revokes the token, it stays valid, and the exit code is 1.
    Logout,
    /// Show which chat and account the commands use
    Whoami,
}

// The options of all these commands.
#[derive(Debug, Args)]
#[command(next_help_heading = "Common options")]
pub(super) struct Options {
    /// Act with your account in this chat (see `chat login`)
    #[arg(long, global = true, value_name = "NAME", conflicts_with = "data")]
    chat: Option<String>,
    /// Act with your account at this address
    #[arg(
        long = "node",
        global = true,
        value_name = "ADDRESS",
        conflicts_with = "data"
    )]
    server: Vec<String>,
    /// Act as the operator of the node with this data folder [default: the node that started last here]
    #[arg(long, global = true, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Print JSON
    #[arg(long, global = true)]
    json: bool,
    /// Do not ask before a change
    #[arg(long, short, global = true)]
    yes: bool,
    /// Trust this certificate authority for https, not the system's
    #[arg(long, global = true, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Configuration file
    #[arg(long, global = true, value_name = "FILE", hide = true)]
    config: Option<PathBuf>,
    /// error, warn, info or debug
    #[arg(long, global = true, value_name = "LEVEL", hide = true)]
    log: Option<String>,
}

#[derive(Debug, Default, Args)]
struct Filter {
    /// List only the rows that contain all these words
    #[arg(value_name = "WORD")]
    words: Vec<String>,
}

impl Filter {
    /// Adds the options that were given, as `key:value`.
    fn with<const N: usize>(mut self, options: [(&str, Option<String>); N]) -> String {
        self.words.extend(
            options
                .into_iter()
                .filter_map(|(key, value)| Some(format!("{key}:{}", value?))),
        );
        self.words.join(" ")
    }
}

pub(super) fn run(noun: Noun, options: Options) -> Result<(), ExitError> {
    let context = &Context::new(options)?;
    super::trust_authority(&context.settings.person.ca);
    super::run_async(&context.settings.common, "warn", async {
        match noun {
            Noun::User(arguments) => user::run(context, arguments).await,
            Noun::Room(arguments) => room::run(context, arguments).await,
            Noun::Group(arguments) => group::run(context, arguments).await,
            Noun::Invitation(arguments) => invitation::run(context, arguments).await,
            Noun::App(arguments) => app::run(context, arguments).await,
            Noun::Team(arguments) => team::run(context, arguments).await,
            Noun::AuditLog(arguments) => audit_log::run(context, arguments).await,
            Noun::Signon(arguments) => signon::run(context, arguments).await,
            Noun::Import(arguments) => import::run(context, arguments).await,
            Noun::Machine(arguments) => machine::run(context, arguments).await,
            Noun::Search(arguments) => search::run(context, arguments).await,
            Noun::Unread(arguments) => unread::run(context, arguments).await,
            Noun::Thread(arguments) => thread::run(context, arguments).await,
            Noun::Ask(arguments) => ask::run(context, arguments).await,
            Noun::Mcp(arguments) => mcp::run(context, arguments).await,
            Noun::Page(arguments) => page::run(context, arguments).await,
            Noun::Login(arguments) => login::sign_in(context, arguments).await,
            Noun::Logout => logout::run(context).await,
            Noun::Whoami => whoami::run(context).await,
        }
    })
}
