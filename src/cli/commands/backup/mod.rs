//! `chat backup`: saves all data and the settings of a node in one file. With [`nightly`], a running node does that by
//! itself.

pub(crate) mod nightly;
pub(crate) mod other_data;
pub(super) mod pipes;
mod pruning;

use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};

use chat_node::cluster::common::seen_nodes::SeenNodes;
use chat_node::cluster::mesh::saved_peers::SavedPeers;
use chat_node::store::backup::{self, Contents, OtherNodes, Progress, SavedFiles, Written};
use chat_node::store::provenance;
use chat_protocol::Ts;
use chat_protocol::cluster_secret::Secret;
use clap::Args;
use serde::{Deserialize, Serialize};

use self::pipes::PipedBackup;
use crate::cli::connection::target::operator_folder;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};
use crate::cli::settings::bundle::SettingsSource;
use crate::cli::settings::shared_options::Common;
use crate::cli::settings::{dirs, secret};

const PROGRAM: &str = "chat backup";

/// Save all data and the settings of a running node in one file
#[derive(Debug, Args)]
pub struct Backup {
    /// The node's data folder [default: that of a node that you run on this machine]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// File with the cluster's secret [default: $CHAT_SECRET_KEY, or the generated secret]
    #[arg(long, value_name = "FILE")]
    pub secret_file: Option<PathBuf>,
    /// Leave the cluster's secret and the settings' passwords out of the backup, if you keep them elsewhere
    #[arg(long, conflicts_with = "secret_file")]
    pub without_secret: bool,
    #[command(flatten)]
    pub common: Common,
    /// Leave the files of messages out of the backup
    #[arg(long)]
    pub without_files: bool,
    /// Write the backup to standard output instead of FILE; it is verified in $TMPDIR first
    #[arg(long, conflicts_with = "file")]
    pub stdout: bool,
    /// The new file; an existing one is not replaced
    #[arg(value_name = "FILE", required_unless_present = "stdout")]
    pub file: Option<PathBuf>,
}

struct Saved {
    node: String,
    files: SavedFiles,
    gaps: Gaps,
    has_rebuilt_index: bool,
    /// Sentences about all that the backup lacks, also on purpose.
    notices: Vec<String>,
}

/// The data that a backup lacks, other than on purpose. The list of nightly backups stores these fields.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Gaps {
    /// Names the first setting or file that is missing.
    lacks: Option<String>,
    /// True if other nodes may have had more.
    was_behind: bool,
}

impl Gaps {
    fn is_complete(&self) -> bool {
        self.lacks.is_none() && !self.was_behind
    }
}

const INCOMPLETE: &str = "the backup was written, but is incomplete: keep your earlier backups. \
    Back up another node, or fix the cause and try again";

const WHEN_BEHIND: &str =
    "Back up while all nodes run. If a machine is gone for good, run `chat machine forget NAME`";

pub(super) const NEEDS_SAME_SECRET: &str = "this backup does not contain the chat's secret. Under another secret, everybody has to sign \
    in again, and authenticator apps, SSH keys, invitations and webhooks stop working";

const REBUILT_INDEX: &str = "an index in the node's database is damaged. The backup has all data, with new indexes. \
    To repair the node, stop it, back it up once more, and run `chat restore --replace` with that backup";

pub(crate) async fn save(args: &Backup) -> Result<(), ExitError> {
    let piped = args.stdout.then(PipedBackup::for_stdout).transpose()?;
    let data = operator_folder(args.data.as_ref())?;
    let secret = if args.without_secret {
        print_notice(PROGRAM, NEEDS_SAME_SECRET);
        None
    } else {
        Some(find_secret(&data, args.secret_file.as_deref())?)
    };
    // A script that keeps the newest backups would otherwise replace the real ones with empty ones.
    if provenance::is_new(&data)
        && backup::inventory(&data).is_ok_and(|inventory| inventory.messages == 0)
    {
        let data = data.display();
        return Err(failure(format!(
            "no backup was made: {data} is empty, and its node waits for the chat's data"
        )));
    }
    let why_behind = other_data::why_behind(&data).await;
    let shows_progress = std::io::stderr().is_terminal();
    let mut progress = |part: f64| {
        if shows_progress {
            let _ = write!(std::io::stderr(), "\r{:3.0} %", part * 100.0);
        }
    };
    let file = pipes::file(piped.as_ref(), args.file.as_deref());
    let saved = make(
        &data,
        &file,
        secret.as_ref(),
        !args.without_files,
        why_behind,
        &mut progress,
    );
    if shows_progress {
        let _ = write!(std::io::stderr(), "\r     \r");
    }
    let saved = saved.map_err(failure)?;
    let Saved { node, files, .. } = &saved;
    piped.iter().try_for_each(PipedBackup::write_to_stdout)?;
    let (place, say): (_, fn(&str)) = match piped {
        Some(_) => ("on standard output".to_owned(), |line| {
            print_notice(PROGRAM, line)
        }),
        None => (format!("in {}", file.display()), |line| println!("{line}")),
    };
    say(&match secret {
        Some(_) => format!("{node} is saved {place}, with the cluster's secret: keep it private"),
        None => format!("{node} is saved {place}, without the cluster's secret"),
    });
    if files.count > 0 {
        say(&format!(
            "it has {}",
            chat_protocol::files::count(files.count, files.bytes)
        ));
    }
    for notice in saved
        .notices
        .iter()
        .chain(&record_if_complete(&data, &saved))
    {
        print_notice(PROGRAM, notice);
    }
    if saved.gaps.is_complete() {
        Ok(())
    } else {
        Err(failure(INCOMPLETE))
    }
}

/// Notes that the node has a new backup, for its status and `chat doctor`. Returns a notice if that fails.
fn record_if_complete(data: &Path, saved: &Saved) -> Option<String> {
    if !saved.gaps.is_complete() {
        return None;
    }
    let error = backup::record_time(data).err()?;
    Some(format!(
        "`chat doctor` will not know of this backup: {error}"
    ))
}

/// Writes and verifies a backup. Without the secret, the settings have no passwords either.
fn make(
    data: &Path,
    file: &Path,
    secret: Option<&Secret>,
    with_files: bool,
    why_behind: Option<String>,
    progress: Progress<'_>,
) -> Result<Saved, backup::BackupError> {
    let source = SettingsSource::load(data);
    // The messages matter more than the settings, so unreadable ones do not stop the backup.
    let (settings, mut lacking) = match source
        .as_ref()
        .map(|source| source.bundle(secret.is_some()))
    {
        Some(Ok(bundle)) => (Some(serde_json::json!(bundle).to_string()), bundle.unread),
        Some(Err(why)) => (None, vec![format!("the settings: {why}")]),
        None => (None, Vec::new()),
    };
    let contents = Contents {
        secret: secret.map(Secret::as_bytes),
        others: other_nodes(data),
        settings,
        with_files,
    };
    let Written {
        node,
        files,
        has_rebuilt_index,
    } = backup::save_contents(data, file, &contents, progress)?;
    let mut notices = Vec::from_iter(has_rebuilt_index.then(|| REBUILT_INDEX.to_owned()));
    if !with_files {
        notices.push("the backup has no uploaded files, because of --without-files".to_owned());
    } else if source.is_some_and(|source| source.has("file-cache")) && !files.lacking.is_empty() {
        let bytes = files.lacking.iter().map(|key| key.file.size).sum();
        notices.push(format!(
            "the backup leaves out {}, because this node has --file-cache: also back up a node that keeps all files",
            chat_protocol::files::count(files.lacking.len(), bytes)
        ));
    } else {
        let missing = files.lacking.iter();
        lacking.extend(missing.map(|key| format!("the file {key}: this node has no intact copy")));
    }
    notices.extend(
        lacking
            .iter()
            .map(|what| format!("the backup lacks {what}")),
    );
    if let Some(why) = &why_behind {
        notices.push(format!(
            "the backup may be incomplete: {why}. {WHEN_BEHIND}"
        ));
    }
    Ok(Saved {
        node,
        files,
        gaps: Gaps {
            lacks: lacking.into_iter().next(),
            was_behind: why_behind.is_some(),
        },
        has_rebuilt_index,
        notices,
    })
}

/// Returns the nodes to which the node with this data folder had a link in the last 30 days.
fn other_nodes(data: &Path) -> OtherNodes {
    let now = Ts(jiff::Timestamp::now().as_microsecond());
    let saved = SavedPeers::load(data);
    let seen = SeenNodes::load(data, now, saved.names());
    let mut others = OtherNodes {
        names: seen.recent(now).map(|(name, _)| name.to_owned()).collect(),
        ..OtherNodes::default()
    };
    // After a long stop, and just after the first link, no node counts as recent although the chat has some.
    let ever_seen = SeenNodes::load(data, Ts(0), saved.names());
    let had_others = saved.names().next().is_some() || ever_seen.recent(Ts(0)).next().is_some();
    others.is_unknown = others.names.is_empty() && had_others;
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
    if let (None, Some(file)) = (&secret, file) {
        let message = format!("{} does not contain this node's secret", file.display());
        return Err(usage_error(message));
    }
    secret.ok_or_else(|| {
        usage_error(
            "the node's secret is not here: name its file with --secret-file, or leave it out with --without-secret",
        )
    })
}
