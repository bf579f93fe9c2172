//! The command lines of all programs. Each program's `main` only calls [`run`].
//!
//! The code is arranged by command. `chat NAME` is `commands/NAME.rs`, or the folder `commands/NAME/` if it is large, with
//! its options, its work and its output. The programs that keep running are in [`programs`] instead: `up`, `node`, `web`
//! and `tui`. The other folders have what commands and programs share:
//!
//! | folder | job |
//! |---|---|
//! | [`command_line`] | short forms, help and hints, for the whole tree of commands |
//! | [`settings`] | merges options, environment variables and the configuration file |
//! | [`connection`] | chooses a node, connects with an account or as its operator, and makes requests |
//! | [`saved_chats`] | the chats that the user has signed in to: addresses, keys and tokens |
//! | [`local_nodes`] | the nodes on this machine, and their data folders |
//! | [`reading`] | lists messages for `chat unread`, `thread`, `search` and `mcp` |
//! | [`output`] | tables, messages and progress, as text or JSON |
//! | [`process`] | the log, signals, prompts and the exit code |

mod command_line;
mod commands;
mod connection;
mod local_nodes;
mod output;
mod process;
mod programs;
mod reading;
mod saved_chats;
mod settings;

use std::ffi::{OsStr, OsString};
use std::future::Future;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::process::ExitCode;

use chat_client::bridge_stream;
use clap::CommandFactory;

use self::command_line::spellings::{self, with_default_command};
use self::commands::{Chat, Passed};
use self::process::exit_error::{ExitError, failure};
use self::process::{logging, open_files};
use self::programs::node::options::NodeArgs;
use self::programs::tui::options::Tui;
use self::programs::web::options::{Web, encrypted_network};
use self::programs::{node, ssh_session, tui, web};
use self::settings::bundle::SettingsSource;
use self::settings::config_layers::ConfigLayers;
use self::settings::shared_options::Common;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    Chat,
    Node,
    Web,
    Tui,
}

impl Program {
    const ALL: [Program; 4] = [Program::Chat, Program::Node, Program::Web, Program::Tui];

    /// Chooses the program by `argv[0]`. The packages install only the executable `chat`; the other programs are
    /// symlinks to it.
    pub fn from_command_name(called: Option<&OsStr>) -> Program {
        let name = called.and_then(|called| Path::new(called).file_name());
        let asked = |program: &Program| name == Some(OsStr::new(program.name()));
        Program::ALL
            .into_iter()
            .find(asked)
            .unwrap_or(Program::Chat)
    }

    /// Returns the name of the executable.
    pub fn name(self) -> &'static str {
        match self {
            Program::Chat => "chat",
            Program::Node => "chat-node",
            Program::Web => "chat-web",
            Program::Tui => "chat-tui",
        }
    }

    /// Returns the name of the program's table in the configuration file. For a program other than `chat`, this is also
    /// the command of `chat` that runs it.
    fn table(self) -> &'static str {
        self.name().trim_start_matches("chat-")
    }

    fn layers(self) -> ConfigLayers {
        ConfigLayers {
            program: self,
            only_connection: false,
        }
    }

    /// Returns the program's clap definition, without the names of the options' environment variables.
    fn options(self) -> clap::Command {
        match self {
            Program::Chat => Chat::command(),
            Program::Node => NodeArgs::command(),
            Program::Web => Web::command(),
            Program::Tui => Tui::command(),
        }
    }
}

/// Returns a program's clap definition, in which each option names its environment variable.
fn clap_definition(program: Program) -> clap::Command {
    match program {
        Program::Chat => command_line::help::definition(),
        _ => program.layers().with_variables(program.options()),
    }
}

/// Runs a program with the arguments of this process, and returns its exit code.
pub fn run(program: Program) -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    if ssh_session::is_called(&arguments) {
        return ssh_session::run();
    }
    let starts_node = program != Program::Web
        && is_server(program, &arguments)
        && !arguments.iter().any(|word| word == "--check-config");
    let code = match trust_encrypted_networks().and_then(|()| run_program(program, arguments)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(stop) => {
            if starts_node {
                local_nodes::stopped_node::record_failure(&stop);
            }
            stop.report(program.name())
        }
    };
    chat_common::output::flush();
    code
}

fn run_program(program: Program, arguments: Vec<OsString>) -> Result<(), ExitError> {
    let layers = program.layers();
    if is_server(program, &arguments) {
        chat_common::output::never_block();
    }
    match program {
        Program::Chat => commands::run(spellings::parse(arguments)?),
        Program::Node => {
            let mut source = SettingsSource::default();
            let node: NodeArgs = layers.read_noting(&arguments, &mut source)?;
            let ready = node.ready.open_notifier()?;
            run_async(&node.common, "info", node::run(&node, &source, ready))
        }
        Program::Web => {
            let web: Web = layers.read(&arguments)?;
            let ready = web.ready.open_notifier()?;
            run_async(&web.common, "info", web::run(&web, ready))
        }
        Program::Tui => {
            let mut arguments = arguments;
            let message = tui::take_message_link(&mut arguments)?;
            let mut tui: Tui = layers.read(&arguments)?;
            if tui.check_config {
                return report_valid_config();
            }
            if tui.chats {
                return saved_chats::names::print();
            }
            saved_chats::names::check_spelling(&tui.at)?;
            // `--node` and positional addresses exclude each other, so only one of the lists has values.
            tui.person.node.append(&mut tui.at);
            trust_authority(&tui.person.ca);
            let ticket = tui::ticket_of_link(&arguments)?;
            run_async(&tui.common, "off", tui::run(&tui, ticket, message))
        }
    }
}

fn is_server(program: Program, arguments: &[OsString]) -> bool {
    let command = with_default_command(arguments.to_vec()).into_iter().nth(1);
    match program {
        Program::Chat => command.is_some_and(|command| command == "up"),
        Program::Node | Program::Web => true,
        Program::Tui => false,
    }
}

/// If the user has given `--ca`, makes https connections trust only the certificate authorities in this file.
fn trust_authority(file: &Option<PathBuf>) {
    if let Some(file) = file {
        bridge_stream::trust_only(file);
    }
}

fn trust_encrypted_networks() -> Result<(), ExitError> {
    let list = std::env::var("CHAT_ENCRYPTED_NETWORK").unwrap_or_default();
    let networks = list
        .split([',', ' '])
        .filter(|network| !network.is_empty())
        .map(encrypted_network);
    let invalid = |why| process::exit_error::usage_error(format!("$CHAT_ENCRYPTED_NETWORK: {why}"));
    bridge_stream::trust_networks(networks.collect::<Result<_, _>>().map_err(invalid)?);
    Ok(())
}

/// Reports that `--check-config` found no error.
fn report_valid_config() -> Result<(), ExitError> {
    println!("the configuration is good");
    Ok(())
}

/// Runs the program for `chat tui`, `chat monitor`, `chat node` or `chat web`. `passed` contains the arguments after this command.
fn run_forwarded(program: Program, passed: Passed) -> Result<(), ExitError> {
    let name = OsString::from(program.name());
    let arguments = std::iter::once(name).chain(passed.arguments);
    run_program(program, arguments.collect())
}

/// Starts the diagnostic log and the async runtime, and runs the program. Does not wait for tasks that still run
/// afterwards, because each program awaits its important tasks itself.
fn run_async(
    common: &Common,
    log_default: &str,
    program: impl Future<Output = Result<(), ExitError>>,
) -> Result<(), ExitError> {
    logging::start_log(common.log.as_deref().unwrap_or(log_default));
    open_files::raise_limit();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build();
    let runtime = runtime.map_err(|error| failure(format!("cannot start: {error}")))?;
    // With the future's type hidden, the compiler makes one copy of the runtime's code for all programs.
    let program: Pin<Box<dyn Future<Output = _>>> = Box::pin(program);
    let result = runtime.block_on(program);
    runtime.shutdown_background();
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_link_to_chat_selects_the_program() {
        for (called, expected) in [
            ("chat", Program::Chat),
            ("/usr/bin/chat-node", Program::Node),
            ("chat-web", Program::Web),
            ("./chat-tui", Program::Tui),
            ("chat-1.2.3", Program::Chat),
            ("", Program::Chat),
        ] {
            let found = Program::from_command_name(Some(OsStr::new(called)));
            assert_eq!(found, expected, "{called}");
        }
        assert_eq!(Program::from_command_name(None), Program::Chat);
    }
}
