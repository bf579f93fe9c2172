//! `chat import claim`: hands one imported person, or all of them, to their owners.

use std::io::IsTerminal;

use chat_protocol::ServerFrame;
use chat_protocol::accounts::{TicketInfo, UserRef};
use chat_protocol::admin::Cell;
use chat_protocol::control::{ControlAnswer, ImportedPersonInfo, answer, request};
use chat_protocol::limits::INVITATION_DAYS_MAX;
use chat_protocol::requests::Either;
use chat_protocol::text::clean;
use clap::Args;
use serde::Serialize;

use crate::cli::connection::context::Context;
use crate::cli::connection::control_client::ControlClient;
use crate::cli::output::private_output::keep_output_private;
use crate::cli::output::{self, local_time, print_lines};
use crate::cli::process::exit_error::{ExitError, failure, print_notice, print_output};
use crate::cli::settings::value_parsers::user;

const CLAIM_JOINED: &str = "Each member will get the private rooms and direct messages of the imported person with the same name.";
const CLAIM_LINKS: &str =
    "Whoever opens a person's link can read that person's private rooms and direct messages.";

/// One code is handed over at once. The links for a team wait for people who are on leave.
const CODE_DAYS: u32 = 1;
const LINK_DAYS: u32 = 14;

const COLUMNS: [&str; 7] = [
    "name",
    "full name",
    "e-mail",
    "link",
    "code",
    "valid until",
    "note",
];

/// List the imported people, or give them their accounts and messages
#[derive(Debug, Args)]
pub(crate) struct ClaimArgs {
    /// The person's name in the other chat
    #[arg(value_parser = user)]
    pub name: Option<UserRef>,
    /// Their account in this chat [default: print a link with which they set a password]
    #[arg(long, value_name = "USER", value_parser = user, requires = "name")]
    pub by: Option<UserRef>,
    /// Create a link for each active person whom nobody has claimed, and print them as a table (CSV)
    #[arg(long, conflicts_with = "name")]
    pub links: bool,
    /// Mail these links to the addresses in the export; the table has the links that were not mailed
    #[arg(long, conflicts_with = "name")]
    pub mail: bool,
    /// Hand each person to the member with the same name or full name; the list of people shows who that is
    #[arg(long, conflicts_with = "name")]
    pub joined: bool,
    /// How long the codes are valid [default: 1 for one person, 14 for all]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(INVITATION_DAYS_MAX)))]
    pub days: Option<u32>,
    /// Undo the claim of this person, or revoke their links
    #[arg(long, requires = "name", conflicts_with = "by")]
    pub undo: bool,
}

/// A row of the table of links.
#[derive(Serialize)]
struct Handover {
    #[serde(flatten)]
    person: ImportedPersonInfo,
    ticket: Option<TicketInfo>,
    is_mailed: bool,
    note: String,
}

pub(super) async fn run(context: &Context, args: &ClaimArgs) -> Result<(), ExitError> {
    let effect = match (&args.name, &args.by) {
        (Some(name), _) if args.undo => {
            format!("Whoever has claimed {name} will lose that person's messages and rooms.")
        }
        (Some(name), Some(by)) => format!(
            "{by} will get the messages of {name}, and can read their private rooms and direct messages."
        ),
        (None, _) if args.joined => CLAIM_JOINED.to_owned(),
        (None, _) if !args.links && !args.mail => return list_people(context).await,
        _ => CLAIM_LINKS.to_owned(),
    };
    // With `--joined`, the readers are chosen by names that they have picked themselves.
    context.confirm(&[effect], "Continue", args.joined).await?;
    let node = context.connect_as_operator().await?;
    hand_over(node, args, context.options.json).await
}

async fn list_people(context: &Context) -> Result<(), ExitError> {
    let answer::ImportedPeople { people } = context.control(request::ImportedPeople {}).await?;
    let columns = [
        ("name", "Name"),
        ("id", "ID"),
        ("full_name", "Full name"),
        ("email", "E-mail"),
        ("imported", "Imported"),
        ("status", "Status"),
    ];
    let rows = people.into_iter().map(|person| {
        let mut status = vec![
            person
                .claimed_by
                .map_or("unclaimed".to_owned(), |by| format!("claimed by {by}")),
        ];
        let flags = [
            (person.guest, "guest"),
            (person.inactive, "inactive"),
            (person.has_code, "has a link"),
            (person.is_name_taken, "name is taken"),
        ];
        status.extend(
            flags
                .into_iter()
                .filter(|flag| flag.0)
                .map(|flag| flag.1.to_owned()),
        );
        status.extend(
            person
                .namesake
                .map(|name| format!("may be the member {name}")),
        );
        [
            Cell::text(person.name.as_str()),
            Cell::Text(format!("={}", person.uid)),
            Cell::text(person.full_name.unwrap_or_default()),
            Cell::text(person.email.unwrap_or_default()),
            Cell::time(person.imported_at),
            Cell::Names(status),
        ]
    });
    output::table(&output::local_table(columns, rows), context.options.json)
}

async fn hand_over(mut node: ControlClient, args: &ClaimArgs, json: bool) -> Result<(), ExitError> {
    let prints_link = args.name.is_some() && args.by.is_none() && !args.undo;
    if prints_link || args.links || args.mail {
        keep_output_private();
    }
    let Some(name) = &args.name else {
        return hand_over_all(&mut node, args, json).await;
    };
    if args.undo {
        let person = name.to_string();
        let undone = node.control(request::UndoClaim { person }).await?;
        return print_answer(&[undone_line(&undone)], undone, json);
    }
    for warning in warnings(&mut node, name, args.by.as_ref()).await? {
        if json {
            print_notice("chat", &warning);
        } else {
            print_lines(&[format!("warning: {warning}")])?;
        }
    }
    let request = claim_request(name, args.by.as_ref(), args.days.unwrap_or(CODE_DAYS));
    let claimed = node.control(request).await?;
    let lines = match &claimed {
        Either::First(answer::Done {}) => vec!["done".to_owned()],
        Either::Second(answer::Ticket { ticket }) => {
            ServerFrame::Ticket(ticket.clone()).lines(local_time)
        }
    };
    print_answer(&lines, claimed, json)
}

fn print_answer(
    lines: &[String],
    answer: impl Into<ControlAnswer>,
    json: bool,
) -> Result<(), ExitError> {
    if json {
        print_json(&answer.into())
    } else {
        print_lines(lines)
    }
}

async fn warnings(
    node: &mut ControlClient,
    name: &UserRef,
    by: Option<&UserRef>,
) -> Result<Vec<String>, ExitError> {
    let is_named = |person: &ImportedPersonInfo| match name {
        UserRef::Name(name) => person.name.key() == name.key(),
        UserRef::Uid(uid) => person.uid == *uid,
    };
    let mut named = node
        .control(request::ImportedPeople {})
        .await?
        .people
        .into_iter()
        .filter(is_named);
    let (Some(person), None) = (
        named.next().filter(|person| person.claimed_by.is_none()),
        named.next(),
    ) else {
        return Ok(Vec::new());
    };
    let mut warnings = Vec::new();
    if let Some(by) = by.filter(|_| person.guest) {
        warnings.push(format!(
            "{name} was a guest, and {by} keeps their rights here; chat user external {by} --add ROOM limits them"
        ));
    } else if person.guest
        && let Some(why) = node.control(request::ClaimObstacles {}).await?.external
    {
        warnings.push(format!(
            "{name} was a guest, but this code makes a full member: {why}"
        ));
    }
    if by.is_none() {
        warnings.extend(joined_note(&person).or_else(|| name_note(&person)));
    }
    Ok(warnings)
}

async fn hand_over_all(
    node: &mut ControlClient,
    args: &ClaimArgs,
    json: bool,
) -> Result<(), ExitError> {
    let obstacles = node.control(request::ClaimObstacles {}).await?;
    if let Some(why) = obstacles.mail.as_ref().filter(|_| args.mail) {
        return Err(failure(why));
    }
    let mut expected = node.control(request::ImportedPeople {}).await?.people;
    if expected.is_empty() {
        return Err(failure(NOBODY));
    }
    expected.retain(|person| person.claimed_by.is_none() && !person.inactive);
    let mut rows = Vec::new();
    let mut has_failed = false;
    for person in &expected {
        let mut namesakes = expected
            .iter()
            .filter(|other| other.namesake == person.namesake);
        let owner = person
            .namesake
            .clone()
            .filter(|_| args.joined && namesakes.nth(1).is_none());
        let mut row = Handover {
            person: person.clone(),
            ticket: None,
            is_mailed: false,
            note: String::new(),
        };
        let uid = UserRef::Uid(person.uid.clone());
        if let Some(owner) = owner {
            node.control(claim_request(
                &uid,
                Some(&UserRef::Name(owner.clone())),
                CODE_DAYS,
            ))
            .await?;
            let rights = if person.guest {
                "; was a guest, and keeps their rights here"
            } else {
                ""
            };
            row.note = format!("handed to {owner}{rights}");
            row.person.claimed_by = Some(owner);
        } else if let Some(note) = joined_note(person) {
            row.note = note;
        } else if !args.links && !args.mail {
            continue;
        } else if let Some(why) = obstacles.external.as_ref().filter(|_| person.guest) {
            row.note = format!("no link, because this guest would be a full member: {why}");
        } else {
            has_failed |= !row.make_link(node, args).await?;
        }
        rows.push(row);
    }
    if json {
        print_json(&serde_json::json!({ "people": rows }))?;
    } else if args.links || args.mail {
        print_output(&table(&rows))?;
    } else if rows.is_empty() {
        print_lines(&["no member has the name of an unclaimed person".to_owned()])?;
    } else {
        print_lines(&Vec::from_iter(
            rows.iter()
                .map(|row| format!("{}: {}", row.person.name, row.note)),
        ))?;
    }
    if rows.iter().any(|row| {
        row.ticket
            .as_ref()
            .is_some_and(|ticket| ticket.url.is_none())
    }) {
        print_notice("chat", NO_ADDRESS);
    }
    if has_failed {
        Err(failure(
            "not all mails were sent; the table has the reasons, and those links",
        ))
    } else {
        Ok(())
    }
}

impl Handover {
    /// Returns false if the mail has failed.
    async fn make_link(
        &mut self,
        node: &mut ControlClient,
        args: &ClaimArgs,
    ) -> Result<bool, ExitError> {
        let uid = UserRef::Uid(self.person.uid.clone());
        let request = claim_request(&uid, None, args.days.unwrap_or(LINK_DAYS));
        let Either::Second(answer::Ticket { ticket }) = node.control(request).await? else {
            return Err(failure("the node has created no link"));
        };
        let mut notes = Vec::new();
        let mut has_failed = false;
        match self.person.email.clone().filter(|_| args.mail) {
            Some(to) => match node
                .control(request::MailClaim {
                    to,
                    ticket: ticket.clone(),
                })
                .await
            {
                Ok(_) => self.is_mailed = true,
                Err(ExitError::Failed(why)) => {
                    notes.push(format!("not mailed: {why}"));
                    has_failed = true;
                }
                Err(error) => return Err(error),
            },
            None if args.mail => notes.push("not mailed: the export has no address".to_owned()),
            None => {}
        }
        notes.extend(self.is_mailed.then(|| "mailed".to_owned()));
        notes.extend(
            self.person
                .guest
                .then(|| "becomes an external member".to_owned()),
        );
        notes.extend(name_note(&self.person));
        notes.extend(
            self.person
                .has_code
                .then(|| "an earlier link works too, until one is used".to_owned()),
        );
        // The operator has no use for a link that its owner has.
        self.ticket = (!self.is_mailed || args.links).then_some(ticket);
        self.note = notes.join(", ");
        Ok(!has_failed)
    }
}

fn joined_note(person: &ImportedPersonInfo) -> Option<String> {
    let name = &person.name;
    let member = person.namesake.as_ref()?;
    Some(format!(
        "{name} may have joined as {member}: then use chat import claim {name} --by {member}, because a code makes a second account"
    ))
}

fn name_note(person: &ImportedPersonInfo) -> Option<String> {
    let name = &person.name;
    person.is_name_taken.then(|| {
        format!("another member is called {name}, so the new account's name gets a number")
    })
}

/// Returns the rows as CSV. Excel needs the byte order mark to read UTF-8.
fn table(rows: &[Handover]) -> String {
    let mut text = COLUMNS.join(",") + "\n";
    for Handover {
        person,
        ticket,
        note,
        ..
    } in rows
    {
        let ticket = ticket.as_ref();
        let cells = [
            Some(person.name.to_string()),
            person.full_name.clone(),
            person.email.clone(),
            ticket.and_then(|ticket| ticket.url.clone()),
            ticket.and_then(|ticket| ticket.ticket.clone()),
            ticket.map(|ticket| local_time(ticket.expires)),
            Some(note.clone()),
        ];
        text += &(cells
            .map(|field| cell(&field.unwrap_or_default()))
            .join(",")
            + "\n");
    }
    if text.is_ascii() || std::io::stdout().is_terminal() {
        text
    } else {
        format!("\u{feff}{text}")
    }
}

/// Keeps a spreadsheet from reading the text as a formula. In some languages it also begins a cell after each semicolon.
fn cell(text: &str) -> String {
    let as_text = |part: &str| {
        let start = part.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
        let is_formula = start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
        format!("{}{part}", if is_formula { "'" } else { "" })
    };
    let text = Vec::from_iter(clean(text, false).split(';').map(as_text)).join(";");
    if text.contains([',', ';', '"']) {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text
    }
}

const NO_ADDRESS: &str = "the table has codes, but no links, because no bridge has a public address (--https or --public-url); \
     a link is ADDRESS-OF-THE-PAGE/#code=CODE";

const NOBODY: &str = "nobody was imported; see chat import --help";

fn undone_line(undone: &answer::ClaimUndone) -> String {
    match &undone.owner {
        None => "nobody had used the codes, which have ended".to_owned(),
        Some(owner) if undone.by_code => format!(
            "nobody can sign in as {owner} until a new claim; what was written under that name stays"
        ),
        Some(owner) => format!("{owner} has lost the person's messages, conversations and rooms"),
    }
}

fn claim_request(person: &UserRef, by: Option<&UserRef>, days: u32) -> request::Claim {
    request::Claim {
        person: person.to_string(),
        by: by.map(ToString::to_string),
        days: Some(days),
    }
}

fn print_json(value: &impl Serialize) -> Result<(), ExitError> {
    print_output(&(serde_json::to_string(value).map_err(failure)? + "\n")).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula_or_ends_its_row() {
        for (text, written) in [
            ("Noor Haddad", "Noor Haddad"),
            ("=1+1", "'=1+1"),
            (" @SUM(A1)", "'@SUM(A1)"),
            ("Doe, \"J\"", "\"Doe, \"\"J\"\"\""),
            ("a;-2", "\"a;'-2\""),
        ] {
            assert_eq!(cell(text).replace("' ", "'"), written);
        }
        assert!(!cell("a\r\n=b\t").contains(['\r', '\n', '\t']));
    }
}
