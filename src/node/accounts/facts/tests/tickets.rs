//! Tests what ends an invitation or a reset link, and when one counts as used too often.

use chat_protocol::fact::ExternalTerms;

use super::private_rooms::{role, room, with_room};
use super::*;

pub(super) fn redeeming(id: &str, name: &str) -> Vec<Change> {
    let used = Change::TicketUsed {
        id: TicketId(id.to_owned()),
        uid: uid(name),
    };
    [account(name), vec![used]].concat()
}

pub(super) fn revoking(id: &str) -> Vec<Change> {
    let id = TicketId(id.to_owned());
    vec![Change::TicketRevoked { id }]
}

#[test]
fn a_reset_link_ends_for_good_when_its_creator_no_longer_outranks_the_user() {
    for (user, change, undoing) in [
        (
            "bob",
            rank("bob", Rank::Administrator),
            rank("bob", Rank::Member),
        ),
        (
            "guest",
            rank("anna", Rank::Member),
            rank("anna", Rank::Administrator),
        ),
    ] {
        let mut cluster = Cluster::with_people(1);
        cluster.by(
            0,
            "anna",
            ticket("reset", TicketPurpose::Password { uid: uid(user) }),
        );
        assert!(is_valid(cluster.accounts(0), "reset"));
        cluster.by(0, "owner", change);
        assert!(!is_valid(cluster.accounts(0), "reset"), "{user}");
        assert_eq!(cluster.store_outcomes(), [StricterCause::DeadTicket]);
        cluster.by(0, "owner", undoing);
        assert!(!is_valid(cluster.accounts(0), "reset"), "{user}");
    }
}

#[test]
fn a_link_that_was_used_on_both_sides_of_a_cut_is_reported_until_somebody_acts() {
    let invite = TicketPurpose::Invite { rooms: Vec::new() };
    let reset = TicketPurpose::Password { uid: uid("bob") };
    for (purpose, users, remedy) in [
        (&invite, ["kim", "lee"], removed("lee", true)),
        (&invite, ["kim", "lee"], revoking("once")),
        (&reset, ["bob", "bob"], removed("bob", true)),
        (&reset, ["bob", "bob"], password("new", None)),
    ] {
        let mut cluster = Cluster::with_people(2);
        let once = Change::Ticket {
            id: TicketId("once".to_owned()),
            purpose: purpose.clone(),
            expires: Ts(i64::MAX),
            uses: 1,
        };
        cluster.by(0, "anna", vec![once]);
        cluster.sync_all();
        for (node, user) in users.into_iter().enumerate() {
            cluster.own(node, user, redeeming("once", user));
        }
        let overused = |cluster: &Cluster| cluster.accounts(0).overused_tickets().count();
        assert_eq!(overused(&cluster), 0);
        cluster.sync_all();
        assert_eq!(overused(&cluster), 1);
        cluster.at_machine(0, remedy.clone());
        assert_eq!(overused(&cluster), 0, "{remedy:?}");
    }
}

#[test]
fn an_external_invitation_pauses_while_its_creator_does_not_moderate_the_room() {
    let mut cluster = with_room(1);
    cluster.by(0, "owner", closed(&[]));
    let terms = ExternalTerms {
        rooms: vec![room("r")],
        private: vec![room("r")],
        until: None,
    };
    let terms = vec![Change::ExternalInvitation(terms)];
    cluster.by(0, "anna", [invitation("hers"), terms].concat());
    let valid_and_paused = |cluster: &Cluster| {
        let accounts = cluster.accounts(0);
        (
            is_valid(accounts, "hers"),
            accounts.paused_invitations(Ts(0)).count(),
        )
    };
    cluster.own(0, "anna", role("r", "bob", RoomRole::Manager, "leads"));
    cluster.own(0, "anna", role("r", "anna", RoomRole::Member, "leads"));
    assert_eq!(valid_and_paused(&cluster), (false, 1));
    cluster.own(0, "bob", role("r", "anna", RoomRole::Manager, "leads"));
    assert_eq!(valid_and_paused(&cluster), (true, 0));
    cluster.by(0, "owner", stricter_outcomes::opened());
    assert_eq!(valid_and_paused(&cluster), (false, 0));
}
