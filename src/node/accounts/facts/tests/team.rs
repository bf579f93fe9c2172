//! Tests the start with `--team`, and the owner's link.

use super::*;

fn start(name: &str) -> Vec<Change> {
    let name = name.to_owned();
    let mut changes = closed(&[]);
    changes.push(Change::TeamStarted { name });
    changes
}

#[test]
fn a_start_on_a_node_that_has_lost_its_data_undoes_nothing() {
    let mut cluster = Cluster::new(2);
    cluster.own(0, "owner", account("owner"));
    cluster.at_machine(0, rank("owner", Rank::Owner));
    cluster.own(0, "bob", account("bob"));
    cluster.at_machine(1, start("Acme"));
    cluster.at_machine(1, invitation("link-owner"));
    assert!(is_valid(cluster.accounts(1), "link-owner"));
    cluster.sync_all();
    for node in 0..2 {
        let accounts = cluster.accounts(node);
        assert_eq!(accounts.access(), Access::Open);
        assert_eq!(accounts.rank(&uid("bob")), Rank::Member);
        assert!(accounts.has_owner() && !is_valid(accounts, "link-owner"));
    }
}

#[test]
fn the_links_of_nodes_that_start_at_once_work_until_there_is_an_owner_and_never_again() {
    let links = ["one-owner", "two-owner"];
    let mut cluster = Cluster::new(2);
    for (node, link) in links.into_iter().enumerate() {
        cluster.at_machine(node, start("Acme"));
        cluster.at_machine(node, invitation(link));
    }
    cluster.sync_all();
    assert!(links.iter().all(|link| is_valid(cluster.accounts(0), link)));
    cluster.at_machine(0, [account("maya"), rank("maya", Rank::Owner)].concat());
    cluster.at_machine(0, rank("maya", Rank::Member));
    cluster.sync_all();
    assert!(!links.iter().any(|link| is_valid(cluster.accounts(1), link)));
    assert_eq!(cluster.accounts(1).access(), Access::Closed);
}

#[test]
fn a_start_takes_no_password_from_the_members_of_a_chat_without_an_owner() {
    let mut cluster = Cluster::new(2);
    cluster.own(0, "bob", account("bob"));
    cluster.at_machine(1, start("Acme"));
    cluster.sync_all();
    assert_eq!(cluster.accounts(0).access(), Access::Closed);
    assert_eq!(cluster.accounts(0).rank(&uid("bob")), Rank::Member);
}

#[test]
fn a_team_with_its_own_owner_stays_invite_only_when_it_meets_an_older_open_chat() {
    let mut cluster = Cluster::new(2);
    cluster.at_machine(0, [account("olga"), rank("olga", Rank::Owner)].concat());
    cluster.at_machine(1, start("Acme"));
    cluster.at_machine(1, [account("maya"), rank("maya", Rank::Owner)].concat());
    cluster.sync_all();
    assert_eq!(cluster.accounts(0).access(), Access::Closed);
}

#[test]
fn an_empty_nodes_beginning_counts_only_if_the_first_owner_knew_of_it() {
    for is_known in [true, false] {
        let mut cluster = Cluster::new(2);
        cluster.at_machine(1, vec![Change::BeganLocally {}]);
        if is_known {
            cluster.sync_all();
        }
        cluster.own(0, "ann", account("ann"));
        cluster.at_machine(0, rank("ann", Rank::Owner));
        cluster.sync_all();
        assert_eq!(
            cluster.accounts(1).team.began_locally_at.is_some(),
            is_known
        );
    }
}
