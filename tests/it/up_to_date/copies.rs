//! Exports and backups of a node that may lack data are written, and say so.

use super::{member, shell};
use crate::cluster::wait_until;
use crate::programs::{ProgramOutput, Workspace, path_str};

fn warns(output: &ProgramOutput) -> bool {
    let mut lines = output.err.lines();
    lines.any(|line| line.contains("may be incomplete") && line.contains("n2"))
}

#[tokio::test]
async fn copies_of_a_node_that_is_cut_off_name_the_missing_node_and_the_full_export_fails() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    member(&two, "ann").await.say("ops", "hello").await;
    let copy_all = |name: &str| {
        let [zip, backup] = ["zip", "backup"].map(|it| space.path(name).with_extension(it));
        let commands = [
            &["export", "--all", path_str(&zip)][..],
            &["backup", path_str(&backup)],
            &["export"],
            &["audit-log"],
        ];
        let outputs = commands.map(|words| shell(&space, "n1", words));
        assert!(zip.exists() && backup.exists());
        outputs.map(|output| (output.code, warns(&output)))
    };
    assert_eq!(copy_all("whole"), [(Some(0), false); 4]);

    two.kill();
    wait_until("n1 misses n2", async || {
        warns(&shell(&space, "n1", &["audit-log"]))
    })
    .await;
    assert_eq!(
        copy_all("part"),
        [1, 0, 0, 0].map(|code| (Some(code), true))
    );

    one.stop();
    let backup = space.path("stopped.backup");
    let output = shell(&space, "n1", &["backup", path_str(&backup)]);
    assert_eq!((output.code, warns(&output)), (Some(0), true));
}

#[tokio::test]
async fn a_backup_is_written_and_fails_if_the_chat_goes_on_without_its_node() {
    let space = Workspace::new();
    let two = space.node("n2", &[]);
    let one = space.node("n1", &["--join", &two.peer_address()]);
    member(&one, "ann").await.say("ops", "hello").await;
    one.stop();
    let backup = space.path("behind.backup");
    let output = shell(&space, "n1", &["backup", path_str(&backup)]);
    assert_eq!((output.code, warns(&output)), (Some(1), true));
    assert!(backup.exists() && !space.path("n1/last-backup").exists());
}
