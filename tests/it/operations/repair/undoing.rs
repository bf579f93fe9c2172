//! The whole chat goes back to a backup.

use super::{back_up, say, shell, texts_in_ops};
use crate::support::programs::{RunningProgram, Workspace, path_str};

fn start_both(space: &Workspace) -> [RunningProgram; 2] {
    let n1 = space.node("n1", &[]);
    let n2 = space.node("n2", &["--join", &n1.peer_address()]);
    let wait = ["status", "--wait", "--node", &n2.address()];
    space.run("chat", &wait).assert_success();
    [n1, n2]
}

#[tokio::test]
async fn a_restore_on_all_stopped_nodes_undoes_an_erasure_and_says_that_it_takes_all() {
    let space = Workspace::new();
    let nodes = start_both(&space);
    say(&nodes[0], "ann", "the runbook").await;
    let file = back_up(&space, "n1", "backup");
    shell(&space, "n1", &["user", "erase", "ann", "--yes"]).assert_success();
    for node in nodes {
        node.stop();
    }
    for name in ["n1", "n2"] {
        let restored = shell(&space, name, &["restore", "--replace", path_str(&file)]);
        assert!(restored.err.contains("stop all machines"), "{restored:?}");
        restored.assert_success();
    }
    for (node, reader) in start_both(&space).iter().zip(["bo", "cy"]) {
        assert_eq!(texts_in_ops(node, reader).await, ["the runbook"]);
    }
}
