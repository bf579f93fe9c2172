//! The options about the team, which `chat-node` and `chat up` share.

use chat_protocol::requests::parse_team_name;
use clap::Args;

#[derive(Debug, Args)]
pub(crate) struct TeamArgs {
    /// Create an invite-only chat for the team with this name, and print a link that makes its first user the owner
    #[arg(long, value_name = "NAME", value_parser = team_name, display_order = 0)]
    pub team: Option<String>,
    /// Let everybody in who can reach the chat, without an invitation or a password. Otherwise a chat that other machines can reach is invite-only. This does not reopen an invite-only chat
    #[arg(long, conflicts_with = "team", display_order = 0)]
    pub open: bool,
    /// Minimum length of a new password, from 6 to 64 [default: 10]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(6..=64))]
    pub password_min: Option<u8>,
}

fn team_name(text: &str) -> Result<String, String> {
    match parse_team_name(text) {
        Ok(name) if name.is_empty() => Err("a team needs a name, such as Acme".to_owned()),
        parsed => parsed.map_err(|refusal| refusal.message),
    }
}
