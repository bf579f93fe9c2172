//! The `chat-tui` program is the chat's client for the terminal.

use std::process::ExitCode;

use chat::Program;

fn main() -> ExitCode {
    chat::run(Program::Tui)
}
