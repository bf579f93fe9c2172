//! `--backup-dir`, and the settings in backups.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::{health_where, node, person, same_person, wait_for_alarms};
use crate::support::cluster::wait_until;
use crate::support::programs::{RunningProgram, Workspace, path_str};

fn backups(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder)
        .into_iter()
        .flatten()
        .map(|it| it.unwrap().path());
    let mut files =
        Vec::from_iter(files.filter(|it| it.extension().is_some_and(|it| it == "backup")));
    files.sort();
    files
}

/// Makes the stopped node believe that its backups are a day older.
async fn let_a_day_pass(space: &Workspace) {
    let list = space.path("n1/nightly-backups.json");
    let mut made: Vec<Value> = serde_json::from_slice(&fs::read(&list).unwrap()).unwrap();
    for entry in &mut made {
        entry["at"] = json!(entry["at"].as_i64().unwrap() - 86_400);
    }
    fs::write(list, json!(made).to_string()).unwrap();
    // A backup's name has the second.
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
}

fn node_with_settings(space: &Workspace, settings: &str) -> RunningProgram {
    let config = space.path("config.toml");
    fs::write(&config, settings).unwrap();
    node(space, "n1", &["--config", path_str(&config)])
}

#[tokio::test(flavor = "multi_thread")]
async fn each_night_has_a_backup_and_only_the_nodes_own_old_ones_are_removed() {
    let space = Workspace::new();
    let folder = space.path("backups");
    fs::create_dir(&folder).unwrap();
    let by_hand = folder.join("chat-n1-2001-01-01-000000.backup");
    fs::write(&by_hand, "the operator's").unwrap();
    let options = ["--backup-dir", path_str(&folder), "--backup-keep", "2"];
    let mut made = Vec::new();
    for night in 1..=3 {
        let n1 = node(&space, "n1", &options);
        wait_until(
            "the night's backup is made, and the oldest removed",
            async || {
                let found = backups(&folder);
                found.len() == 1 + night.min(2) && !made.contains(found.last().unwrap())
            },
        )
        .await;
        made.extend(backups(&folder).pop());
        n1.stop();
        let_a_day_pass(&space).await;
    }
    assert_eq!(backups(&folder), [&[by_hand], &made[1..]].concat());
    let restored = space.path("restored");
    let restore = ["restore", path_str(&made[2]), "--data", path_str(&restored)];
    space.run("chat", &restore).assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn incomplete_backups_are_an_alarm_and_do_not_replace_the_last_complete_one() {
    let space = Workspace::new();
    let folder = space.path("backups");
    let key = space.path("key");
    fs::write(&key, "a key").unwrap();
    let settings =
        format!("[node]\nbackup-dir = {folder:?}\nbackup-keep = 1\n[web]\ntls-key = {key:?}\n");
    let mut made = Vec::new();
    for night in 1..=3 {
        let n1 = node_with_settings(&space, &settings);
        wait_until("the night's backup is made", async || {
            let found = backups(&folder);
            let is_listed = !fs::read_to_string(space.path("n1/nightly-backups.json"))
                .unwrap_or_default()
                .contains("stopped");
            is_listed && found.len() == night.min(2) && !made.contains(found.last().unwrap())
        })
        .await;
        made.extend(backups(&folder).pop());
        if night == 3 {
            let mut olga = person(&space, &n1, "olga", "owner").await;
            wait_for_alarms(&mut olga, &["backup_failed"]).await;
        }
        n1.stop();
        let is_recorded = fs::remove_file(space.path("n1/last-backup")).is_ok();
        assert_eq!(is_recorded, night == 1);
        let _ = fs::remove_file(&key);
        let_a_day_pass(&space).await;
    }
    assert_eq!(backups(&folder), [made[0].clone(), made[2].clone()]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_cannot_be_written_is_an_alarm_until_a_backup_is_made() {
    let space = Workspace::new();
    let folder = space.path("backups");
    fs::write(&folder, "a file is in the way").unwrap();
    let n1 = node(&space, "n1", &["--backup-dir", path_str(&folder)]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_alarms(&mut olga, &["backup_failed"]).await;
    fs::remove_file(&folder).unwrap();
    wait_for_alarms(&mut olga, &[]).await;
    let has_backup = |health: &Value| health["nodes"][0]["last_backup"].is_i64();
    health_where(&mut olga, "a backup", has_backup).await;
    assert_eq!(backups(&folder).len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_has_disappeared_is_an_alarm_and_is_not_created_again() {
    let space = Workspace::new();
    let folder = space.path("disk/backups");
    let options = ["--backup-dir", path_str(&folder)];
    let n1 = node(&space, "n1", &options);
    let olga = person(&space, &n1, "olga", "owner").await;
    wait_until("the first backup is made", async || {
        backups(&folder).len() == 1
    })
    .await;
    n1.stop();
    let_a_day_pass(&space).await;
    fs::rename(&folder, space.path("unmounted")).unwrap();

    let n1 = node(&space, "n1", &options);
    let mut olga = same_person(&n1, &olga).await;
    wait_for_alarms(&mut olga, &["backup_failed"]).await;
    assert!(!folder.exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_is_skipped_with_an_alarm_if_it_would_take_the_space_for_messages() {
    let space = Workspace::new();
    let folder = space.path("backups");
    let options = [
        "--backup-dir",
        path_str(&folder),
        "--keep-free",
        "900000GiB",
    ];
    let n1 = space.node("n1", &[&options[..], &super::SHORT_WAITS[..2]].concat());
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let alarms = wait_for_alarms(&mut olga, &["disk_low", "backup_failed"]).await;
    assert!(
        alarms[1]["text"]
            .as_str()
            .unwrap()
            .contains("free, and needs"),
        "{alarms:?}"
    );
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
}

#[test]
fn one_file_brings_back_the_settings_and_the_files_that_they_name() {
    let space = Workspace::new();
    let password = space.path("oidc-secret");
    fs::write(&password, "open sesame").unwrap();
    let settings = format!(
        "[node]\n# our relay\nsmtp = \"smtp://chat:abracadabra@127.0.0.1:1\"\nmail-from = \"chat@example.org\"\n\
         [web]\noidc-secret-file = {password:?}\n"
    );
    let n1 = node_with_settings(&space, &settings);
    let data = space.path("n1");
    let whole = space.path("whole");
    let bare = space.path("bare");
    let back_up = |file: &Path, more: &[&str]| {
        let arguments = ["backup", path_str(file), "--data", path_str(&data)];
        space
            .run("chat", &[&arguments[..], more].concat())
            .assert_success();
        String::from_utf8_lossy(&fs::read(file).unwrap()).into_owned()
    };
    assert!(back_up(&whole, &[]).contains("open sesame"));
    let without = back_up(&bare, &["--without-secret"]);
    assert!(without.contains("chat@example.org") && !without.contains("open sesame"));
    assert!(!without.contains("abracadabra"));
    n1.stop();
    fs::remove_file(&password).unwrap();
    fs::write(space.path("config.toml"), "# another chat's").unwrap();

    let restored = space.path("restored");
    let restore = ["restore", path_str(&whole), "--data", path_str(&restored)];
    let said = space.run("chat", &restore).assert_success();
    let config = restored.join("config.toml");
    assert!(
        said.contains(&format!("--config {}", config.display())),
        "{said}"
    );
    let settings = fs::read_to_string(&config).unwrap();
    let named = settings
        .lines()
        .find_map(|it| it.strip_prefix("oidc-secret-file = "));
    let named = named.expect(&settings).trim_matches('"');
    assert_eq!(fs::read_to_string(named).unwrap(), "open sesame");
    assert!(settings.contains("# our relay"), "{settings}");
    assert_eq!(
        fs::read_to_string(space.path("config.toml")).unwrap(),
        "# another chat's"
    );
    space.node("restored", &["--config", path_str(&config)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unmounted_disk_is_an_alarm_even_if_its_mount_point_has_files() {
    let space = Workspace::new();
    let folder = space.path("backups");
    let options = ["--backup-dir", path_str(&folder)];
    let n1 = node(&space, "n1", &options);
    let olga = person(&space, &n1, "olga", "owner").await;
    wait_until("the first backup is made", async || {
        backups(&folder).len() == 1
    })
    .await;
    n1.stop();
    let_a_day_pass(&space).await;
    // Mounting needs root, so the list only says that the folder was a mount point.
    let list = space.path("n1/nightly-backups.json");
    let mut made: Value = serde_json::from_slice(&fs::read(&list).unwrap()).unwrap();
    made[0]["mount_depth"] = json!(folder.components().count());
    fs::write(list, made.to_string()).unwrap();
    fs::rename(&backups(&folder)[0], folder.join("from-before-the-disk")).unwrap();

    let n1 = node(&space, "n1", &options);
    wait_for_alarms(&mut same_person(&n1, &olga).await, &["backup_failed"]).await;
    assert!(backups(&folder).is_empty());
}
