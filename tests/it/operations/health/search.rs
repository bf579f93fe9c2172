//! A node whose search index cannot be written.

use super::{node, person, wait_for_alarms};
use crate::support::programs::Workspace;

#[tokio::test]
async fn a_search_that_fails_for_minutes_raises_an_alarm_which_ends_by_itself() {
    let space = Workspace::new();
    node(&space, "n1", &[]).stop();
    let index = space.path("n1/search.sqlite3");
    let _ = std::fs::remove_file(&index);
    std::fs::create_dir(&index).unwrap();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_alarms(&mut olga, &["search_fails"]).await;
    std::fs::remove_dir(&index).unwrap();
    wait_for_alarms(&mut olga, &[]).await;
}
