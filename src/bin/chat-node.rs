//! The `chat-node` program runs one or several nodes.

use std::process::ExitCode;

use chat::cli::{self, Program};

fn main() -> ExitCode {
    cli::run(Program::Node)
}
