//! `chat group`.

use std::path::PathBuf;

use chat_protocol::accounts::UserRef;
use chat_protocol::admin::{Action, ListName};
use chat_protocol::request;
use clap::{Args, Subcommand};

use super::Filter;
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::{Context, read_list};
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, print_output};

const EXAMPLES: &str = "Examples:
  chat group list
  chat group set oncall ann bob
  chat group add oncall carol
  chat group drop oncall bob
  chat group delete oncall
  chat group rotate oncall ann bob carol --every 7d --from '2027-03-22 09:00' --zone Europe/Berlin
  chat group rotate oncall --then leads
  chat group rotate oncall --hours 'mon-fri 08:00-16:00' --otherwise nights
  chat group cover oncall carol --until 'tomorrow 18:00'
  chat group uncover oncall 1
  chat group shifts oncall
  chat group shifts --ics > shifts.ics
  chat group calendar";

/// List and change groups such as @oncall, and their on-call rotations
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the groups with their members
    #[command(alias = "ls")]
    List(Filter),
    /// Create a group, or replace all its members
    #[command(alias = "create")]
    Set {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Add people to a group
    Add {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Remove people from a group
    Drop {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Delete a group
    Delete {
        /// The group's name
        name: String,
    },
    /// Put people on call in turn, or stop that with `off`
    ///
    /// People and options that you leave out keep their values, and `off` removes an option.
    Rotate {
        /// The group's name
        name: String,
        /// Their user names, in the order of their shifts; or off
        #[arg(value_name = "PERSON")]
        people: Vec<String>,
        /// The length of a shift, in whole days [default: 7d]
        #[arg(long, value_name = "DURATION")]
        every: Option<String>,
        /// The start of the first person's shift, such as 'monday 09:00' or '2027-03-22 09:00' [default: now, or keep the present shift]
        #[arg(long, value_name = "TIME")]
        from: Option<String>,
        /// The time zone of the handovers, such as Europe/Berlin [default: this machine's]
        #[arg(long)]
        zone: Option<String>,
        /// Also page the next person after this time, and everybody after twice that; or off [default: 10m]
        #[arg(long, value_name = "DURATION")]
        escalate: Option<String>,
        /// Escalate to this group, by its own rules, and not along the list; or off
        #[arg(long, value_name = "GROUP")]
        then: Option<String>,
        /// Be on call only in these working hours, such as 'mon-fri 08:00-16:00'; or off
        #[arg(long)]
        hours: Option<String>,
        /// The group that is on call outside those hours
        #[arg(long, value_name = "GROUP")]
        otherwise: Option<String>,
    },
    /// Put somebody else on call for a while (an override)
    #[command(alias = "override")]
    Cover {
        /// The group's name
        name: String,
        /// The user name of the person who takes over
        person: String,
        /// The start [default: now]
        #[arg(long, value_name = "TIME")]
        from: Option<String>,
        /// The end, such as 'monday 09:00' or 3h; a date alone means its start, so that day is not covered [default: the next handover]
        #[arg(long, value_name = "TIME")]
        until: Option<String>,
        /// The time zone of times without an offset [default: the rotation's]
        #[arg(long)]
        zone: Option<String>,
    },
    /// Remove a cover
    Uncover {
        /// The group's name
        name: String,
        /// Its number in `chat group shifts`
        number: String,
    },
    /// Show who is on call, now and next
    #[command(alias = "schedule")]
    Shifts {
        /// The group's name [default: all that rotate]
        name: Option<String>,
        /// Begin at this time, in the rotation's time zone
        #[arg(long, value_name = "TIME")]
        at: Option<String>,
        /// Print your shifts of all rotations as an iCalendar file
        #[arg(long, conflicts_with_all = ["name", "at", "json"])]
        ics: bool,
        /// With --ics: print this person's shifts
        #[arg(long, value_name = "NAME", requires = "ics")]
        person: Option<String>,
        /// Ask as the app whose token is in this file (see `chat app create --read`) [default: $CHAT_TOKEN_FILE, if you are not signed in]
        #[arg(long, value_name = "FILE", conflicts_with = "ics")]
        token_file: Option<PathBuf>,
    },
    /// Print the secret URL by which a calendar program subscribes to your shifts
    Calendar {
        /// Create a new URL, and revoke the old one
        #[arg(long)]
        replace: bool,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let action = match arguments.verb.unwrap_or(Verb::List(Filter::default())) {
        Verb::List(filter) => return context.list(ListName::Groups, filter.with([])).await,
        Verb::Set { name, people } => Action::SetGroup {
            name,
            members: people,
        },
        Verb::Add { name, people } => Action::ChangeGroup {
            name,
            add: people,
            remove: Vec::new(),
        },
        Verb::Drop { name, people } => Action::ChangeGroup {
            name,
            add: Vec::new(),
            remove: people,
        },
        Verb::Delete { name } => Action::DeleteGroup { name },
        Verb::Rotate { name, people, .. } if people == ["off"] => Action::StopRotation { name },
        Verb::Rotate {
            name,
            people,
            every,
            from,
            zone,
            escalate,
            then,
            hours,
            otherwise,
        } => Action::RotateGroup {
            name,
            people,
            every: every.unwrap_or_default(),
            from: from.unwrap_or_default(),
            zone: zone.unwrap_or_default(),
            escalate: escalate.unwrap_or_default(),
            then: then.unwrap_or_default(),
            hours: hours.unwrap_or_default(),
            otherwise: otherwise.unwrap_or_default(),
        },
        Verb::Cover {
            name,
            person,
            from,
            until,
            zone,
        } => Action::Cover {
            name,
            person,
            from: from.unwrap_or_default(),
            until: until.unwrap_or_default(),
            zone: zone.unwrap_or_default(),
        },
        Verb::Uncover { name, number } => Action::Uncover { name, number },
        Verb::Calendar { replace } => Action::CalendarLink { replace },
        Verb::Shifts {
            ics: true, person, ..
        } => return print_calendar(context, person).await,
        Verb::Shifts {
            name,
            at,
            token_file,
            ..
        } => {
            let at = at.map(|time| time.replace(' ', "_"));
            let filter = Filter::default().with([("group", name), ("at", at)]);
            let Some(file) = token_file else {
                return context.list(ListName::Shifts, filter).await;
            };
            let mut app = context.app(&file).await?;
            let table = read_list(&mut app, ListName::Shifts, filter, usize::MAX).await?;
            return output::shifts(table.map_err(refused)?, context.options.json);
        }
    };
    context.change(action).await
}

async fn print_calendar(context: &Context, person: Option<String>) -> Result<(), ExitError> {
    let user = person.as_deref().map(UserRef::parse).transpose();
    let user = user.map_err(|refusal| failure(refusal.message))?;
    let mut node = context.connect().await?;
    let calendar = node
        .ask(request::Calendar { user })
        .await?
        .map_err(refused)?;
    // A server must not control the terminal, but the format requires its line ends.
    let is_harmless = |character: char| !character.is_control() || "\r\n".contains(character);
    print_output(
        &calendar
            .ics
            .replace(|character| !is_harmless(character), ""),
    )
    .map(drop)
}
