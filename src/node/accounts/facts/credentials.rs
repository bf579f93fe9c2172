//! The table of an account's credentials, and of what ends each. `docs/reference/ACCESS.md` shows it, and
//! `tests/it/sign_in/access/table.rs` tries each cell.
//!
//! An occasion has its own change, such as a new password, whose meaning is fixed because stored facts have it.
//! [`Accounts::endings`] returns further changes for all else that the table ends.

use chat_protocol::fact::{Change, Rank, TicketId, TicketPurpose};
use chat_protocol::{Ts, Uid};

use super::accounts::{Accounts, AppAccount};
use super::calendar_links::calendar_ending;
use super::tickets::Ticket;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CredentialKind {
    /// Each with its token, its file cookie, its SSH key and its notification targets.
    Devices,
    Password,
    /// The recovery codes of a second factor stay whenever the factor does.
    Seed,
    /// A link with a provider of single sign-on that the member's password has proved.
    LinkByPassword,
    /// The link by which the account came to be.
    FirstLink,
    /// Sign-in codes and reset links, by or for the person.
    Codes,
    OwnInvitations,
    /// Invitations for several people that the person has used, or could see.
    SharedInvitations,
    ReadingApps,
    PrivateWebhooks,
    OpenWebhooks,
    CalendarLink,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Occasion {
    /// Of all other devices.
    SignOut,
    NewPassword,
    /// A reset link was used.
    Reset,
    /// A new password, and then `end_access`.
    Secure,
    Ban,
    Lapse,
    Erase,
    /// The former secret is left out, and the operator has ended everybody's access.
    NewSecret,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Stays,
    /// Until the person is let in again.
    Pauses,
    Ends,
}

use Outcome::{Ends, Pauses, Stays};

/// The columns are in the order of [`Occasion`].
#[rustfmt::skip]
const fn row(kind: CredentialKind) -> [Outcome; 8] {
    match kind {
        //                                    sign-out  password  reset  secure  ban     lapse   erase  secret
        CredentialKind::Devices =>           [Ends,     Ends,     Ends,  Ends,   Pauses, Pauses, Ends,  Ends],
        CredentialKind::Password =>          [Stays,    Ends,     Ends,  Ends,   Pauses, Pauses, Ends,  Stays],
        CredentialKind::Seed =>              [Stays,    Stays,    Stays, Stays,  Pauses, Pauses, Ends,  Ends],
        CredentialKind::LinkByPassword =>    [Stays,    Ends,     Ends,  Ends,   Pauses, Stays,  Ends,  Ends],
        CredentialKind::FirstLink =>         [Stays,    Stays,    Stays, Stays,  Pauses, Stays,  Ends,  Stays],
        CredentialKind::Codes =>             [Ends,     Ends,     Ends,  Ends,   Ends,   Pauses, Ends,  Ends],
        CredentialKind::OwnInvitations =>    [Ends,     Ends,     Ends,  Ends,   Ends,   Stays,  Ends,  Ends],
        CredentialKind::SharedInvitations => [Stays,    Stays,    Stays, Stays,  Ends,   Stays,  Ends,  Ends],
        CredentialKind::ReadingApps =>       [Stays,    Stays,    Stays, Ends,   Pauses, Pauses, Ends,  Ends],
        CredentialKind::PrivateWebhooks =>   [Stays,    Stays,    Stays, Ends,   Pauses, Stays,  Ends,  Ends],
        CredentialKind::OpenWebhooks =>      [Stays,    Stays,    Stays, Ends,   Stays,  Stays,  Stays, Ends],
        CredentialKind::CalendarLink =>      [Stays,    Stays,    Stays, Ends,   Ends,   Pauses, Ends,  Ends],
    }
}

impl Occasion {
    fn outcome(self, kind: CredentialKind) -> Outcome {
        row(kind)[self as usize]
    }

    /// Returns whether a credential of this kind ends, and needs a change of its own for that.
    fn needs_change(self, kind: CredentialKind) -> bool {
        let is_implied = match self {
            Occasion::NewPassword | Occasion::Reset => {
                matches!(kind, CredentialKind::Devices | CredentialKind::Password)
            }
            // Nothing lifts the removal of an erased person.
            Occasion::Erase => !matches!(
                kind,
                CredentialKind::Codes
                    | CredentialKind::OwnInvitations
                    | CredentialKind::SharedInvitations
            ),
            // These are hashed with the secret.
            Occasion::NewSecret => !matches!(
                kind,
                CredentialKind::Devices | CredentialKind::LinkByPassword
            ),
            Occasion::Ban => kind == CredentialKind::CalendarLink,
            Occasion::SignOut | Occasion::Secure | Occasion::Lapse => false,
        };
        self.outcome(kind) == Ends && !is_implied
    }
}

impl Accounts {
    /// Returns whether the user's removal keeps their credentials of this kind from working.
    pub(super) fn is_stopped(&self, kind: CredentialKind, uid: &Uid) -> bool {
        self.removal(uid)
            .is_some_and(|occasion| occasion.outcome(kind) != Stays)
    }

    /// Like [`Accounts::is_stopped`], but for good.
    pub(super) fn has_ended(&self, kind: CredentialKind, uid: &Uid) -> bool {
        self.removal(uid)
            .is_some_and(|occasion| occasion.outcome(kind) == Ends)
    }

    fn removal(&self, uid: &Uid) -> Option<Occasion> {
        let account = self.get(uid).filter(|account| account.removed)?;
        Some(if self.erased.contains(uid) {
            Occasion::Erase
        } else if account.has_lapsed {
            Occasion::Lapse
        } else {
            Occasion::Ban
        })
    }

    /// Returns whether the occasion calls for a new password, which only the member can choose.
    pub(crate) fn needs_new_password(&self, occasion: Occasion, uid: &Uid) -> bool {
        occasion.needs_change(CredentialKind::Password) && self.has_chosen_password(uid)
    }

    /// Returns the changes that go with the occasion's own. `device` is the one that stays signed in.
    pub(crate) fn endings(
        &self,
        occasion: Occasion,
        uid: &Uid,
        device: Option<Ts>,
        now: Ts,
    ) -> Vec<Change> {
        let mut changes = Vec::new();
        if occasion.needs_change(CredentialKind::Devices) {
            // No device has signed in at this very microsecond.
            let uid = uid.clone();
            let kept = device.unwrap_or(now);
            changes.push(Change::OtherDevicesSignedOut { uid, kept });
        }
        let kind_of = |by_password| {
            if by_password {
                CredentialKind::LinkByPassword
            } else {
                CredentialKind::FirstLink
            }
        };
        if self
            .sign_on_links(uid)
            .any(|link| occasion.needs_change(kind_of(link.by_password)))
        {
            changes.extend(link_ending(uid));
        }
        if occasion.needs_change(CredentialKind::CalendarLink) && self.calendar_links.contains(uid)
        {
            changes.push(calendar_ending(uid));
        }
        // The secret takes the others with it, and this runs for every member.
        if occasion == Occasion::NewSecret {
            return changes;
        }
        // The occasion's own change ends those with which one gets into this very account, unless it is a removal.
        let is_removal = matches!(occasion, Occasion::Ban | Occasion::Erase);
        let tickets = self.unspent_tickets(now).filter(|(id, ticket)| {
            let kind = self.credential_kind_of_ticket(id, ticket, uid);
            kind.is_some_and(|kind| occasion.needs_change(kind))
                && (is_removal || ticket.user() != Some(uid))
        });
        changes.extend(tickets.map(|(id, _)| Change::TicketRevoked { id: id.clone() }));
        let apps = self.apps_made_by(uid);
        let apps = apps.filter(|(_, app)| occasion.needs_change(self.credential_kind_of_app(app)));
        changes.extend(apps.map(|(app, _)| app_ending(app)));
        changes
    }

    /// Returns which kind of credential the ticket is for this user, if any.
    pub(crate) fn credential_kind_of_ticket(
        &self,
        id: &TicketId,
        ticket: &Ticket,
        uid: &Uid,
    ) -> Option<CredentialKind> {
        let is_own = ticket.by.as_ref() == Some(uid);
        let could_see = || {
            let has_administered = self.get(uid).is_some_and(|account| {
                account.rank >= Rank::Administrator || account.rank_set_at > ticket.made.fact.ts
            });
            has_administered && self.team.has_invitation(id)
        };
        match ticket.purpose {
            TicketPurpose::Invite { .. } if is_own => Some(CredentialKind::OwnInvitations),
            TicketPurpose::Invite { .. } => (ticket.was_used_by(uid) || could_see())
                .then_some(CredentialKind::SharedInvitations),
            TicketPurpose::Device { .. } | TicketPurpose::Password { .. } => {
                (is_own || ticket.user() == Some(uid)).then_some(CredentialKind::Codes)
            }
        }
    }

    fn credential_kind_of_app(&self, app: &AppAccount) -> CredentialKind {
        if app.read {
            CredentialKind::ReadingApps
        } else if app.rooms.iter().any(|room| self.rooms.is_private(room)) {
            CredentialKind::PrivateWebhooks
        } else {
            CredentialKind::OpenWebhooks
        }
    }
}

/// Ends a member's links. Their last sign-on still runs out, or a leaver could stay by choosing a new password.
pub(crate) fn link_ending(uid: &Uid) -> [Change; 2] {
    [
        Change::SignOnUnlinked { uid: uid.clone() },
        Change::SignOnLimitKept { uid: uid.clone() },
    ]
}

pub(crate) fn app_ending(app: &Uid) -> Change {
    Change::App {
        uid: app.clone(),
        token: None,
        rooms: Vec::new(),
        read: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_shows_this_table() {
        let manual = include_str!("../../../../docs/reference/ACCESS.md");
        for (title, kind) in [
            ("tokens of other devices", CredentialKind::Devices),
            ("file cookies", CredentialKind::Devices),
            ("SSH keys", CredentialKind::Devices),
            (
                "notification devices and addresses",
                CredentialKind::Devices,
            ),
            ("the old password", CredentialKind::Password),
            ("the authenticator app's seed", CredentialKind::Seed),
            (
                "single sign-on that was connected with the password",
                CredentialKind::LinkByPassword,
            ),
            (
                "single sign-on that created the account",
                CredentialKind::FirstLink,
            ),
            ("sign-in codes and reset links", CredentialKind::Codes),
            (
                "invitations that the person created",
                CredentialKind::OwnInvitations,
            ),
            (
                "shared invitations that the person knows",
                CredentialKind::SharedInvitations,
            ),
            ("apps that read", CredentialKind::ReadingApps),
            ("webhooks of private rooms", CredentialKind::PrivateWebhooks),
            ("webhooks of public rooms", CredentialKind::OpenWebhooks),
            ("the calendar link", CredentialKind::CalendarLink),
        ] {
            let cells = row(kind).map(|outcome| match outcome {
                Stays => "stays",
                Pauses => "paused",
                Ends => "revoked",
            });
            let line = format!("| {title} | {} |\n", cells.join(" | "));
            assert!(
                manual.contains(&line),
                "docs/reference/ACCESS.md lacks {line}"
            );
        }
    }
}
