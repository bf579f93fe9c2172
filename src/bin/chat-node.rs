//! The `chat-node` program runs one or several nodes.

use std::process::ExitCode;

use chat::Program;

fn main() -> ExitCode {
    chat::run(Program::Node)
}
