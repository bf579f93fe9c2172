//! Finds the data folder of a node that does not run, and records why its last start has failed.

use std::path::{Path, PathBuf};

use chat_common::private_file;
use chat_node::store::backup::LOG_FILE;
use chat_protocol::Ts;
use serde::{Deserialize, Serialize};

use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::bundle::Settings;
use crate::cli::settings::{dirs, path_expansion};

/// It is in the state folder, because a start may fail before the data folder is known.
const FAILURE_FILE: &str = "node-failure.json";

/// The file in the state folder that names the data folder of the node that has started last.
const FOLDER_FILE: &str = "node-data";

#[derive(Serialize, Deserialize)]
pub(crate) struct StartFailure {
    pub at: Ts,
    pub reason: String,
}

/// Returns the folder in `$CHAT_NODE_DATA`, else for root that of the package's service, else the one in the user's
/// settings, else that of the user's node that has started last. A folder without a database gives `None`.
pub(crate) fn data_folder() -> Option<PathBuf> {
    let service_config = Path::new(dirs::SERVICE_CONFIG);
    let folder = match folder_in_settings(false).ok()? {
        Some(folder) => folder,
        // The settings may be the reason why the service does not start.
        None if nix::unistd::geteuid().is_root() && service_config.exists() => {
            data_setting(service_config)
                .and_then(|written| expanded(written).ok())
                .unwrap_or_else(|| Path::new(dirs::SERVICE_DIR).join("data"))
        }
        None => folder_in_settings(true).ok()?.or_else(last_started)?,
    };
    folder.join(LOG_FILE).exists().then_some(folder)
}

fn last_started() -> Option<PathBuf> {
    let file = dirs::state_dir().ok()?.join(FOLDER_FILE);
    std::fs::read_to_string(file).ok().map(PathBuf::from)
}

/// Call this when a node has started. It ignores failures, because `--data` names the folder too.
pub(crate) fn record_start(data: &Path) {
    forget_failure();
    if let (Ok(state), Ok(data)) = (dirs::state_dir(), std::fs::canonicalize(data)) {
        let _ = private_file::replace(&state.join(FOLDER_FILE), &data.to_string_lossy());
    }
}

/// Returns the folder in `$CHAT_NODE_DATA` or, with `reads_file`, in the user's settings for `chat-node`.
pub(crate) fn folder_in_settings(reads_file: bool) -> Result<Option<PathBuf>, ExitError> {
    let variable = std::env::var_os("CHAT_NODE_DATA").filter(|path| !path.is_empty());
    let written = variable.or_else(|| data_setting(&dirs::config_file().filter(|_| reads_file)?));
    written.map(expanded).transpose()
}

fn data_setting(config: &Path) -> Option<std::ffi::OsString> {
    Settings::read(config)
        .ok()?
        .get("node", "data")
        .map(Into::into)
}

fn expanded(written: std::ffi::OsString) -> Result<PathBuf, ExitError> {
    let expanded = path_expansion::expand(&written);
    let expanded = expanded.map_err(|why| failure(format!("the node's setting `data`: {why}")))?;
    Ok(expanded.path)
}

/// Keeps the error with which a node's program ends. It ignores failures, because the log has the error too.
pub(crate) fn record_failure(error: &ExitError) {
    let (ExitError::Wrong(reason) | ExitError::Failed(reason)) = error else {
        return;
    };
    let failure = StartFailure {
        at: Ts(jiff::Timestamp::now().as_microsecond()),
        reason: reason.clone(),
    };
    if let Ok(folder) = dirs::state_dir() {
        let _ = private_file::replace(
            &folder.join(FAILURE_FILE),
            &serde_json::json!(failure).to_string(),
        );
    }
}

/// Call this when a node stops in order.
pub(crate) fn forget_failure() {
    if let Ok(folder) = dirs::state_dir() {
        let _ = std::fs::remove_file(folder.join(FAILURE_FILE));
    }
}

/// Returns the newest failure of the user's node, or of the service if the user may read that.
pub(crate) fn last_failure() -> Option<StartFailure> {
    let folders = dirs::state_dir()
        .into_iter()
        .chain([dirs::SERVICE_DIR.into()]);
    let failures = folders.filter_map(|folder| {
        serde_json::from_slice::<StartFailure>(&std::fs::read(folder.join(FAILURE_FILE)).ok()?).ok()
    });
    failures.max_by_key(|failure| failure.at)
}
