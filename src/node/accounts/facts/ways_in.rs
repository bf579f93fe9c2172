//! The table of the ways into an account, and of what ends each. `docs/reference/ACCESS.md` shows it, and
//! `tests/it/access/table.rs` tries each cell.
//!
//! An occasion has its own change, such as a new password, whose meaning all versions share. What the table ends beyond
//! that, [`Accounts::endings`] ends by further changes that released nodes obey too.

use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::{Change, Rank, TicketId, TicketPurpose};
use chat_protocol::{Ts, Uid};

use super::accounts::{Accounts, AppAccount};
use super::tickets::Ticket;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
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
const fn row(way: Way) -> [Outcome; 8] {
    match way {
        //                         sign-out  password  reset  secure  ban     lapse   erase  secret
        Way::Devices =>           [Ends,     Ends,     Ends,  Ends,   Pauses, Pauses, Ends,  Ends],
        Way::Password =>          [Stays,    Ends,     Ends,  Ends,   Pauses, Pauses, Ends,  Stays],
        Way::Seed =>              [Stays,    Stays,    Stays, Stays,  Pauses, Pauses, Ends,  Ends],
        Way::LinkByPassword =>    [Stays,    Ends,     Ends,  Ends,   Pauses, Stays,  Ends,  Ends],
        Way::FirstLink =>         [Stays,    Stays,    Stays, Stays,  Pauses, Stays,  Ends,  Stays],
        Way::Codes =>             [Ends,     Ends,     Ends,  Ends,   Ends,   Pauses, Ends,  Ends],
        Way::OwnInvitations =>    [Ends,     Ends,     Ends,  Ends,   Ends,   Stays,  Ends,  Ends],
        Way::SharedInvitations => [Stays,    Stays,    Stays, Stays,  Ends,   Stays,  Ends,  Ends],
        Way::ReadingApps =>       [Stays,    Stays,    Stays, Ends,   Pauses, Pauses, Ends,  Ends],
        Way::PrivateWebhooks =>   [Stays,    Stays,    Stays, Ends,   Pauses, Stays,  Ends,  Ends],
        Way::OpenWebhooks =>      [Stays,    Stays,    Stays, Ends,   Stays,  Stays,  Stays, Ends],
    }
}

impl Occasion {
    fn outcome(self, way: Way) -> Outcome {
        row(way)[self as usize]
    }

    /// Returns whether the way ends, and needs a change of its own for that.
    fn needs_change(self, way: Way) -> bool {
        let is_implied = match self {
            Occasion::NewPassword | Occasion::Reset => matches!(way, Way::Devices | Way::Password),
            // Nothing lifts the removal of an erased person.
            Occasion::Erase => !matches!(
                way,
                Way::Codes | Way::OwnInvitations | Way::SharedInvitations
            ),
            // These are hashed with the secret.
            Occasion::NewSecret => !matches!(way, Way::Devices | Way::LinkByPassword),
            Occasion::SignOut | Occasion::Secure | Occasion::Ban | Occasion::Lapse => false,
        };
        self.outcome(way) == Ends && !is_implied
    }
}

impl Accounts {
    /// Returns whether the user's removal keeps this way of theirs from working.
    pub(super) fn is_stopped(&self, way: Way, uid: &Uid) -> bool {
        self.removal(uid).is_some_and(|it| it.outcome(way) != Stays)
    }

    /// Like [`Accounts::is_stopped`], but for good.
    pub(super) fn has_ended(&self, way: Way, uid: &Uid) -> bool {
        self.removal(uid).is_some_and(|it| it.outcome(way) == Ends)
    }

    fn removal(&self, uid: &Uid) -> Option<Occasion> {
        let account = self.get(uid).filter(|account| account.removed)?;
        Some(match account.has_lapsed {
            _ if self.erased.contains(uid) => Occasion::Erase,
            true => Occasion::Lapse,
            false => Occasion::Ban,
        })
    }

    /// Returns whether the occasion calls for a new password, which only the member can choose.
    pub(crate) fn needs_new_password(&self, occasion: Occasion, uid: &Uid) -> bool {
        occasion.needs_change(Way::Password) && self.has_chosen_password(uid)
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
        if occasion.needs_change(Way::Devices) {
            // No device has signed in at this very microsecond.
            let (uid, kept) = (uid.clone(), device.unwrap_or(now));
            changes.push(Change::OtherDevicesSignedOut { uid, kept });
        }
        let way_of = |by_password| {
            if by_password {
                Way::LinkByPassword
            } else {
                Way::FirstLink
            }
        };
        if self
            .sign_on_links(uid)
            .any(|link| occasion.needs_change(way_of(link.by_password)))
        {
            changes.extend(link_ending(uid));
        }
        // The secret takes the others with it, and this runs for every member.
        if occasion == Occasion::NewSecret {
            return changes;
        }
        // The occasion's own change ends those with which one gets into this very account, unless it is a removal.
        let is_removal = matches!(occasion, Occasion::Ban | Occasion::Erase);
        let tickets = self.unspent_tickets(now).filter(|(id, ticket)| {
            let way = self.way_of_ticket(id, ticket, uid);
            way.is_some_and(|way| occasion.needs_change(way))
                && (is_removal || ticket.user() != Some(uid))
        });
        changes.extend(tickets.map(|(id, _)| Change::TicketRevoked { id: id.clone() }));
        let apps = self.apps_made_by(uid);
        let apps = apps.filter(|(_, app)| occasion.needs_change(self.way_of_app(app)));
        changes.extend(apps.map(|(app, _)| app_ending(app)));
        changes
    }

    /// Returns what the ticket is to this user, if anything.
    pub(crate) fn way_of_ticket(&self, id: &TicketId, ticket: &Ticket, uid: &Uid) -> Option<Way> {
        let is_own = ticket.by.as_ref() == Some(uid);
        let could_see = || {
            let has_administered = self.get(uid).is_some_and(|account| {
                account.rank >= Rank::Administrator || account.rank_set_at > ticket.made.fact.ts
            });
            has_administered && self.team.has_invitation(id)
        };
        match ticket.purpose {
            TicketPurpose::Invite { .. } if is_own => Some(Way::OwnInvitations),
            TicketPurpose::Invite { .. } => {
                (ticket.was_used_by(uid) || could_see()).then_some(Way::SharedInvitations)
            }
            TicketPurpose::Device { .. } | TicketPurpose::Password { .. } => {
                (is_own || ticket.user() == Some(uid)).then_some(Way::Codes)
            }
        }
    }

    fn way_of_app(&self, app: &AppAccount) -> Way {
        match app.rooms.iter().any(|room| self.rooms.is_private(room)) {
            _ if app.read => Way::ReadingApps,
            true => Way::PrivateWebhooks,
            false => Way::OpenWebhooks,
        }
    }
}

/// Ends a member's links. Their last sign-on still runs out, or a leaver could stay by choosing a new password.
pub(crate) fn link_ending(uid: &Uid) -> [Change; 2] {
    [
        ExtensionChange::SignOnUnlinked { uid: uid.clone() }.into_change(),
        ExtensionChange::SignOnLimitKept { uid: uid.clone() }.into_change(),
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
        for (title, way) in [
            ("tokens of other devices", Way::Devices),
            ("file cookies", Way::Devices),
            ("SSH keys", Way::Devices),
            ("notification devices and addresses", Way::Devices),
            ("the old password", Way::Password),
            ("the authenticator app's seed", Way::Seed),
            (
                "single sign-on that was connected with the password",
                Way::LinkByPassword,
            ),
            ("single sign-on that created the account", Way::FirstLink),
            ("sign-in codes and reset links", Way::Codes),
            ("invitations that the person created", Way::OwnInvitations),
            (
                "shared invitations that the person knows",
                Way::SharedInvitations,
            ),
            ("apps that read", Way::ReadingApps),
            ("webhooks of private rooms", Way::PrivateWebhooks),
            ("webhooks of public rooms", Way::OpenWebhooks),
        ] {
            let cells = row(way).map(|outcome| match outcome {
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
