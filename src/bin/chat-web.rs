//! The `chat-web` program is the web server that connects browsers with the nodes of the chat.

use std::process::ExitCode;

use chat::Program;

fn main() -> ExitCode {
    chat::run(Program::Web)
}
