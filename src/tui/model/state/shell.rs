//! The user's shell: how its commands reach this chat, and the wish to return to it.

#[derive(Clone, Debug, Default)]
pub(crate) struct Shell {
    /// The command that runs the program `chat`, such as `target/debug/chat`. `None` over SSH.
    pub chat_command: Option<String>,
    /// The address of the connected node or bridge.
    pub address: String,
    /// Whether anybody can join without an invitation.
    pub is_chat_open: bool,
    /// Whether the runtime has yet to suspend the program.
    pub wants_suspend: bool,
}
