//! The tree of all commands of `chat`. Each file or folder here is one command.
//!
//! Most have the form `chat NOUN VERB`. A noun's module has its verbs, their help and their handler. Most verbs only
//! name a list or an action of `chat_protocol::admin`; the node supplies the columns, the question and the result. The nouns
//! follow these rules:
//!
//! 1. A noun alone lists. It changes nothing.
//! 2. What cannot be undone, or widens access, says what will happen and asks at a terminal. `--yes` skips the question.
//!    A change that destroys messages, or shows them to people whom the command does not name, needs it without a terminal too.
//! 3. Setting what is set already changes nothing.
//! 4. The value goes to standard output, and advice to standard error. Every list has a heading and `--json`.
//! 5. `--chat NAME` chooses a known chat.
//! 6. Settings and variables configure the connection, never the arguments of an action. Only the formats of
//!    `chat import` take their options from them too.
//!
//! [`command_line`](super::command_line) turns short forms into those of the tree, and presents the tree in the help.

mod app;
mod ask;
mod audit_log;
pub(super) mod backup;
mod completions;
mod doctor;
pub(super) mod export;
mod get;
mod group;
mod import;
mod invitation;
mod login;
mod logout;
mod machine;
mod man;
mod mcp;
mod page;
mod restore;
mod room;
mod search;
pub(super) mod send;
mod signon;
mod status;
pub(super) mod tail;
mod team;
mod thread;
mod unread;
mod user;
mod whoami;

use std::ffi::OsString;

use clap::{Args, Parser, Subcommand};

use self::backup::Backup;
use self::completions::Completions;
use self::doctor::DoctorArgs;
use self::export::Export;
use self::get::GetArgs;
use self::man::Man;
use self::restore::Restore;
use self::send::Send;
use self::status::Status;
use self::tail::Tail;
use crate::cli::connection::context::{Context, Options};
use crate::cli::process::exit_error::ExitError;
use crate::cli::programs::up;
use crate::cli::programs::up::options::Up;
use crate::cli::{Program, run_async, run_forwarded, trust_authority};

const AFTER_HELP: &str = "A noun such as `chat user` lists, and `chat user --help` shows its verbs.
Exit codes: 0 done, 1 failed, 2 wrong usage.";

/// A chat for small teams that stays up: any node serves everyone, and each holds every message.
#[derive(Debug, Parser)]
#[command(name = "chat", version, max_term_width = 100, after_help = AFTER_HELP)]
pub(super) struct Chat {
    #[command(subcommand)]
    pub command: ChatCommand,
}

#[derive(Debug, Subcommand)]
pub(super) enum ChatCommand {
    Up(Box<Up>),
    /// Run one node (chat-node)
    #[command(disable_help_flag = true)]
    Node(Passed),
    /// Run the bridge for browsers (chat-web)
    #[command(disable_help_flag = true)]
    Web(Passed),
    /// Open the terminal client (chat-tui)
    #[command(disable_help_flag = true)]
    Tui(Passed),
    Login(Noun<login::Arguments>),
    /// Sign out of a chat on this machine
    ///
    /// The terminal client shares this sign-in, so it is signed out too. This deletes the account's token, offline copy and drafts, also without a server. If no server revokes the token, it stays valid, and the exit code is 1.
    Logout(Options),
    /// Show which chat and account the commands use
    Whoami(Options),
    Send(Send),
    Tail(Tail),
    Unread(Noun<unread::Arguments>),
    Thread(Noun<thread::Arguments>),
    Search(Noun<search::Arguments>),
    Ask(Noun<ask::Arguments>),
    #[command(alias = "pages")]
    Page(Noun<page::Arguments>),
    Get(GetArgs),
    Mcp(Noun<mcp::Arguments>),
    #[command(alias = "users")]
    User(Noun<user::Arguments>),
    Invitation(Noun<invitation::Arguments>),
    #[command(alias = "rooms")]
    Room(Noun<room::Arguments>),
    #[command(alias = "groups")]
    Group(Noun<group::Arguments>),
    #[command(aliases = ["apps", "webhooks"])]
    App(Noun<app::Arguments>),
    Team(Noun<team::Arguments>),
    Signon(Noun<signon::Arguments>),
    AuditLog(Noun<audit_log::Arguments>),
    Status(Status),
    /// Watch the nodes' load and alarms
    Monitor(Passed),
    Doctor(DoctorArgs),
    Machine(Noun<machine::Arguments>),
    Backup(Backup),
    Restore(Restore),
    Import(Noun<import::Arguments>),
    Export(Export),
    Completions(Completions),
    Man(Man),
}

// A command with its own arguments and the common options. A doc comment would replace the help of each.
#[derive(Debug, Args)]
pub(super) struct Noun<A: Args> {
    #[command(flatten)]
    arguments: A,
    #[command(flatten)]
    options: Options,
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

/// The arguments that `chat` passes on to another program, so that users need to know only the command `chat`.
#[derive(Debug, Args)]
pub struct Passed {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    pub arguments: Vec<OsString>,
}

pub(super) fn run(command: ChatCommand) -> Result<(), ExitError> {
    match command {
        ChatCommand::Up(up) => {
            let ready = up.ready.open_notifier()?;
            run_async(&up.common, "warn", up::run(&up, ready))
        }
        ChatCommand::Node(passed) => run_forwarded(Program::Node, passed),
        ChatCommand::Web(passed) => run_forwarded(Program::Web, passed),
        ChatCommand::Tui(passed) => run_forwarded(Program::Tui, passed),
        ChatCommand::Login(noun) => noun.run(login::sign_in),
        ChatCommand::Logout(options) => options.run(logout::run),
        ChatCommand::Whoami(options) => options.run(whoami::run),
        ChatCommand::Send(send) => {
            trust_authority(&send.person.ca);
            run_async(&send.common, "warn", send::run(&send))
        }
        ChatCommand::Tail(tail) => {
            trust_authority(&tail.person.ca);
            let ready = tail.ready.open_notifier()?;
            run_async(&tail.common, "warn", tail::run(&tail, ready))
        }
        ChatCommand::Unread(noun) => noun.run(unread::run),
        ChatCommand::Thread(noun) => noun.run(thread::run),
        ChatCommand::Search(noun) => noun.run(search::run),
        ChatCommand::Ask(noun) => noun.run(ask::run),
        ChatCommand::Page(noun) => noun.run(page::run),
        ChatCommand::Get(args) => {
            trust_authority(&args.person.ca);
            run_async(&args.common, "warn", get::run(&args))
        }
        ChatCommand::Mcp(noun) => noun.run(mcp::run),
        ChatCommand::User(noun) => noun.run(user::run),
        ChatCommand::Invitation(noun) => noun.run(invitation::run),
        ChatCommand::Room(noun) => noun.run(room::run),
        ChatCommand::Group(noun) => noun.run(group::run),
        ChatCommand::App(noun) => noun.run(app::run),
        ChatCommand::Team(noun) => noun.run(team::run),
        ChatCommand::Signon(noun) => noun.run(signon::run),
        ChatCommand::AuditLog(noun) => noun.run(audit_log::run),
        ChatCommand::Status(status) => {
            trust_authority(&status.ca);
            run_async(&status.common, "warn", status::run(&status))
        }
        ChatCommand::Monitor(mut passed) => {
            passed.arguments.insert(0, "--monitor".into());
            run_forwarded(Program::Tui, passed)
        }
        ChatCommand::Doctor(args) => {
            trust_authority(&args.ca);
            run_async(&args.common, "warn", doctor::run(&args))
        }
        ChatCommand::Machine(noun) => noun.run(machine::run),
        ChatCommand::Backup(args) => run_async(&args.common, "warn", backup::save(&args)),
        ChatCommand::Restore(args) => {
            run_async(&args.common, "warn", async { restore::run(&args) })
        }
        ChatCommand::Import(noun) => noun.run(import::run),
        ChatCommand::Export(export) => {
            trust_authority(&export.person.ca);
            run_async(&export.common, "warn", export::run(&export))
        }
        ChatCommand::Completions(asked) => completions::print_completions(&asked),
        ChatCommand::Man(asked) => man::write_man_pages(&asked.folder),
    }
}

impl<A: Args> Noun<A> {
    fn run(
        self,
        handler: impl AsyncFnOnce(&Context, A) -> Result<(), ExitError>,
    ) -> Result<(), ExitError> {
        let Noun { arguments, options } = self;
        options.run(async move |context| handler(context, arguments).await)
    }
}

impl Options {
    fn run(
        self,
        handler: impl AsyncFnOnce(&Context) -> Result<(), ExitError>,
    ) -> Result<(), ExitError> {
        let context = Context::new(self)?;
        trust_authority(&context.settings.person.ca);
        run_async(&context.settings.common, "warn", handler(&context))
    }
}
