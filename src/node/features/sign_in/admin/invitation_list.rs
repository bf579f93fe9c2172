//! The list of invitations, with the reset links and sign-in codes that the person may revoke.

use chat_protocol::Refusal;
use chat_protocol::admin::FieldKind::{Date, OneOf, Rooms, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::fact::{TicketId, TicketPurpose};

use crate::accounts::facts::Ticket;
use crate::features::rooms;
use crate::features::sign_in::tickets::{INVITATION_DAYS, listed_tickets, revocable_ticket};
use crate::handler::admin::{Admin, PRIVATE_ROOMS_NOTE, Query, invalid, some_names};
use crate::handler::short_id;

const COLUMNS: &[(&str, &str)] = &[
    ("id", "ID"),
    ("kind", "Kind"),
    ("rooms", "Rooms"),
    ("uses_left", "Uses left"),
    ("creator", "Creator"),
    ("expires", "Link expires"),
    ("until", "Access ends"),
];

pub(crate) fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        OneOf
            .field("kind", "Kind")
            .choices(["member", "external", "team", "owner", "reset", "sign-in"]),
    ];
    table.actions = forms();
    table.actions.push(Form::new(
        "Team link",
        &Action::InviteTeam { replace: false },
    ));
    table.notes.push(PRIVATE_ROOMS_NOTE.to_owned());
    table
        .notes
        .push("To find the invitation that you sent to somebody, search for its link.".to_owned());
    for word in &mut query.words {
        if let Some((id, _)) = revocable_ticket(admin.shared, admin.actor, word) {
            *word = short_id(&id).to_owned();
        }
    }
    let newest_first = listed_tickets(admin.shared, admin.actor)
        .into_iter()
        .map(|listed| {
            (
                format!(
                    "{:020} {}",
                    i64::MAX.abs_diff(listed.1.created_at().0),
                    short_id(&listed.0)
                ),
                listed,
            )
        });
    query.fill(&mut table, newest_first.collect(), |(id, ticket)| {
        row(admin, id, ticket)
    })?;
    Ok(table)
}

pub(crate) fn forms() -> Vec<Form> {
    let days = || INVITATION_DAYS.to_string();
    let uses = || "1".to_owned();
    let member = Form::new(
        "Invite a member",
        &Action::Invite {
            rooms: Vec::new(),
            days: days(),
            uses: uses(),
        },
    )
    .with(
        Rooms
            .field("rooms", "Rooms to join")
            .hint("Optional. A member can read all public rooms"),
    );
    let external = Form::new(
        "Invite an external member",
        &Action::InviteExternal {
            rooms: Vec::new(),
            until: String::new(),
            days: days(),
            uses: uses(),
        },
    )
    .with(
        Rooms
            .field("rooms", "Rooms")
            .hint("An external member, such as a contractor, sees only these"),
    )
    .with(Date.field("until", "Last day").hint("Optional"));
    Vec::from([member, external].map(|form| {
        form.with(Text.field("uses", "Number of people"))
            .with(Text.field("days", "Days until the link expires"))
    }))
}

fn is_team_link(admin: &Admin<'_>, id: &TicketId) -> bool {
    admin
        .shared
        .accounts
        .read(|accounts| accounts.team.has_invitation(id))
}

fn kind_and_rooms(admin: &Admin<'_>, id: &TicketId, ticket: &Ticket) -> (String, Vec<String>) {
    let shared = admin.shared;
    let now = admin.shared.now();
    let (kind, rooms) = match (&ticket.purpose, ticket.external_terms()) {
        (TicketPurpose::Device { uid }, _) => (
            format!("sign-in code of {}", shared.named_user(uid).name),
            Vec::new(),
        ),
        (TicketPurpose::Password { uid }, _) => (
            format!("password reset of {}", shared.named_user(uid).name),
            Vec::new(),
        ),
        (_, Some(terms))
            if shared
                .accounts
                .read(|accounts| accounts.ticket(id, now).is_none()) =>
        {
            ("external, paused".to_owned(), terms.rooms)
        }
        (_, Some(terms)) => ("external".to_owned(), terms.rooms),
        _ if id.is_of_owner_link() => ("owner".to_owned(), Vec::new()),
        _ if is_team_link(admin, id) => ("team link".to_owned(), rooms::landing_rooms(shared)),
        (TicketPurpose::Invite { rooms }, None) => ("member".to_owned(), rooms.clone()),
    };
    (kind, admin.room_labels(&rooms))
}

/// Returns a text such as `3fa2c91b (external; design; created by ann)`.
pub(super) fn describe_invitation(admin: &Admin<'_>, id: &str) -> Result<String, Refusal> {
    let (id, ticket) = find(admin, id)?;
    let (kind, rooms) = kind_and_rooms(admin, &id, &ticket);
    let rooms = if rooms.is_empty() {
        String::new()
    } else {
        format!("; {}", rooms.join(", "))
    };
    Ok(format!(
        "{} ({kind}{rooms}; created by {})",
        short_id(&id),
        admin.creator(ticket.by.as_ref())
    ))
}

fn find(admin: &Admin<'_>, id: &str) -> Result<(TicketId, Ticket), Refusal> {
    revocable_ticket(admin.shared, admin.actor, id).ok_or_else(|| invalid("there is no such invitation. It may be used up, expired or revoked; the list of invitations has the whole IDs of the valid ones"))
}

fn row(admin: &Admin<'_>, id: &TicketId, ticket: &Ticket) -> Row {
    let (kind, rooms) = kind_and_rooms(admin, id, ticket);
    let creator = admin.creator(ticket.by.as_ref());
    Row {
        id: Some(short_id(id).to_owned()),
        cells: vec![
            Cell::text(short_id(id)),
            Cell::Text(kind),
            Cell::Names(rooms),
            Cell::Count(ticket.uses_left.into()),
            Cell::Text(creator),
            Cell::time(ticket.expires),
            Cell::time(ticket.external_terms().and_then(|terms| terms.until)),
        ],
    }
}

pub(crate) fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let (id, ticket) = find(admin, id)?;
    let mut item = Table::new(COLUMNS).details(
        format!("Invitation {}", short_id(&id)),
        row(admin, &id, &ticket),
    );
    item.add("created", "Created", Cell::time(ticket.created_at()));

    item.add(
        "used_by",
        "Used by",
        some_names(
            ticket
                .uses()
                .iter()
                .map(|(uid, _)| admin.shared.named_user(uid).name)
                .collect(),
        ),
    );
    if is_team_link(admin, &id) {
        item.actions = vec![
            Form::new("Show link", &Action::InviteTeam { replace: false }),
            Form::new("Replace link", &Action::InviteTeam { replace: true }),
        ];
    }
    item.actions.push(Form::new(
        "Revoke",
        &Action::RevokeInvitation {
            id: short_id(&id).to_owned(),
        },
    ));
    Ok(item)
}
