//! `chat backup` saves all data of a node in one file, and `chat restore` creates a node's data folder from it.

use std::fs::OpenOptions;
use std::io::{IsTerminal, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use chat_common::private_file;
use chat_node::cluster::common::seen_nodes::SeenNodes;
use chat_node::cluster::mesh::saved_peers::SavedPeers;
use chat_node::store::backup::{self, Label, OtherNodes, SavedFiles};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::text::clean;
use chat_protocol::{SecretKeys, Ts};

use super::{files, service_restore};
use crate::cli::args::{Backup, BackupFiles, Restore};
use crate::cli::discovery::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};
use crate::cli::process::how_to_run::shell_word;
use crate::cli::settings::{dirs, secret};

const NO_CHECKSUM: &str = "this backup is of an earlier version and has no checksum, so only its structure was checked. \
    If the chat has other nodes, add --join or --nats";

/// The file in a node's data folder that has the time of its last backup.
const LAST_BACKUP: &str = "last-backup";

pub(crate) fn save(args: &Backup, options: &BackupFiles) -> Result<(), ExitError> {
    let data = local_nodes::node_data(args.data.as_ref())?;
    let secret = match args.without_secret {
        true => None,
        false => Some(find_secret(&data, args.secret_file.as_deref())?),
    };
    let shows_progress = std::io::stderr().is_terminal();
    let mut progress = |part: f64| {
        if shows_progress {
            let _ = write!(std::io::stderr(), "\r{:3.0} %", part * 100.0);
        }
    };
    let bytes = secret.as_ref().map(Secret::as_bytes);
    let (others, with_files) = (other_nodes(&data), !options.without_files);
    let saved =
        backup::save_with_others(&data, &args.file, bytes, &others, with_files, &mut progress);
    if shows_progress {
        let _ = write!(std::io::stderr(), "\r     \r");
    }
    let ((node, files), file) = (saved.map_err(failure)?, args.file.display());
    match secret {
        Some(_) => {
            println!("{node} is saved in {file}, with the cluster's secret: keep it private")
        }
        None => println!("{node} is saved in {file}, without the cluster's secret"),
    }
    report_files(&files);
    let now = format!("{}\n", jiff::Timestamp::now());
    if let Err(error) = private_file::replace(&data.join(LAST_BACKUP), &now) {
        let notice = format!("`chat doctor` will not know of this backup: {error}");
        print_notice("chat backup", &notice);
    }
    Ok(())
}

/// Returns when the node with this data folder was last saved.
pub(crate) fn last_time(data: &Path) -> Option<Ts> {
    let text = std::fs::read_to_string(data.join(LAST_BACKUP)).ok()?;
    let time: jiff::Timestamp = text.trim().parse().ok()?;
    Some(Ts(time.as_microsecond()))
}

fn report_files(saved: &SavedFiles) {
    if saved.count > 0 {
        println!("it has {}", files::count(saved.count, saved.bytes));
    }
    for file in &saved.lacking {
        let notice = format!("the backup lacks the file {file}: this node has no intact copy");
        print_notice("chat backup", &notice);
    }
}

/// Returns the nodes to which the node with this data folder had a link in the last 30 days.
fn other_nodes(data: &Path) -> OtherNodes {
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let saved = SavedPeers::load(data);
    let seen = SeenNodes::load(data, now, saved.names());
    let mut others = OtherNodes {
        names: seen.recent(now).map(|(name, _)| name.to_owned()).collect(),
        addresses: Vec::new(),
    };
    // The newest address of a node comes first.
    let mut without_address = others.names.clone();
    for (name, address) in saved.names().zip(saved.addresses()) {
        if without_address.remove(&name) {
            others.addresses.push(address.to_string());
        }
    }
    others
}

/// Finds the secret that the node with this data folder shares with the other nodes of its cluster.
///
/// # Errors
/// When no secret is found, or the secret that is found belongs to another cluster.
fn find_secret(data: &Path, file: Option<&Path>) -> Result<Secret, ExitError> {
    let cluster = local_nodes::saved_cluster(data);
    let is_right = |secret: &Secret| {
        let cluster = cluster.as_ref();
        cluster.is_none_or(|cluster| *cluster == secret.fingerprint())
    };
    let mut secret = secret::find_existing(file)?.filter(is_right);
    if secret.is_none() && file.is_none() && data.starts_with(dirs::SERVICE_DIR) {
        secret = secret::find_existing(Some(Path::new(dirs::SERVICE_SECRET)))?.filter(is_right);
    }
    secret.ok_or_else(|| {
        usage_error(
            "the node's secret is not here: name its file with --secret-file, or leave it out with --without-secret",
        )
    })
}

pub(crate) fn restore(args: &Restore) -> Result<(), ExitError> {
    let label = backup::read_label(&args.file).map_err(failure)?;
    let info = &label.info;
    match &args.data {
        None if service_restore::is_for_service() => service_restore::restore(&args.file, info)?,
        Some(_) | None => restore_for_user(args, &label)?,
    }
    match label.others {
        None => print_notice("chat restore", NO_CHECKSUM),
        Some(others) if others.names.is_empty() => {}
        Some(others) => {
            let names = Vec::from_iter(others.names).join(", ");
            let notice = format!(
                "give the node the --listen, --peer or --nats that it had. It takes newer decisions from {names}; \
                 if they are gone for good, type `chat forget all` once it runs"
            );
            print_notice("chat restore", &clean(&notice, false));
        }
    }
    Ok(())
}

fn restore_for_user(args: &Restore, label: &Label) -> Result<(), ExitError> {
    let info = &label.info;
    let folder = match &args.data {
        Some(data) => data.clone(),
        None => dirs::node_dir(None, &info.node)?,
    };
    backup::restore(&args.file, &folder).map_err(failure)?;
    let mut command = format!("chat-node --name {}", shell_word(&info.node));
    let mut add =
        |option: &str, value: &str| command += &format!(" {option} {}", shell_word(value));
    if args.data.is_some() {
        add("--data", &folder.to_string_lossy());
    }
    if let Some(secret) = &info.secret {
        // The secret file that the OS user's other nodes share stays as it is: they may belong to another cluster.
        let file = folder.join("secret");
        write_secret(&file, secret)?;
        add("--secret-file", &file.to_string_lossy());
    }
    for address in label.others.iter().flat_map(|others| &others.addresses) {
        add("--join", address);
    }
    println!(
        "{} is in {} again; start it with: {command}",
        info.node,
        folder.display()
    );
    Ok(())
}

/// Writes the cluster's secret into a new file, which only its owner may read.
pub(super) fn write_secret(path: &Path, secret: &[u8]) -> Result<(), ExitError> {
    let written = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .and_then(|mut file| {
            file.write_all(secret)?;
            file.sync_all()
        });
    written.map_err(|error| failure(format!("{}: {error}", path.display())))
}
