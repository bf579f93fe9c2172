//! Exports and backups of a node that may lack data are written, and say so.

use serde_json::json;

use super::{member, shell, sign_in, status_wait};
use crate::support::cluster::wait_until;
use crate::support::programs::{ProgramOutput, Workspace, path_str};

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
        [1, 1, 0, 0].map(|code| (Some(code), true))
    );
}

#[tokio::test]
async fn a_backup_of_a_stopped_node_fails_until_the_other_nodes_are_forgotten() {
    let space = Workspace::new();
    let two = space.node("n2", &[]);
    let one = space.node("n1", &["--join", &two.peer_address()]);
    let mut ann = member(&two, "ann").await;
    status_wait(&space, &one);
    one.stop();
    ann.say("ops", "only n2 has this").await;
    two.stop();
    let backup = space.path("behind.backup");
    let output = shell(&space, "n1", &["backup", path_str(&backup)]);
    assert_eq!((output.code, warns(&output)), (Some(1), true));
    assert!(backup.exists() && !space.path("n1/last-backup").exists());

    shell(&space, "restored", &["restore", path_str(&backup)]).assert_success();
    let output = shell(
        &space,
        "restored",
        &["backup", path_str(&space.path("again"))],
    );
    assert_eq!((output.code, warns(&output)), (Some(1), true));

    let two = space.node("n2", &[]);
    let one = space.node("n1", &["--join", &two.peer_address()]);
    status_wait(&space, &one);
    one.stop();
    wait_until("n2 misses n1", async || {
        shell(&space, "n2", &["audit-log"])
            .err
            .contains("does not reach n1")
    })
    .await;
    shell(&space, "n2", &["machine", "forget", "all", "--yes"]).assert_success();
    two.stop();
    shell(&space, "n2", &["backup", path_str(&space.path("last"))]).assert_success();
}

#[tokio::test]
async fn a_backup_of_a_stopped_chat_up_fails_only_if_another_node_has_run_longer() {
    let space = Workspace::new();
    let up = |ports| space.start("chat", &["up", "--ports", ports, "--no-web"]);
    let back_up = |node: &str, file: &str| {
        shell(
            &space,
            &format!(".local/share/chat/{node}"),
            &["backup", path_str(&space.path(file))],
        )
    };
    let chat = up("0,0");
    let mut ann = member(&chat, "ann").await;
    ann.say("ops", "hello").await;
    status_wait(&space, &chat);
    chat.stop();
    for node in ["n1", "n2"] {
        let output = back_up(node, &format!("{node}.backup"));
        assert_eq!((output.code, &output.err[..]), (Some(0), ""));
    }

    let chat = up("0");
    let mut ann = sign_in(&chat, json!({"token": ann.session["token"]})).await;
    ann.say("ops", "only n1 has this").await;
    chat.stop();
    back_up("n1", "ahead.backup").assert_success();
    let output = back_up("n2", "behind.backup");
    assert_eq!(output.code, Some(1));
    assert!(output.err.contains("n1 may have newer data"), "{output:?}");
}
