//! `ways_in` and `end_access`: lists and revokes a member's credentials other than their devices.

use std::time::Duration;

use chat_protocol::fact::{Author, Change, TicketId, TicketPurpose};
use chat_protocol::requests::{EndedInvitations, WayIn};
use chat_protocol::{ErrorCode, Refusal, RoomKey, Uid, answer, request};

use crate::accounts::facts::{
    Accounts, CredentialKind, Occasion, Ticket, app_ending, calendar_ending, link_ending,
};
use crate::handler::pagination::{self, Page};
use crate::handler::{Actor, RequestContext, forbidden, short_id, wait_for_confirmations};
use crate::shared::{Shared, own_messages};

/// `end_access` follows a new password within this time.
const AFTER_PASSWORD: Duration = Duration::from_mins(10);

/// Maximum entries that the answer to `end_access` names.
const NAMED_MAX: usize = 100;

/// A credential, and the changes that end it.
struct Entry(WayIn, Vec<Change>);

impl Entry {
    fn new(kind: &str, id: &str, text: String, ending: Vec<Change>) -> Entry {
        let credential = WayIn {
            id: format!("{kind}:{id}"),
            kind: kind.to_owned(),
            text,
            until: None,
            can_end: !ending.is_empty(),
        };
        Entry(credential, ending)
    }
}

/// Answers `ways_in`.
pub(super) async fn page(
    context: &RequestContext,
    request::WaysIn { after }: request::WaysIn,
) -> Result<answer::WaysIn, Refusal> {
    let all = entries(context)?
        .into_iter()
        .map(|Entry(credential, _)| credential);
    let Page { items, next } = pagination::page(all.collect(), after, |credential| &credential.id);
    Ok(answer::WaysIn { ways: items, next })
}

/// Answers `end_access`.
pub(super) async fn end(
    context: &RequestContext,
    request::EndAccess { id }: request::EndAccess,
) -> Result<answer::AccessEnded, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let mut before = entries(context)?;
    let changes = match id {
        Some(id) => {
            let found = before
                .iter()
                .find(|Entry(credential, _)| credential.id == id && credential.can_end);
            let found = found.ok_or_else(|| {
                Refusal::new(
                    ErrorCode::BadFrame,
                    "you have no such session, key or token to revoke",
                )
            })?;
            found.1.clone()
        }
        None => all_endings(context)?,
    };
    shared
        .decide(Author::Self_ { uid: uid.clone() }, "", changes)
        .await?;
    let nodes = wait_for_confirmations(shared).await;
    let left = entries(context)?;
    before.retain(|Entry(credential, _)| {
        left.iter().all(|Entry(other, _)| other.id != credential.id)
    });
    Ok(answer::AccessEnded {
        more: before.len().saturating_sub(NAMED_MAX) as u32,
        ended: before
            .into_iter()
            .take(NAMED_MAX)
            .map(|Entry(credential, _)| credential.text)
            .collect(),
        nodes,
    })
}

/// Without a new password, a client that has saved the former one would come straight back.
fn all_endings(context: &RequestContext) -> Result<Vec<Change>, Refusal> {
    let uid = &context.user.uid;
    let device = context.user.sign_in().at;
    let now = context.shared.now();
    context.shared.accounts.read(|accounts| {
        if accounts.needs_new_password(Occasion::Secure, uid)
            && now.since(accounts.password_at(uid)) > AFTER_PASSWORD
        {
            return Err(forbidden(
                "choose a new password first, or whoever knows the current one can come back"
                    .to_owned(),
            ));
        }
        Ok(accounts.endings(Occasion::Secure, uid, Some(device), now))
    })
}

fn entries(context: &RequestContext) -> Result<Vec<Entry>, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let now = context.shared.now();
    Actor::of(context).require_password("list their sessions, keys and tokens")?;
    let (mut entries, apps) = shared.accounts.read(|accounts| {
        let mut entries = sign_in_entries(accounts, uid);
        let own = accounts
            .tickets(now)
            .filter(|(_, ticket)| ticket.by.as_ref() == Some(uid) || ticket.user() == Some(uid));
        entries.extend(own.map(|(id, ticket)| ticket_entry(accounts, id, ticket)));
        let apps = accounts.apps_made_by(uid);
        let apps = apps.map(|(id, app)| (id.clone(), accounts.name_of(id), app.clone()));
        (entries, Vec::from_iter(apps))
    });
    for (id, name, app) in apps {
        let rooms = app.rooms.into_iter().map(RoomKey::Room);
        let rooms = rooms.map(|room| {
            if shared.access().may_see(&room, uid) {
                context.room_label(&room)
            } else {
                "a room that you have left".to_owned()
            }
        });
        let rooms = Vec::from_iter(rooms).join(", ");
        let text = if app.read {
            format!("the app {name}, which reads and writes in {rooms}")
        } else {
            format!("the webhook {name}, which writes in {rooms}")
        };
        entries.push(Entry::new("app", id.as_str(), text, vec![app_ending(&id)]));
    }
    Ok(entries)
}

/// Returns the password, the second factor, the links with providers, the notification targets, and the calendar link.
fn sign_in_entries(accounts: &Accounts, uid: &Uid) -> Vec<Entry> {
    let mut entries = Vec::new();
    if accounts.has_chosen_password(uid) {
        let text =
            "your password: a client that has saved it can sign in again, until you change it";
        entries.push(Entry::new("password", "", text.to_owned(), Vec::new()));
    }
    if let Some(factor) = accounts.second_factor(uid) {
        let text = format!(
            "two-factor authentication; recovery codes left: {}",
            factor.recovery_codes_left()
        );
        entries.push(Entry::new("second_factor", "", text, Vec::new()));
    }
    for link in accounts.sign_on_links(uid) {
        let text = format!("single sign-on as {} at {}", link.subject, link.issuer);
        let ending = Vec::from_iter(link_ending(uid).into_iter().filter(|_| link.by_password));
        entries.push(Entry::new("sign_on", &link.issuer, text, ending));
    }
    for (id, target) in accounts.targets(uid) {
        let text = format!("notifications to {}", target.address.title());
        let ending = Change::target_removed(uid.clone(), id.clone());
        entries.push(Entry::new("target", id.as_str(), text, vec![ending]));
    }
    if accounts.calendar_secret(uid).is_some() {
        let text = "the calendar link, which shows your shifts".to_owned();
        entries.push(Entry::new("calendar", "", text, vec![calendar_ending(uid)]));
    }
    entries
}

fn ticket_entry(accounts: &Accounts, id: &TicketId, ticket: &Ticket) -> Entry {
    let (kind, text) = match &ticket.purpose {
        TicketPurpose::Invite { .. } if accounts.team.has_invitation(id) => {
            ("invitation", "the team's link".to_owned())
        }
        TicketPurpose::Invite { .. } => (
            "invitation",
            format!("an invitation; uses left: {}", ticket.uses_left),
        ),
        TicketPurpose::Device { .. } => ("code", "a sign-in code".to_owned()),
        TicketPurpose::Password { uid } => (
            "code",
            format!("a reset link for {}", accounts.name_of(uid)),
        ),
    };
    let ending = vec![Change::TicketRevoked { id: id.clone() }];
    let mut entry = Entry::new(kind, short_id(id), text, ending);
    entry.0.until = Some(ticket.expires);
    entry
}

/// Returns the changes that go with a ban or an erasure, and the invitations that they end.
pub(crate) fn removal_endings(
    shared: &Shared,
    occasion: Occasion,
    uid: &Uid,
) -> (Vec<Change>, EndedInvitations) {
    let now = shared.now();
    shared.accounts.read(|accounts| {
        let mut ended = EndedInvitations::default();
        for (id, ticket) in accounts.tickets(now) {
            match accounts.credential_kind_of_ticket(id, ticket, uid) {
                None | Some(CredentialKind::Codes) => {}
                Some(_) if accounts.team.has_invitation(id) => ended.team_link = true,
                Some(_) => ended.others += 1,
            }
        }
        (accounts.endings(occasion, uid, None, now), ended)
    })
}

/// Tells a member if their own act has ended the team's link, because the answer to it cannot.
pub(super) async fn tell_of_team_link(shared: &Shared, uid: &Uid, changes: &[Change]) {
    let ended = changes.iter().find_map(|change| match change {
        Change::TicketRevoked { id } => shared
            .accounts
            .read(|accounts| accounts.team.has_invitation(id))
            .then_some(id),
        _ => None,
    });
    let text = "The team link that you created was revoked, because you signed out devices or changed your password. \
                For a new one, type `/team invite`.";
    if let Some(id) = ended
        && let Err(error) = own_messages::tell_member(shared, uid, &id.0, text).await
    {
        tracing::warn!(%uid, %error, "cannot notify a member that the team link was revoked");
    }
}
