//! `chat backup` and `chat restore` where there is no shell, as in a container.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use serde_json::json;

use super::{back_up, connect, in_ops, lose_data, say, shell, texts_in_ops};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{ProgramOutput, Workspace, path_str};

fn set_aside(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    entries
        .filter(|it| path_str(it).contains("before-restore"))
        .collect()
}

#[tokio::test]
async fn a_backup_goes_through_pipes_into_the_folder_that_the_node_reads() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let temporary = space.path("tmp");
    let mut ann = in_ops(&n1, json!({"name": "ann"})).await;
    accepted(&mut ann, json!({"type": "password", "new": PASSWORD})).await;
    ann.say("ops", "the runbook").await;
    let left_behind = temporary.join("chat-backup-pipe-killed");
    fs::create_dir_all(&left_behind).unwrap();
    fs::write(left_behind.join("backup.part"), "half").unwrap();

    let mut saving = space.command("chat", &["backup", "--stdout"]);
    let mut saving = saving.env("TMPDIR", &temporary).spawn().unwrap();
    let mut restoring = space.command("chat", &["restore", "--stdin"]);
    restoring
        .env("TMPDIR", &temporary)
        .env("CHAT_NODE_DATA", space.path("pod"));
    let restored = restoring
        .stdin(saving.stdout.take().unwrap())
        .output()
        .unwrap();
    assert!(saving.wait().unwrap().success());

    let restored = ProgramOutput::from_output(&restored);
    let today = jiff::Timestamp::now().strftime("is from %Y-").to_string();
    assert!(restored.err.contains(&today), "{restored:?}");
    assert!(
        restored.err.contains("1 member, 1 message and 0 files"),
        "{restored:?}"
    );
    assert_eq!(fs::read_dir(&temporary).unwrap().count(), 0);
    n1.stop();
    assert_eq!(
        texts_in_ops(&space.node("pod", &[]), "bo").await,
        ["the runbook"]
    );
}

#[tokio::test]
async fn a_pipe_that_breaks_is_an_error_and_changes_nothing() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let mut saving = space.command("chat", &["backup", "--stdout"]);
    let saved = saving
        .stdout(File::create("/dev/full").unwrap())
        .output()
        .unwrap();
    ProgramOutput::from_output(&saved).assert_error(1, &["incomplete"]);
    assert!(!space.path("n1/last-backup").exists());

    let file = back_up(&space, "n1", "backup");
    say(&n1, "ann", "after the backup").await;
    n1.stop();
    File::options()
        .write(true)
        .open(&file)
        .unwrap()
        .set_len(8192)
        .unwrap();
    let data = space.path("n1");
    let mut restoring = space.command(
        "chat",
        &["restore", "--stdin", "--replace", "--data", path_str(&data)],
    );
    let restored = restoring
        .stdin(File::open(&file).unwrap())
        .output()
        .unwrap();
    ProgramOutput::from_output(&restored).assert_error(1, &["standard input was cut short"]);
    assert_eq!(
        texts_in_ops(&space.node("n1", &[]), "bo").await,
        ["after the backup"]
    );
}

#[tokio::test]
async fn replace_sets_the_data_aside_at_once_or_when_the_running_node_restarts() {
    for is_running in [false, true] {
        let space = Workspace::new();
        let n1 = space.node("n1", &[]);
        say(&n1, "ann", "before").await;
        let file = back_up(&space, "n1", "n1/backups/monday");
        say(&n1, "bo", "after").await;
        shell(&space, "n1", &["restore", path_str(&file)]).assert_error(1, &["--replace"]);
        let replace =
            || shell(&space, "n1", &["restore", path_str(&file), "--replace"]).assert_success();
        if is_running {
            assert!(replace().contains("restart that node"));
            assert_eq!(texts_in_ops(&n1, "cy").await, ["before", "after"]);
            n1.stop();
        } else {
            n1.stop();
            assert!(replace().contains("start it with"));
        }
        let n1 = space.node("n1", &[]);
        assert_eq!(texts_in_ops(&n1, "di").await, ["before"]);
        n1.stop();
        assert!(file.exists());
        let old = set_aside(&space.path("n1"));
        fs::rename(&old[0], space.path("old")).unwrap();
        assert_eq!(
            texts_in_ops(&space.node("old", &[]), "ed").await,
            ["before", "after"]
        );
    }
}

#[test]
fn replace_moves_no_folder_that_is_not_a_nodes_and_a_folder_of_backups_is_listed() {
    let space = Workspace::new();
    let _n1 = space.node("n1", &[]);
    let file = back_up(&space, "n1", "backups/monday");
    shell(
        &space,
        "backups",
        &["restore", path_str(&file), "--replace"],
    )
    .assert_error(1, &["is not empty"]);
    let folder = space.path("backups");
    shell(&space, "new", &["restore", path_str(&folder)]).assert_error(1, &["its backups: monday"]);
}

#[tokio::test]
async fn a_restore_replaces_the_secret_that_a_start_with_an_empty_volume_has_generated() {
    let space = Workspace::new();
    let up = |more: &[&str]| {
        space.start(
            "chat",
            &[&["up", "--ports", "0", "--no-web"], more].concat(),
        )
    };
    let chat = up(&[]);
    let file = space.path("backup");
    let mut ann = in_ops(&chat, json!({"name": "ann"})).await;
    ann.say("ops", "the runbook").await;
    let ann = ann.session;
    space
        .run("chat", &["backup", path_str(&file)])
        .assert_success();
    lose_data(&space, ".local/share/chat", chat);

    let chat = up(&["--expect-data"]);
    space
        .run("chat", &["restore", path_str(&file)])
        .assert_success();
    chat.stop();
    let chat = up(&["--expect-data"]);
    let again = connect(&chat)
        .await
        .user_join(json!({"token": ann["token"]}))
        .await;
    assert_eq!(again["uid"], ann["uid"], "{again}");
}

#[tokio::test]
async fn replacing_one_of_the_two_nodes_of_chat_up_is_refused_until_the_other_is_moved_away() {
    let space = Workspace::new();
    let chat = space.start("chat", &["up", "--ports", "0,0", "--no-web"]);
    let [first, second] = [0, 1].map(|at| {
        let name = chat.ready["nodes"][at]["name"].as_str().unwrap();
        format!(".local/share/chat/{name}")
    });
    let wait = ["status", "--wait", "--node", &chat.address()];
    space.run("chat", &wait).assert_success();
    chat.stop();
    let file = back_up(&space, &first, "backup");
    let restore = || space.run("chat", &["restore", "--replace", path_str(&file)]);
    let refused = restore();
    assert!(
        refused.code == Some(1) && refused.err.contains(&second),
        "{refused:?}"
    );
    assert!(set_aside(&space.path(&first)).is_empty());
    fs::rename(space.path(&second), space.path("moved")).unwrap();
    restore().assert_success();
}

#[tokio::test]
async fn a_new_file_that_gets_a_backup_a_token_or_an_export_becomes_private() {
    use std::os::unix::fs::PermissionsExt;

    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let mut ann = in_ops(&n1, json!({"name": "ann"})).await;
    ann.say("ops", "the runbook").await;
    let path = space.path("output");
    for (line, content, mode) in [
        ("backup --stdout", "", 0o600),
        ("app create cron --room ops", "", 0o600),
        ("app create monitor --room ops --json", "", 0o600),
        (
            "app create out --room ops --post-to http://127.0.0.1:9/ --allow 127.0.0.1 --yes",
            "",
            0o600,
        ),
        ("app list", "", 0o644),
        ("invitation create", "", 0o600),
        ("export", "", 0o600),
        ("app create logged --room ops", "a log\n", 0o644),
        ("room list", "", 0o644),
    ] {
        fs::write(&path, content).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).unwrap();
        let file = File::options().append(true).open(&path).unwrap();
        let mut command = space.command("chat", &Vec::from_iter(line.split(' ')));
        ProgramOutput::from_output(&command.stdout(file).output().unwrap()).assert_success();
        let found = fs::metadata(&path).unwrap().permissions().mode();
        assert_eq!(found & 0o777, mode, "{line}");
    }
}
