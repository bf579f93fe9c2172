//! A room that a member creates by joining it.

use super::small_team::SmallTeam;

const AUDIT: &str = r#"admin_list "list":"audit_log","filter":"created""#;

#[tokio::test]
async fn the_audit_log_names_only_the_first_member_who_joins_a_new_room() {
    let mut team = SmallTeam::start().await;
    team.ask("bob", r#"join "room":"plans""#).await;
    team.ask("cleo", r#"join "room":"plans""#).await;
    let log = team.ask("adam", AUDIT).await.to_string();
    assert!(log.contains("bob created the room plans"), "{log}");
    assert!(!log.contains("cleo created the room plans"), "{log}");
    team.stop().await;
}

#[tokio::test]
async fn only_a_room_from_the_administration_is_kept_without_use() {
    let mut team = SmallTeam::start().await;
    team.ask("adam", r#"join "room":"typo""#).await;
    let create = r#"admin_change "change":{"action":"create_room","room":"attic"}"#;
    team.ask("adam", create).await;
    let accounts = &team.node.shared.accounts;
    let kept = accounts.read(|accounts| accounts.team.created_rooms.clone());
    assert_eq!(
        Vec::from_iter(kept.iter().map(|room| room.as_str())),
        ["attic"]
    );
    team.stop().await;
}
