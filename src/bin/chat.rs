//! The `chat` program: `chat up` starts a complete chat on this machine, and scripts use commands such as `chat send`.
//! The executable also contains the other programs: for example, it runs a node if it is called through a symlink named
//! `chat-node`.

use std::process::ExitCode;

use chat::Program;

/// With musl's own allocator, a delivery to a browser costs more than twice as much.
#[cfg(target_env = "musl")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let called = std::env::args_os().next();
    chat::run(Program::from_command_name(called.as_deref()))
}
