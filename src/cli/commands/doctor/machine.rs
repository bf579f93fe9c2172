//! Checks this machine's files: the secret, and the time of the last backup.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use chat_node::store::backup;
use chat_protocol::time::DAY;
use chat_protocol::{Ts, counted};

use super::report::{Finding, Topic};
use crate::cli::commands::backup::nightly;
use crate::cli::local_nodes;
use crate::cli::process::how_to_run::shell_word;
use crate::cli::settings::{dirs, secret};

/// A backup that is older than this is a warning. A weekly backup stays below it.
const BACKUP_DAYS_MAX: u64 = 8;

const BACK_UP: &str = "set backup-dir = \"/var/backups/chat\" under [node], for a backup each night\n\
                       chat backup FILE     # makes one now";

pub(super) fn check(data: &Path, now: Ts) -> Vec<Finding> {
    let cluster = local_nodes::saved_cluster(data);
    let others = local_nodes::registered_nodes().into_iter();
    let others = others
        .filter(|node| Some(&node.cluster) == cluster.as_ref())
        .map(|node| node.data);
    let folders = others.chain([data.to_owned()]);
    let last = folders
        .filter_map(|folder| backup::last_time(&folder))
        .max();
    vec![
        check_secret(data, cluster.as_deref()),
        if last.is_none() && nightly::awaits_first(data) {
            Finding::ok(Topic::Backup, "the first nightly one is due within minutes")
        } else {
            judge_backup(last, now)
        },
    ]
}

/// Checks the file from which the node has its secret, unless its options name one elsewhere.
fn check_secret(data: &Path, cluster: Option<&str>) -> Finding {
    let is_service = data.starts_with(dirs::SERVICE_DIR);
    let file = if is_service {
        Some(PathBuf::from(dirs::SERVICE_SECRET))
    } else {
        dirs::data_dir().ok().map(|folder| folder.join("secret"))
    };
    let found = file.and_then(|file| {
        let mode = file.metadata().ok()?.permissions().mode();
        let is_used = secret::fingerprint_of_file(&file).as_deref() == cluster;
        Some((shell_word(&file.to_string_lossy()), mode, is_used))
    });
    match found {
        Some((file, mode, true)) if mode & 0o044 != 0 => {
            let text = format!("other users of this machine can read {file}");
            Finding::problem(Topic::Secret, text, format!("chmod 600 {file}"))
        }
        Some((file, _, true)) => Finding::ok(Topic::Secret, format!("{file} is private")),
        Some((file, _, false)) if is_service => {
            let text = format!("the node runs with another secret than {file} has now");
            Finding::warning(Topic::Secret, text, "systemctl restart chat-node chat-web")
        }
        Some(_) | None => {
            let text = "from --secret-file or $CHAT_SECRET_KEY; its file was not checked";
            Finding::ok(Topic::Secret, text)
        }
    }
}

fn judge_backup(last: Option<Ts>, now: Ts) -> Finding {
    let Some(last) = last else {
        let text = "none was made on this machine";
        return Finding::warning(Topic::Backup, text, BACK_UP);
    };
    match now.since(last).as_secs() / DAY.as_secs() {
        0 => Finding::ok(Topic::Backup, "the last one is less than a day old"),
        days => {
            let text = format!("the last one is {} old", counted(days, "day"));
            if days < BACKUP_DAYS_MAX {
                Finding::ok(Topic::Backup, text)
            } else {
                Finding::warning(Topic::Backup, text, BACK_UP)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::report::Level;
    use super::*;

    #[test]
    fn a_weekly_backup_is_enough() {
        let after_days = |days: u32| judge_backup(Some(Ts(0)), Ts(1) + days * DAY);
        assert_eq!(after_days(7).level, Level::Ok);
        assert_eq!(after_days(8).level, Level::Warning);
        assert_eq!(after_days(8).text, "the last one is 8 days old");
    }
}
