//! The options of `chat room`, `chat external` and `chat invite --external`.

use chat_protocol::accounts::UserRef;
use chat_protocol::times::parse_last_day;
use chat_protocol::{RoomRef, Ts};
use clap::error::ErrorKind;
use clap::{ArgMatches, Args, Command, FromArgMatches, Subcommand, ValueEnum};
use jiff::tz::TimeZone;

use super::people::Shell;
use crate::cli::settings::value_parsers::{room, user};

/// Rename or archive a room: `chat room rename desgin design`, `chat room archive launch`
#[derive(Debug, Args)]
pub(crate) struct RoomArgs {
    /// The action; `archived` lists the archived public rooms
    #[arg(value_enum)]
    pub action: RoomAction,
    /// The room; a private one in quotes, as '&leads'
    #[arg(value_parser = room)]
    pub room: Option<RoomRef>,
    /// For `rename`, its new name
    pub name: Option<String>,
    /// Archive the room although that stops webhooks
    #[arg(long)]
    pub yes: bool,
    #[command(flatten)]
    pub shell: Shell,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum RoomAction {
    Rename,
    Archive,
    Unarchive,
    Archived,
}

/// List the external members, who see only the rooms to which they were added, or change one
#[derive(Debug, Args)]
pub(crate) struct ExternalArgs {
    /// The person; a full member becomes external by --add or --until
    #[arg(value_parser = user)]
    pub name: Option<UserRef>,
    /// A room that they may see; repeatable
    #[arg(long, value_name = "ROOM", value_parser = room, requires = "name")]
    pub add: Vec<RoomRef>,
    /// A room that they may no longer see; repeatable
    #[arg(long, value_name = "ROOM", value_parser = room, requires = "name")]
    pub remove: Vec<RoomRef>,
    /// Their last day, which is included, such as 2027-03-31, or `never`
    #[arg(long, value_name = "DATE", value_parser = end_date, requires = "name")]
    pub until: Option<Ts>,
    /// Make them a full member
    #[arg(long, requires = "name", conflicts_with_all = ["add", "remove", "until"])]
    pub off: bool,
    #[command(flatten)]
    pub shell: Shell,
}

#[derive(Debug, Args)]
pub(crate) struct ExternalInvite {
    /// Invite an external member, who sees only these rooms and the people in them
    #[arg(long, requires = "rooms")]
    pub external: bool,
    /// The external member's last day, which is included, such as 2027-03-31
    #[arg(long, value_name = "DATE", value_parser = end_date, requires = "external")]
    pub until: Option<Ts>,
}

/// `chat invite`, whose rooms may be private ones for an external member.
#[derive(Debug)]
pub(crate) struct AnyInvite {
    pub rooms: Vec<RoomRef>,
    pub days: u32,
    pub uses: u32,
    pub terms: ExternalInvite,
    pub shell: Shell,
}

/// `never` is the time 0.
fn end_date(text: &str) -> Result<Ts, String> {
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let never = (text == "never").then_some(Ts(0));
    let date = never.or_else(|| parse_last_day(text, &TimeZone::system(), now));
    date.ok_or_else(|| "write the day as 2027-03-31, 30d or 1month".to_owned())
}

/// Adds the options for external members to the released command `invite`.
pub(super) fn with_external(invite: Command) -> Command {
    let about = invite.get_about().cloned().unwrap_or_default();
    let invite = invite.mut_arg("rooms", |rooms| rooms.value_parser(room));
    ExternalInvite::augment_args(invite).about(about)
}

/// It only reads the command, which the released commands define.
impl Subcommand for AnyInvite {
    fn augment_subcommands(chat: Command) -> Command {
        chat
    }

    fn augment_subcommands_for_update(chat: Command) -> Command {
        chat
    }

    fn has_subcommand(name: &str) -> bool {
        name == "invite"
    }
}

impl FromArgMatches for AnyInvite {
    fn from_arg_matches(chat: &ArgMatches) -> Result<AnyInvite, clap::Error> {
        let missing = || clap::Error::new(ErrorKind::MissingSubcommand);
        let options = chat.subcommand_matches("invite").ok_or_else(missing)?;
        let count = |name| options.get_one::<u32>(name).copied().ok_or_else(missing);
        Ok(AnyInvite {
            rooms: options
                .get_many("rooms")
                .into_iter()
                .flatten()
                .cloned()
                .collect(),
            days: count("days")?,
            uses: count("uses")?,
            terms: ExternalInvite::from_arg_matches(options)?,
            shell: Shell::from_arg_matches(options)?,
        })
    }

    fn update_from_arg_matches(&mut self, chat: &ArgMatches) -> Result<(), clap::Error> {
        *self = AnyInvite::from_arg_matches(chat)?;
        Ok(())
    }
}
