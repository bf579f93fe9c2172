//! The options about the team: `--team`, `--open` and `--password-min` of `chat-node` and `chat up`, `chat team`, and `chat owner` without a name.

use chat_protocol::requests::parse_team_name;
use clap::error::ErrorKind;
use clap::{ArgMatches, Args, Command, FromArgMatches, Subcommand};

use super::people::{PeopleCommand, Shell};

// It has no doc comment, which would replace the help of its commands.
#[derive(Debug, Default, Args)]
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

/// Show or set the team's name, the rooms in which new members land, and the invitation for the whole team
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct TeamCommandArgs {
    /// `name NAME`, `rooms ROOM…`, `invite`, `invite new` or `invite off` [default: show the settings]
    #[arg(value_name = "WORD")]
    pub words: Vec<String>,
    #[command(flatten)]
    pub shell: Shell,
}

const EXAMPLES: &str = "Examples:
  chat team name Acme Labs      rename the team; `-` removes the name
  chat team rooms general ops   new members land in these rooms; `-` for none
  chat team invite              show the link for everybody, or create it
  chat team invite new          replace that link; `invite off` revokes it";

/// `chat owner`, with or without the name that the released command needs.
#[derive(Debug)]
pub(crate) enum AnyOwner {
    Person(Box<PeopleCommand>),
    Link(Shell),
}

fn team_name(text: &str) -> Result<String, String> {
    match parse_team_name(text) {
        Ok(name) if name.is_empty() => Err("a team needs a name, such as Acme".to_owned()),
        parsed => parsed.map_err(|refusal| refusal.message),
    }
}

/// Lets the released command `owner` go without a name.
pub(super) fn with_optional_name(owner: Command) -> Command {
    owner
        .mut_arg("name", |name| name.required(false))
        .mut_arg("off", |off| off.requires("name"))
        .after_help("Without NAME, it prints a link whose first user becomes the owner of a chat that has none.")
}

/// It only reads the command, which the released commands define.
impl Subcommand for AnyOwner {
    fn augment_subcommands(chat: Command) -> Command {
        chat
    }

    fn augment_subcommands_for_update(chat: Command) -> Command {
        chat
    }

    fn has_subcommand(name: &str) -> bool {
        name == "owner"
    }
}

impl FromArgMatches for AnyOwner {
    fn from_arg_matches(chat: &ArgMatches) -> Result<AnyOwner, clap::Error> {
        let options = chat.subcommand_matches("owner");
        let options = options.ok_or_else(|| clap::Error::new(ErrorKind::MissingSubcommand))?;
        Ok(if options.contains_id("name") {
            AnyOwner::Person(Box::new(PeopleCommand::from_arg_matches(chat)?))
        } else {
            AnyOwner::Link(Shell::from_arg_matches(options)?)
        })
    }

    fn update_from_arg_matches(&mut self, chat: &ArgMatches) -> Result<(), clap::Error> {
        *self = AnyOwner::from_arg_matches(chat)?;
        Ok(())
    }
}
