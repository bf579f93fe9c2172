//! The XDG folders in which the programs keep their files, on macOS as on Linux.

use std::path::{Path, PathBuf};

use directories::BaseDirs;

use crate::cli::process::exit_error::{ExitError, failure};

/// The data folder of the two systemd services (node and web bridge) from the Debian and RPM packages. Only root and
/// the OS user that runs the services can read it.
pub(crate) const SERVICE_DIR: &str = "/var/lib/chat";

/// The settings of both systemd services.
pub(crate) const SERVICE_CONFIG: &str = "/etc/chat/config.toml";

/// The cluster secret of the node that runs as a systemd service. Installing the package creates this file.
pub(crate) const SERVICE_SECRET: &str = "/etc/chat/secret";

/// Returns the default path of the configuration file.
pub(crate) fn config_file() -> Option<PathBuf> {
    let folder = xdg_dir("XDG_CONFIG_HOME", ".config");
    folder.map(|folder| folder.join("config.toml"))
}

/// Returns the folder that contains the data folders of the OS user's nodes. It also contains the generated secret that
/// these nodes share by default.
///
/// # Errors
/// When there is no home folder.
pub(crate) fn data_dir() -> Result<PathBuf, ExitError> {
    let folder = xdg_dir("XDG_DATA_HOME", ".local/share");
    folder.ok_or_else(|| no_home_error("the node's data", "--data DIR, $HOME or $XDG_DATA_HOME"))
}

/// Returns the folder in which the clients keep their state: tokens, rooms, unsent messages.
///
/// # Errors
/// When there is no home folder.
pub(crate) fn state_dir() -> Result<PathBuf, ExitError> {
    let folder = xdg_dir("XDG_STATE_HOME", ".local/state");
    folder.ok_or_else(|| no_home_error("your sign-in", "$HOME or $XDG_STATE_HOME"))
}

/// Returns the folder of the node `name`, inside `data` or else the default data folder.
pub(crate) fn node_dir(data: Option<&Path>, name: &str) -> Result<PathBuf, ExitError> {
    match data {
        Some(data) => Ok(data.join(name)),
        None => Ok(self::data_dir()?.join(name)),
    }
}

/// Returns one of the OS user's XDG folders. Without a home folder, it relies on the environment variable `variable`
/// alone. That happens in a container that runs under a user id without an account.
fn xdg_dir(variable: &str, below_home: &str) -> Option<PathBuf> {
    let set = std::env::var_os(variable).map(PathBuf::from);
    let set = set.filter(|folder| folder.is_absolute());
    let folder = set.or_else(|| Some(BaseDirs::new()?.home_dir().join(below_home)));
    folder.map(|folder| folder.join("chat"))
}

fn no_home_error(what: &str, instead: &str) -> ExitError {
    failure(format!("there is no home folder for {what}: set {instead}"))
}
