//! A chat that moves to a machine with another name.

use super::{back_up, say, shell, texts_in_ops};
use crate::support::programs::{Workspace, path_str};

#[tokio::test]
async fn the_only_node_of_a_chat_does_not_wait_for_its_earlier_names() {
    let space = Workspace::new();
    let mut node = space.node("alder", &[]);
    for (old, new) in [("alder", "birch"), ("birch", "cedar")] {
        say(&node, &format!("ann-{old}"), old).await;
        let file = back_up(&space, old, &format!("{old}.backup"));
        node.stop();
        shell(&space, new, &["restore", path_str(&file)]).assert_success();
        node = space.node(new, &[]);
        assert!(
            texts_in_ops(&node, &format!("bo-{new}"))
                .await
                .contains(&old.to_owned())
        );
        let later = space.path(&format!("{new}.later"));
        let saved = shell(&space, new, &["backup", path_str(&later)]);
        assert!(!saved.err.contains("incomplete"), "{saved:?}");
        let doctor = shell(&space, new, &["doctor"]);
        assert!(!doctor.out.contains(old), "{doctor:?}");
    }
}
